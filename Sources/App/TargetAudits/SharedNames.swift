package import ClusterHealth
import DocumentFiles
import WatchList

/// Finds the windows and parents that use a name which entries of several owners share.
///
/// A file's first entry of an address has the plain name `db1:5432`, and another team's entry is called `db1:5432#shop`. If the first entry
/// is deleted or moved down, `shop`'s entry gets the plain name. A window or a parent goes by the name, so it would pass to `shop` too.
package struct SharedNames {
    private let targets: [Target]
    /// The positions of the targets whose names can pass to another owner's entry.
    private var holders: Set<Int> = []

    /// - Parameter targets: the targets in the files.
    /// - Complexity: O(targets)
    package init(_ targets: [Target]) {
        self.targets = targets
        let positions: [String: Int] = Dictionary(targets.indices.map { (targets[$0].name, $0) }) { first, _ in first }
        for target in targets where target.name.utf8.contains(UInt8(ascii: "#")) {
            for name in Self.plainNames(of: target) {
                if let holder = positions[name], Self.owner(of: targets[holder]) != Self.owner(of: target) { holders.insert(holder) }
            }
        }
    }

    /// One line for each shared name that the label `quorum_depends_on` uses.
    package var parentProblems: [String] {
        guard !holders.isEmpty else { return [] }
        let dependencies: Dependencies = Dependencies(targets)
        let parents: [Int] = targets.indices.compactMap { dependencies.parent(of: $0) }
        return holders.intersection(parents).sorted().map { problem(of: "the label \(Dependencies.label)", holder: $0) }
    }

    /// The line for a window with these labels. Nil unless its label `member` is a shared name.
    package func problem(ofWindow reason: String, labels: [Target.Label]) -> String? {
        guard labels.contains(where: { $0.name == "member" }) else { return nil }
        let selector: TargetSelector = TargetSelector(labels)
        let holder: Int? = holders.first { selector.matches(targets[$0]) }
        return holder.map { problem(of: "the window \(reason.quoted)", holder: $0) }
    }

    private func problem(of user: String, holder: Int) -> String {
        "\(user) uses the name \(targets[holder].name.quoted), which entries with different labels team or severity share. "
            + "The name goes to whichever entry is first, so give each entry its own label member, and use that name"
    }

    /// The names that the target could get if earlier entries were deleted: its own, without some of the suffixes that make it unique.
    private static func plainNames(of target: Target) -> [String] {
        var suffixes: [String] = [target.probedModule, Target.builtInPrefix + target.probedModule, target.hostname]
        suffixes += [target.label("team") ?? "", target.label("severity") ?? ""]
        // A DNS lookup's name always has its type and server, so those stay.
        if target.variantSuffix.isEmpty { suffixes += target.variant }
        var names: [String] = []
        var rest: Substring = target.name[...]
        while let mark = rest.lastIndex(of: "#") {
            let suffix: String = String(rest[mark...].dropFirst())
            guard suffixes.contains(suffix) || BuiltInModule(named: suffix) != nil else { break }
            rest = rest[..<mark]
            names.append(String(rest))
        }
        return names
    }

    private static func owner(of target: Target) -> [String] { [target.label("team") ?? "", target.label("severity") ?? "critical"] }
}
