package import ClusterHealth
import Diagnostics
import ProbeKinds
import WatchList

/// What people call the targets: the label `quorum_title`, else the name that the user chose, else the masked address with the
/// ends of its long keys.
package struct TargetTitles: Sendable {
    /// The titles, in the order of the target set.
    package private(set) var all: [String]
    var targets: [Target]
    /// The titles by target name, only for targets whose title differs from their name.
    private var byName: [String: String] = [:]
    /// The names and labels that the targets publish, although they would be masked as an address.
    private var unmasked: Set<String> = []
    /// The targets' `keys`, except for those in their names.
    private var keys: Set<String> = []

    private static let maximumSuggestions: Int = 5

    /// Computes the titles. Targets that would have the same title get a qualifier, such as their module.
    ///
    /// - Complexity: O(targets)
    package init(_ targets: [Target]) {
        self.targets = targets
        all = Self.titles(of: targets) { $0.addingKeyEnds(to: $0.plainName) }
        for (target, title) in zip(targets, all) where title != target.name { byName[target.name] = title }
        for target in targets {
            if Redaction.address(target.name) != target.name { unmasked.insert(target.name) }
            for label in target.labels where label.check == nil && Redaction.address(label.value) != label.value {
                unmasked.insert(label.value)
            }
            for key in target.keys where !target.name.contains(key) { keys.insert(key) }
        }
    }

    /// A name or a label's value from an event or a plan, which can be from a list whose secrets were not masked. It is masked like an
    /// address, unless a target publishes it now.
    package func published(_ text: String) -> String {
        MaskedName(text, rule: unmasked.contains(text) ? .label : .address)?.text() ?? text
    }

    /// The title of a name from an event or a plan.
    package func publishedTitle(of name: String) -> String { byName[name] ?? published(name) }

    /// The text of an event without the targets' keys, which an earlier version may have recorded.
    package func masking(recorded text: String) -> String {
        !keys.isEmpty && Redaction.keys(in: text, rule: .check).contains(where: keys.contains) ? Redaction.check(text) : text
    }

    /// The title of the named target, or the name itself if the target has been removed.
    package func title(of name: String) -> String { byName[name] ?? name }

    /// Finds the targets that a user's text refers to. Tries exact names first, then titles, and then names and addresses without their
    /// scheme or a suffix such as `#icmp`.
    ///
    /// - Parameter comparesSecrets: whether a secret in the text must be that of the target's address. Only the admin socket may pass true,
    ///   because a match confirms a guess. Otherwise the secret is compared only with the checksum that the target's name publishes.
    package func positions(meantBy text: String, comparesSecrets: Bool) -> [Int] {
        if let exact = position(named: text, comparesSecrets: comparesSecrets) { return [exact] }
        // Also try the names with their secrets masked, because alerts and events link to them in that form.
        let masked: [Int] =
            text.contains(Redaction.mask)
            ? targets.indices.filter { [Redaction.prose(targets[$0].name), targets[$0].name.published].contains(text) } : []
        guard masked.isEmpty else { return masked }
        let titled: [Int] = all.indices.filter { all[$0] == text || targets[$0].chosenTitle == text }
        guard titled.isEmpty else { return titled }
        // A script may have a title without the ends of its keys, as version 2.1 has shown it.
        let plain: [String] = MaskedName.hasMask(text) ? Self.titles(of: targets) { $0.plainName } : []
        let plainlyTitled: [Int] = plain.indices.filter { plain[$0] == text }
        guard plainlyTitled.isEmpty else { return plainlyTitled }
        guard Redaction.address(text) == text else { return positions(withSecretOf: text, comparesSecrets: comparesSecrets) }
        let wanted: Substring = Self.bare(text)
        let prefixes: [String] = ["#", "/#", "@"].map { String(wanted) + $0 }
        return targets.indices.filter { position in
            let name: Substring = Self.bare(targets[position].name)
            return name == wanted || prefixes.contains { name.hasPrefix($0) }
                || Self.bare(targets[position].publishedAddress) == wanted
        }
    }

    /// Like `positions(meantBy:comparesSecrets:)`, but also finds a renamed target by the old name that its alert still has.
    ///
    /// A user may copy the old name from the alert into `maintenance on`, and give it to `maintenance off` after the alert is resolved. The
    /// old name therefore works for as long as the history keeps the alert's `ClosedPage`.
    package func positions(meantBy text: String, in view: ClusterHealthView, comparesSecrets: Bool) -> [Int] {
        if let exact = position(named: text, comparesSecrets: comparesSecrets) { return [exact] }
        let meant: [Int] = positions(meantBy: text, comparesSecrets: comparesSecrets)
        func fits(_ outage: Outage.Details) -> Bool {
            outage.page.map { $0.subject.name == text || Redaction.prose($0.subject.name) == text } ?? false
        }
        let renamed: [Int] = OpenOutages(undecided: view).targets.filter {
            $0.details.page?.subject.name != targets[$0.position].name && fits($0.details)
        }.map(\.position)
        guard renamed.isEmpty else { return renamed }
        guard meant.isEmpty, let closed = view.uptime?.targets.closedPages.last(where: { fits($0.details) }) else { return meant }
        return view.targetSet.position(of: TargetID(UInt32(truncatingIfNeeded: closed.owner))).map { [$0] } ?? []
    }

    /// The error message for a text that matches several targets; nil for fewer than two matches.
    package func ambiguity(of text: String, _ positions: [Int]) -> String? {
        guard positions.count > 1 else { return nil }
        let shown: [String] = positions.map { all[$0] }.sorted().prefix(Self.maximumSuggestions).map { "\"\($0)\"" }
        let more: [String] = positions.count > shown.count ? ["\(positions.count - shown.count) more"] : []
        return "\"\(Redaction.address(text))\" fits \(positions.count) targets; did you mean \((shown + more).joined(separator: " or "))?"
    }

    /// Advice for a text that matches no target. It suggests titles that begin with the text or differ in one spot, or else `watch list`.
    ///
    /// - Parameter members: the nodes' names.
    /// - Complexity: linear in the titles, because anybody who reaches the web port can ask.
    package func advice(for text: String, members: [String] = []) -> String {
        let wanted: [UInt8] = Array(text.lowercased().utf8)
        let near: [(gap: Int, title: String)] = (all + members).compactMap { title in
            let whole: [UInt8] = Array(Self.bare(title).lowercased().utf8)
            let host: [UInt8] = Array(whole.prefix { !".:/ ".utf8.contains($0) })
            let gap: Int = whole.starts(with: wanted) ? 0 : min(Self.gap(wanted, whole), Self.gap(wanted, host))
            return gap <= 2 && 2 * gap <= wanted.count ? (gap, title) : nil
        }
        let shown: [String] = near.sorted { $0 < $1 }.prefix(3).map { "\"\($0.title)\"" }
        return shown.isEmpty ? "'quorum-exporter watch list' shows the targets" : "did you mean \(shown.joined(separator: " or "))?"
    }

    /// - Parameter shortName: what a target without `quorum_title` is called, unless another target is called the same.
    private static func titles(of targets: [Target], shortName: @escaping (Target) -> String) -> [String] {
        let plain: [String] = targets.map { $0.chosenTitle ?? shortName($0) }
        var all: [String] = plain
        for twins in Dictionary(grouping: plain.indices, by: { plain[$0] }).values where twins.count > 1 {
            let qualifiers: [(Target) -> String] = [
                \.probedModule, { $0.hostname.isEmpty ? $0.probedModule : $0.hostname }, shortName, \.owner,
            ]
            let telling: ((Target) -> String)? = qualifiers.first { qualifier in
                Set(twins.map { qualifier(targets[$0]) }).count == twins.count
            }
            for position in twins {
                let target: Target = targets[position]
                let name: String = Redaction.prose(target.name)
                let qualifier: String? = telling?(target) ?? target.chosenTitle.map { _ in name }
                all[position] = qualifier.map { "\(plain[position]) (\($0))" } ?? name
            }
        }
        return all
    }

    /// The target of this name, or the one that the name gives when it is masked.
    private func position(named name: String, comparesSecrets: Bool) -> Int? {
        if let exact = targets.firstIndex(where: { $0.name == name }) { return exact }
        for mask in MaskedName.candidates(for: name) {
            let found: [Int] = targets.indices.filter { position in
                mask.matches(targets[position].name) && !(comparesSecrets && Self.hasOtherSecret(targets[position], than: name))
            }
            // If the checksums of two imports collide, only the later import gets a longer one.
            if let longest = found.max(by: { targets[$0].name.count < targets[$1].name.count }) { return longest }
        }
        return nil
    }

    /// The targets that a text with a secret refers to, if the text is no whole name.
    private func positions(withSecretOf text: String, comparesSecrets: Bool) -> [Int] {
        let starts: [String] = MaskedName.candidates(for: text).flatMap { [$0.text() + "#", text + "#"] }
        let probed: [Int] = targets.indices.filter { position in
            let target: Target = targets[position]
            return starts.contains(where: target.name.hasPrefix) && !(comparesSecrets && Self.hasOtherSecret(target, than: text))
        }
        guard probed.isEmpty else { return probed }
        let wanted: Substring = Self.bare(text)
        if comparesSecrets { return targets.indices.filter { Self.bare(targets[$0].address) == wanted } }
        let masked: Substring = Self.bare(Redaction.address(text))
        let spellings: [String] = [text, String(wanted), "http://\(wanted)", "https://\(wanted)"]
        let names: [String] = spellings.compactMap { MaskedName($0)?.text() }
        return targets.indices.filter { position in
            let target: Target = targets[position]
            guard Self.bare(target.publishedAddress) == masked else { return false }
            // A name such as `shop` says nothing about the secret, so every guess must get the same response.
            guard MaskedName.outline(of: target.name) != nil else { return true }
            return names.contains { target.name == $0 || target.name.hasPrefix($0 + "#") || target.name.hasPrefix($0 + "@") }
        }
    }

    /// Whether the target's address has another secret in the place of the text's secret. A name's checksum cannot rule that out: among
    /// 5,000 tenants, one of fourteen unlisted URLs has the checksum of a listed one.
    private static func hasOtherSecret(_ target: Target, than text: String) -> Bool {
        // A text with a mask lacks a part of the secret, and the stored address has escapes in place of spaces and other characters.
        let isComparable: Bool = !MaskedName.hasMask(text) && text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F }
        guard isComparable, path(of: target.publishedAddress) == path(of: Redaction.address(text)) else { return false }
        return path(of: target.address) != path(of: text)
    }

    /// The path and the query of an address or a name.
    private static func path(of text: String) -> Substring {
        let whole: Substring = bare(String(text.prefix { $0 != "#" }))
        return whole.drop { $0 != "/" && $0 != "?" }
    }

    /// Measures how much two texts differ: the length of the longer one without their common prefix and suffix.
    private static func gap(_ first: [UInt8], _ second: [UInt8]) -> Int {
        let head: Int = zip(first, second).prefix { $0 == $1 }.count
        let tail: Int = zip(first.dropFirst(head).reversed(), second.dropFirst(head).reversed()).prefix { $0 == $1 }.count
        return max(first.count, second.count) - head - tail
    }

    private static func bare(_ text: String) -> Substring {
        let rest: Substring = text.dropFirst(["http://", "https://"].first { text.hasPrefix($0) }?.count ?? 0)
        return rest.dropLast(rest.hasSuffix("/") ? 1 : 0)
    }
}

extension Target {
    var chosenTitle: String? { publishedSetting("quorum_title").flatMap { $0.allSatisfy(\.isWhitespace) ? nil : $0 } }

    /// The target's name with secrets masked, and without the suffixes that make it unique:
    /// `ADDRESS#HASH#MODULE#HOSTNAME#VARIANT#TEAM#SEVERITY@JOB` gives `ADDRESS`.
    fileprivate var plainName: String {
        var rest: Substring = name[...]
        let isMarked: Bool = name.contains("#")
        let further: String = isMarked ? ownerSuffix : ""
        let suffixes: [(mark: String, part: String)] = [("@", source), ("", further), ("", isMarked ? variantSuffix : ""), ("#", hostname)]
        for (mark, part) in suffixes where !part.isEmpty && rest.hasSuffix(mark + part) {
            rest = rest.dropLast(mark.count + part.count)
        }
        if let mark = rest.lastIndex(of: "#") {
            let suffix: String = String(rest[mark...].dropFirst())
            if suffix == module || (builtInModule != nil && BuiltInModule(named: suffix) != nil) { rest = rest[..<mark] }
        }
        if hasMaskedName, let mark = rest.lastIndex(of: "#"), rest[mark...].dropFirst().allSatisfy(\.isHexDigit) {
            rest = rest[..<mark]
        }
        return Redaction.prose(rest.isEmpty ? name : String(rest))
    }

    private var hasMaskedName: Bool { publishedAddress != address && name.contains("xxxxx") }
}

extension Target {
    /// Who hears of the target's outage, such as `shop, critical`.
    fileprivate var owner: String { [label("team"), label("severity") ?? "critical"].compactMap(\.self).joined(separator: ", ") }
}
