import Diagnostics

/// Decides which former entry of the target set each new entry continues.
///
/// Files and Prometheus give an entry no ID, and a generated name can pass from one entry to another:
///
///     before                          after the first line is deleted
///     db:80        tcp    lab
///     db:80#http   http   shop        db:80   http   shop
///
/// Here the new `db:80` continues `db:80#http`, because both have the same probe and owner. So shop keeps its history, its maintenance and
/// its open page. Those of lab end with lab's entry, although its name lives on.
///
/// The leader pairs once for each change, and the log entry carries the result (`TargetSetChange.heirs`). `Inheritance` hands on the
/// maintenance and the plans by it, and `Succession` the history and the pages. The row keeps it as its `Descent`, for the response times
/// and the events. None of these guesses.
///
/// An edit can also have two steps: the new entry is added first, and the former one is removed later. The newcomer then has a twin. It
/// starts with a copy of the twin's history and maintenance, and takes the twin's plans and page when the twin leaves.
enum Lineage {
    struct Entry {
        let target: Target
        /// The job of an imported entry, and empty for a listed one.
        fileprivate let job: String?
        fileprivate let name: String

        init(listed target: Target) {
            self.target = target
            job = ""
            name = target.name
        }

        /// - Parameter isAbsent: whether an earlier poll has lacked the entry already. An edit of the labels replaces an entry within one
        ///   poll, so an entry of another owner that comes later does not continue it.
        init(imported target: Target, isAbsent: Bool = false) {
            self.target = target
            job = isAbsent ? nil : target.source
            name = target.unqualifiedName + "\n" + target.owner
        }
    }

    /// What two entries must share, from the strongest evidence to the weakest. Each tier pairs only among the entries that are left.
    private enum Tier: CaseIterable {
        case member, probeAndOwner, probeAndTeam, probeAndJob, probe, addressAndOwner, nameAndOwner, soleName, allButASecret

        /// Nil if the tier does not apply to the entry.
        func key(of entry: Entry) -> String? {
            let target: Target = entry.target
            switch self {
            // Of several entries that share a name, the one without a suffix is only the first in the file.
            case .member, .soleName: return String(entry.name.prefix { $0 != "#" })
            case .nameAndOwner: return joined([entry.name, target.owner])
            case .probeAndOwner: return target.probeAndOwner
            case .probeAndTeam: return entry.job.map { joined([target.wholeProbe, $0, target.label("team") ?? ""]) }
            case .probeAndJob: return entry.job.map { joined([target.wholeProbe, $0]) }
            case .probe: return entry.job.map { _ in target.wholeProbe }
            case .addressAndOwner: return joined([target.address, target.site, target.owner])
            case .allButASecret:
                let masked: String = Redaction.address(target.address)
                guard masked != target.address else { return nil }
                return joined([masked, target.site, target.owner, target.probe.label, target.module] + target.variant)
            }
        }
    }

    /// For each of `new`, the index of the entry in `former` that it continues. A tier pairs only a key that occurs once on each side, so
    /// what stays ambiguous is a new target.
    ///
    /// - Complexity: O(n log n)
    static func pair(_ former: [Entry], _ new: [Entry]) -> [Int?] {
        var predecessors: [Int?] = new.map { _ in nil }
        var isContinued: [Bool] = former.map { _ in false }
        for tier in Tier.allCases {
            let going: [Int] = former.indices.filter { !isContinued[$0] }
            let coming: [Int] = new.indices.filter { predecessors[$0] == nil }
            guard !going.isEmpty, !coming.isEmpty else { break }
            let keys: [(key: String, index: Int)] = uniqueKeys(of: going) { tier.key(of: former[$0]) }
            for (key, index) in uniqueKeys(of: coming, { tier.key(of: new[$0]) }) {
                guard let found = keys.position(of: key, by: \.key).map({ keys[$0].index }) else { continue }
                guard tier != .member || former[found].target.hasSameMember(as: new[index].target) else { continue }
                guard tier != .soleName || former[found].name == new[index].name else { continue }
                predecessors[index] = found
                isContinued[found] = true
            }
        }
        return predecessors
    }

    /// The keys that only one of `indices` has, sorted.
    private static func uniqueKeys(of indices: [Int], _ key: (Int) -> String?) -> [(key: String, index: Int)] {
        let all: [(key: String, index: Int)] = indices.compactMap { index in key(index).map { ($0, index) } }.sorted { $0.key < $1.key }
        func differs(_ position: Int, from other: Int) -> Bool { !all.indices.contains(other) || all[other].key != all[position].key }
        return all.indices.filter { differs($0, from: $0 - 1) && differs($0, from: $0 + 1) }.map { all[$0] }
    }
}

extension TargetSet {
    /// For each target of `list`, the position of the target that it continues. An imported target counts only if the list takes its name.
    func predecessors(of list: TargetList) -> [Int?] {
        var predecessors: [Int?] = list.targets.map { _ in nil }
        var going: [Int] = []
        for (position, own) in targets.enumerated() {
            let namesake: Int? = list.targets.position(of: own.name, by: \.name)
            if let namesake, own.hasSameProbe(as: list.targets[namesake]), own.labels == list.targets[namesake].labels {
                predecessors[namesake] = position
            } else if namesake != nil || !rows[position].isImported {
                going.append(position)
            }
        }
        let coming: [Int] = predecessors.indices.filter { predecessors[$0] == nil }
        let pairs: [Int?] = Lineage.pair(
            going.map { Lineage.Entry(listed: targets[$0]) }, coming.map { Lineage.Entry(listed: list.targets[$0]) })
        for (index, pair) in zip(coming, pairs) { predecessors[index] = pair.map { going[$0] } }
        return predecessors
    }

    /// Completes `change.heirs` with a twin for each added target that continues none: the oldest target that stays, and has the same probe
    /// and owner.
    func addTwins(to change: inout TargetSetChange) {
        let newcomers: [Int] = change.added.indices.filter { change.heirs.position(of: $0, by: \.index) == nil }
        guard !newcomers.isEmpty else { return }
        let twins: [Int?] = oldest(like: newcomers.map { change.added[$0] }) { change.removed.position(of: $0.id) == nil }
        for case (let index, let twin?) in zip(newcomers, twins) {
            change.heirs.append(TargetSetChange.Heir(index: index, predecessor: rows[twin].id))
        }
        change.heirs.sort { $0.index < $1.index }
    }

    /// For each of `wanted`, the position of the oldest of the included targets with the same probe and owner.
    func oldest(like wanted: [Target], among isIncluded: (TargetRow) -> Bool) -> [Int?] {
        let addresses: [String] = wanted.map(\.address).sorted()
        let candidates: [(key: String, position: Int)] = targets.indices.filter {
            addresses.position(of: targets[$0].address) != nil && isIncluded(rows[$0])
        }.map { (targets[$0].probeAndOwner, $0) }.sorted { $0.key < $1.key }
        return wanted.map { target in
            candidates.isEmpty ? nil : candidates.position(of: target.probeAndOwner, by: \.key).map { candidates[$0].position }
        }
    }
}

private func joined(_ parts: [String]) -> String { parts.joined(separator: "\0") }

extension Target {
    /// What decides which machine an address means. A private address can be two machines for two sets of probers.
    fileprivate var site: String { joined([proberNames?.joined(separator: ",") ?? "", hostname] + (isDNSLookup ? variant : [])) }

    fileprivate var wholeProbe: String { joined([address, site, probe.label, module] + checkLabels.flatMap { [$0.name, $0.value] }) }
    fileprivate var probeAndOwner: String { joined([wholeProbe, owner]) }

    fileprivate func hasSameMember(as other: Target) -> Bool { name == other.name && (hasChosenName || other.hasChosenName) }

    /// Whether the user has written the name as the label `member`. A generated name is a URL, or begins with the address's host.
    private var hasChosenName: Bool {
        func host(_ text: String) -> String {
            let rest: Substring = text[(text.firstRange(of: "://")?.upperBound ?? text.startIndex)...]
            return rest.drop { $0 == "[" }.prefix { !"/?:#".contains($0) }.lowercased()
        }
        guard source.isEmpty else { return false }
        return labels.contains(Self.unmaskedName) || (!name.contains("://") && name.allSatisfy(\.isASCII) && host(name) != host(address))
    }
}
