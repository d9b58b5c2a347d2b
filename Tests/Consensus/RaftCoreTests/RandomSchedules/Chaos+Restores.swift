@testable import RaftCore

// Stores that go back. The disks alone decide which may, by the limits under "Copies of a store" in docs/rare-cases.md.

extension Chaos {
    mutating func troubleStores() {
        if happens(plan.restore * 3), case let host = cluster.hosts[Int(anyone()) - 1], host.floor == nil { backups[host.id] = host.disk }
        if happens(plan.restore) { tellFloors() }
        if happens(plan.restore * 2) { outlastListener() }
        guard happens(plan.restore) else { return }
        let chosen = happens(500) || plan.change > 0 ? [anyone()] : everyone.filter { _ in happens(700) }
        if plan.change == 0, happens(300) { return cutPower(restoring: chosen) }
        for number in chosen where isNoticed(number) && losesOnlyCopies(number) && isSafeAcrossChanges { restore(number) }
    }

    /// A store went back across a change of the voters, and its node has ended. Then the operator may have to run `recover`.
    var needsRecovery: Bool { hasChangedVoters && cluster.leader == nil && cluster.hosts.contains { $0.obstacle != nil } }

    /// A leader seldom lasts long enough for a store to heal beside it. So no new fault begins until a node that listens has decided.
    private mutating func outlastListener() {
        func listens(_ host: Cluster.Host) -> Bool { if case .listening = host.node?.healing { true } else { false } }
        guard cluster.leader != nil, let position = cluster.hosts.firstIndex(where: listens) else { return }
        cluster.run(for: electionTimeout * 5) { !listens($0.hosts[position]) || $0.leader == nil }
    }

    /// No floor of a leader may make a whole store heal.
    private mutating func tellFloors() {
        let leader = anyLeader()
        for (voter, floor) in cluster.hosts[Int(leader) - 1].node?.floors ?? NodeMap() {
            _ = cluster.input(cluster.position(voter.rawValue)) { $0.greeted(by: node(leader), floor: floor, voters: [], now: $1) }
        }
    }

    /// All nodes stop, and any of their disks go back. What is committed must stay as far as a voter still has it.
    private mutating func cutPower(restoring chosen: [UInt64]) {
        for number in everyone { crash(number) }
        let restored = chosen.filter(isNoticed).map(node)
        let disks = cluster.hosts.map { restored.contains($0.id) ? backups[$0.id] ?? $0.disk : $0.disk }
        let ofVoters = disks.prefix(plan.voters)
        // An entry of an earlier term is only as safe as the entry that committed it.
        let last = Array(zip(cluster.checker.committed, cluster.checker.commitTerms)).last { entry, term in
            entry.term == term && ofVoters.contains { $0.entries.holds(entry) }
        }
        let kept = last?.0.index ?? .zero
        let term = ofVoters.map(\.hardState.term).max() ?? .zero
        guard disks.allSatisfy({ $0.snapshot?.position.index ?? .zero <= kept && $0.hardState.term <= term }) else { return }
        for id in restored { restore(id.rawValue) }
        cluster.messages = []
        attic = attic.map { _ in [] }
        backups = [:]
        cluster.checker.forget(after: Int(kept.rawValue), and: term)
        counts[.powerCuts] += 1
    }

    private mutating func restore(_ number: UInt64) {
        guard let copy = backups[node(number)] else { return }
        cluster.putBack(copy, at: number)
        attic = attic.map { $0.filter { cluster.outlivesRestore(of: number, $0) } }
        counts[.restores] += 1
    }

    /// Whether the node's backup is below its floor.
    private func isNoticed(_ number: UInt64) -> Bool {
        guard let copy = backups[node(number)], plan.voters > 1, number <= plan.voters || plan.change > 0 else { return false }
        let floor = cluster.floor(of: number)
        return copy.end.index < floor.index || copy.hardState.term < floor.term
    }

    /// Whether another voter's disk has the node's last entry, and all that is committed.
    private func losesOnlyCopies(_ number: UInt64) -> Bool {
        let voters = (cluster.checker.committed.governing ?? membership(voters: plan.voters)).voters.filter { $0 != node(number) }
        let disks = voters.map { cluster.hosts[cluster.position($0.rawValue)].disk }
        return [cluster.checker.committed.last, cluster.hosts[Int(number) - 1].shadow.last].allSatisfy { entry in
            entry.map { entry in disks.contains { $0.entries.holds(entry) } } ?? true
        }
    }

    /// While the voters change, only one store at a time may be unhealed, among at least three voters.
    private var isSafeAcrossChanges: Bool {
        plan.change == 0 || cluster.hosts.allSatisfy { !$0.isUnhealed && $0.shadow.allSatisfy { $0.membership?.voters.count ?? 3 >= 3 } }
    }
}
