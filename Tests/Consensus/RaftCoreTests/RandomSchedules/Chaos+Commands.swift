@testable import RaftCore

// What clients, operators and state machines ask of the nodes. They are careless, so the core has to refuse what is unsafe.

extension Chaos {
    mutating func command() {
        if happens(plan.propose) { propose(at: anyLeader()) }
        if happens(plan.read) { _ = cluster.requestLeadershipCheck(anyLeader()) }
        if happens(plan.change) { changeMembers(at: anyLeader()) }
        if happens(plan.transfer), cluster.transfer(anyLeader(), to: happens(500) ? nil : anyone()) { counts[.transfers] += 1 }
        if happens(plan.compact) {
            // Encoding takes a while, so a snapshot may reach the core much later.
            let number = anyone()
            if !cluster.capture(number) || happens(500) { _ = cluster.compact(number) }
        }
    }

    mutating func propose(at leader: UInt64) { _ = cluster.propose(leader, [UInt8(number(below: 256)), UInt8(number(below: 256))]) }

    mutating func changeMembers(at leader: UInt64) {
        guard let before = cluster.hosts[Int(leader) - 1].shadow.governing else { return }
        let subject = anyone()
        let name = "n\(happens(900) ? subject : anyone())"
        let newcomer = Membership.Member(
            id: node(subject), name: name, role: happens(500) ? .voter : .learner, address: name + ".example:10311", webURL: "", extra: [7])
        let change: MembershipChange =
            switch before.member(node(subject))?.role {
            case nil: happens(700) ? .add(newcomer) : .replace(node(anyone()), with: newcomer)
            case .learner: happens(900) ? .promote(node(subject)) : .remove(node(subject))
            case .voter: happens(600) ? .demote(node(subject)) : .remove(node(subject))
            }
        cluster.trace("\(leader) is asked: \(change)")
        guard cluster.changing(leader, change)?.success != nil, let after = cluster.hosts[Int(leader) - 1].shadow.governing else { return }
        if after.voters != before.voters { hasChangedVoters = true }
        if !after.results(from: change, to: before) { cluster.checker.fail("\(leader) does not change the members as it was asked") }
    }
}

extension Membership {
    /// A change touches only the members that it names, and only a promotion gives a vote.
    fileprivate func results(from change: MembershipChange, to before: Membership) -> Bool {
        var expected = Dictionary(uniqueKeysWithValues: before.members.map { ($0.id, (role: $0.role, extra: $0.extra)) })
        switch change {
        case .add(let new): expected[new.id] = (.learner, new.extra)
        case .replace(let old, let new):
            expected[old] = nil
            expected[new.id] = (.learner, new.extra)
        case .promote(let id): expected[id]?.role = .voter
        case .demote(let id): expected[id]?.role = .learner
        case .remove(let id): expected[id] = nil
        case .relocate, .maintain: break
        }
        return members.count == expected.count
            && members.allSatisfy { expected[$0.id]?.role == $0.role && expected[$0.id]?.extra == $0.extra }
    }
}
