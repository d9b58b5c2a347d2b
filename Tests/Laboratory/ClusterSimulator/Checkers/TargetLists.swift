import ClusterHealth
import NodeReplica
import RaftCore

/// The list in force is the newest that took effect, by the words of the documentation: a node's file takes effect when its content
/// changes. The first content that the cluster hears of from a node counts only while no list is in force.
///
/// With `--watch.protect`, a node changes the list only towards its file, and a target leaves or changes only if an edit has touched it.
///
/// Servers are in maintenance only by the command of an operator.
struct TargetLists {
    /// All lists that were written, by their digests.
    private var lists: [ListDigest: TargetList] = [:]
    /// The contents that each node's file has had.
    private var written: [NodeID: [ListDigest]] = [:]
    /// With `--watch.protect`, the contents that each machine has read, by its name.
    private var edited: [String: [TargetList]] = [:]
    /// The lists that operators have applied.
    private var applied: [ListDigest] = []
    private var commands: [UInt64: Command] = [:]
    /// The servers of each command that set some aside, by its reason.
    private var aside: [String: [String]] = [:]
    /// The maintenance of each server that an entry sets aside or takes back.
    private var setAside: [UInt64: [Membership.Maintenance?]] = [:]

    private enum Command {
        /// Put the list with this digest in force.
        case apply(ListDigest)
        /// Set so many servers aside, or take them back.
        ///
        /// `held`: those of them that were aside when they were to be taken back.
        case maintain(Int, Membership.Maintenance?, held: [Held])
        case dropSource
        /// With the reason of what it plans.
        case plan(String)
    }

    /// A server in maintenance.
    struct Held: Equatable {
        var name: String
        var maintenance: Membership.Maintenance

        /// The servers among these that are aside, and will be for a while.
        static func among(_ names: [String], in targetSet: TargetSet, at milliseconds: UInt64) -> [Held] {
            targetSet.maintained.compactMap { item in
                guard let maintenance = item.maintenance, maintenance.endMilliseconds > milliseconds,
                    let position = targetSet.position(of: item.target), names.contains(targetSet.targets[position].name)
                else { return nil }
                return Held(name: targetSet.targets[position].name, maintenance: maintenance)
            }
        }
    }

    /// The changes that leaders have put into their logs.
    private var proposals: [Place: TargetSetChange] = [:]
    /// Up to this index, the entries are taken.
    private var seen: UInt64 = 0
    private var files: [NodeID: ListDigest] = [:]
    /// Since which entry each list was in force, ascending.
    private var inForce: [(index: UInt64, digest: ListDigest)] = []

    private struct Place: Hashable {
        var index: UInt64
        var term: UInt64
    }

    // MARK: What happens

    /// A process has read its file.
    mutating func wrote(_ list: TargetList, _ id: NodeID) {
        lists[list.digest] = list
        written[id, default: []].append(list.digest)
    }

    /// A process with `--watch.protect` has read its file. `wanted` only supplies the targets of a digest, and excuses nothing.
    mutating func read(_ list: TargetList, on name: String, wanting wanted: TargetList?) {
        if edited[name]?.last != list { edited[name, default: []].append(list) }
        if let wanted { lists[wanted.digest] = wanted }
    }

    /// An operator applies a list.
    mutating func asked(for list: TargetList, ticket: UInt64) {
        lists[list.digest] = list
        applied.append(list.digest)
        commands[ticket] = .apply(list.digest)
    }

    /// An operator sets servers aside, or takes them back when there is no maintenance.
    mutating func asked(toSetAside names: [String], _ maintenance: Membership.Maintenance?, ticket: UInt64, held: [Held] = []) {
        if let maintenance { aside[maintenance.reason] = names }
        commands[ticket] = .maintain(names.count, maintenance, held: held)
    }

    mutating func asked(toPlan reason: String, for names: [String], ticket: UInt64) {
        aside[reason] = names
        commands[ticket] = .plan(reason)
    }

    mutating func askedToDropSource(ticket: UInt64) { commands[ticket] = .dropSource }

    mutating func proposed(_ change: TargetSetChange, in entry: LogEntry) {
        proposals[Place(index: entry.index.rawValue, term: entry.term.rawValue)] = change
    }

    /// Takes the entries that were committed since the last call.
    mutating func committed(_ ledger: Ledger) throws(Violation) {
        guard !proposals.isEmpty || !files.isEmpty else { return seen = ledger.committedIndex }
        while seen < ledger.committedIndex {
            seen += 1
            if let membership = ledger.configurations.committed(at: LogIndex(seen)) {
                files = files.filter { membership.member($0.key) != nil }
            }
            let place = Place(index: seen, term: ledger.committed[Int(seen) - 1].entry.term)
            if let change = proposals.removeValue(forKey: place) { try take(change) }
        }
    }

    private mutating func take(_ change: TargetSetChange) throws(Violation) {
        let before = inForce.last?.digest
        if let file = change.file {
            guard written[file.node]?.contains(file.digest) == true else { throw fail("tells a file of \(file.node) that it never had") }
            let known = files[file.node]
            let takesEffect = file.digest != before && (before == nil || (known != nil && known != file.digest))
            guard takesEffect == (change.list != nil) || !edited.isEmpty else {
                let rule = takesEffect ? "changed, and does not take effect" : "is not new, and takes effect"
                throw fail("has the file of \(file.node), which \(rule)")
            }
            files[file.node] = file.digest
        }
        if !change.maintained.isEmpty { setAside[seen] = change.maintained.map(\.maintenance) }
        guard let list = change.list else { return }
        let isFromFile: Bool = edited.isEmpty ? change.file?.digest == list.digest : followsEdit(list, from: before)
        guard list.isByHand ? change.file == nil && applied.contains(list.digest) : isFromFile else {
            throw fail("puts a list in force that came from nowhere")
        }
        inForce.append((seen, list.digest))
    }

    /// Whether one content of the source's file explains each difference between the two lists.
    private func followsEdit(_ mark: TargetSetChange.ListMark, from before: ListDigest?) -> Bool {
        guard let new = lists[mark.digest], let contents = edited[mark.source] else { return false }
        let old: TargetList = before.flatMap { lists[$0] } ?? TargetList([])
        func target(_ name: String, in list: TargetList) -> Target? { list.targets.first { $0.name == name } }
        let differing: [String] = (old.targets + new.targets).map(\.name).filter { target($0, in: old) != target($0, in: new) }
        return differing.allSatisfy { name in !old.contains(name) || contents.contains { target(name, in: $0) != target(name, in: new) } }
            && contents.contains { content in differing.allSatisfy { target($0, in: content) == target($0, in: new) } }
    }

    // MARK: The view

    /// The target set at an index.
    func shows(_ targetSet: TargetSet, at index: UInt64) throws(Violation) {
        for item in targetSet.maintained {
            guard let maintenance = item.maintenance, let position = targetSet.position(of: item.target) else { continue }
            let name = targetSet.targets[position].name
            // A twin, which has another name for the same server, inherits it.
            let servers = (aside[maintenance.reason] ?? []).map(TargetWorld.server(named:))
            guard !servers.contains(TargetWorld.server(named: name)) else { continue }
            throw Violation("request", "\(name) is in maintenance at \(index) by '\(maintenance.reason)', which was not about it")
        }
        let wanted = inForce.last { $0.index <= index }?.digest
        guard targetSet.list?.digest == wanted else { throw fail("at \(index), another list is in force than the newest that took effect") }
        guard let list = wanted.flatMap({ lists[$0] }) else { return }
        let own = zip(targetSet.rows, targetSet.targets).filter { !$0.0.isImported }.map(\.1)
        guard own.sorted(by: { $0.name < $1.name }) == list.targets else {
            throw fail("at \(index), the target set differs from the active list")
        }
    }

    /// A node has answered an operator's command about targets.
    ///
    /// - Parameter held: finds the servers among these that are aside now.
    mutating func responded(
        _ node: NodeID, ticket: UInt64, _ outcome: OperatorOutcome, held stillHeld: ([String]) -> [Held] = { _ in [] }
    ) throws(Violation) {
        guard let command = commands.removeValue(forKey: ticket) else { throw fail("answers ticket \(ticket), which nobody holds") }
        try RequestOracle.check(outcome, of: node)
        if case .refused(let reason, _) = outcome, reason.hasSuffix("is not in maintenance"), case .maintain(_, nil, let held) = command,
            let server = stillHeld(held.map(\.name)).first(where: held.contains)
        {
            throw Violation("request", "\(node) refuses to take back servers, though \(server.name) is aside: \(reason)")
        }
        switch outcome {
        case .refused, .unavailable: deny(command)
        case .done, .ended, .unknown: break
        }
        guard case .done(let index) = outcome else { return }
        let digest: ListDigest
        switch command {
        case .apply(let list): digest = list
        case .dropSource, .plan: return
        case .maintain(let count, let maintenance, _):
            let found = setAside[index?.rawValue ?? 0] ?? []
            guard found.count != count || found.contains(where: { $0 != maintenance }) else { return }
            throw Violation("request", "entry \(index ?? .zero) was to change the maintenance of \(count) servers, and did not")
        }
        guard !inForce.contains(where: { $0.digest == digest && $0.index == index?.rawValue ?? $0.index })
        else { return }
        throw fail("says that a list is in force which never was")
    }

    /// An operator was told that nothing has changed. So nothing may come of the command later.
    private mutating func deny(_ command: Command) {
        switch command {
        case .dropSource: break
        case .plan(let reason): aside[reason] = nil
        case .apply(let list): if let place = applied.firstIndex(of: list) { applied.remove(at: place) }
        case .maintain(_, let maintenance, _): if let maintenance { aside[maintenance.reason] = nil }
        }
    }

    private func fail(_ words: String) -> Violation { Violation("list-in-force", "the cluster \(words)") }
}
