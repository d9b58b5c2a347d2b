import NodeReplica
import RaftCore

/// The answers to operators: one at most for each command, and a change that is called done is done.
struct RequestOracle {
    private var requests: [UInt64: Request] = [:]
    /// The reasons in commands of which an operator was told that they have changed nothing.
    private var denied: Set<String> = []

    /// The command that a node was given.
    enum Request {
        case change(MembershipChange)
        case transfer
    }

    /// The meaning of an answer for the run.
    enum News: Equatable {
        case nothing
        case changed(FaultKind)
        case transferred
    }

    mutating func asked(ticket: UInt64, _ request: Request) { requests[ticket] = request }

    func isWaiting(_ ticket: UInt64) -> Bool { requests[ticket] != nil }

    /// The operator has stopped waiting.
    mutating func gaveUp(ticket: UInt64) { requests[ticket] = nil }

    mutating func responded(
        _ id: NodeID, ticket: UInt64, _ outcome: OperatorOutcome, _ ledger: Ledger
    ) throws(Violation) -> News {
        guard let request = requests.removeValue(forKey: ticket) else {
            throw Violation("request", "\(id) answered ticket \(ticket), which nobody holds")
        }
        try RequestOracle.check(outcome, of: id)
        switch (request, outcome) {
        case (.change(let change), .done(let index?)): return try changed(id, change, index, ledger)
        case (.change(.add(let member)), .done(nil))
        where ledger.configurations.history.contains(where: { $0.membership.member(member.id) != nil }):
            return .nothing
        case (.change(let change), .done(nil)): throw Violation("request", "\(id) calls \(change) done without an entry")
        case (.transfer, .done(nil)): return .transferred
        case (.transfer, .done): throw Violation("request", "\(id) handed over by an entry")
        case (_, .ended): throw Violation("request", "\(id) answers another command than it was given")
        case (.change(.maintain(_, let maintenance?)), .refused), (.change(.maintain(_, let maintenance?)), .unavailable):
            denied.insert(maintenance.reason)
            return .nothing
        case (_, .refused), (_, .unavailable), (_, .unknown): return .nothing
        }
    }

    /// An operator who is refused does not ask again. So nobody may say that when it could not decide.
    static func check(_ outcome: OperatorOutcome, of id: NodeID) throws(Violation) {
        guard case .refused(let reason, _) = outcome, [OperatorWords.noLeader, OperatorWords.tooMany].contains(reason) else { return }
        throw Violation("request", "\(id) refuses a command that nobody has decided about: \(reason)")
    }

    /// The reason in a command to put a member aside. It shows which command a configuration comes from.
    static func reason(of ticket: UInt64) -> String { "request \(ticket)" }

    /// A leader has written a configuration.
    func written(_ membership: Membership, after former: Membership, by id: NodeID) throws(Violation) {
        for member in membership.members {
            guard let maintenance = member.maintenance, former.member(member.id)?.maintenance != maintenance else { continue }
            guard !denied.contains(maintenance.reason), maintenance.reason != Simulator.strangersReason else {
                throw Violation("request", "\(id) puts \(member.name) aside by a command that was refused: \(maintenance.reason)")
            }
        }
    }

    private func changed(_ id: NodeID, _ change: MembershipChange, _ index: LogIndex, _ ledger: Ledger) throws(Violation) -> News {
        guard let membership = ledger.configurations.committed(at: index) else {
            throw Violation("request", "\(id) says that entry \(index) changed the configuration, which it does not")
        }
        let isDone: Bool
        let kind: FaultKind
        switch change {
        case .add(let member): (isDone, kind) = (RequestOracle.holds(membership, member), .join)
        case .promote(let node): (isDone, kind) = (membership.member(node)?.role == .voter, .promote)
        case .demote(let node): (isDone, kind) = (membership.member(node)?.role == .learner, .demote)
        case .remove(let node): (isDone, kind) = (membership.member(node) == nil, .remove)
        case .replace(let node, let member):
            let joined: Membership.Member? = ledger.configurations.history.last { $0.index < index.rawValue }?.membership.member(member.id)
            let isThere: Bool = joined.map { $0 == membership.member(member.id) } ?? RequestOracle.holds(membership, member)
            (isDone, kind) = (membership.member(node) == nil && isThere, .replace)
        case .relocate(let node, let address, _):
            guard membership.member(node)?.address != address else { return .nothing }
            throw Violation("request", "\(id) says that entry \(index) did what was asked, \(change)")
        case .maintain(let node, let maintenance):
            guard membership.member(node)?.maintenance != maintenance else { return .nothing }
            throw Violation("request", "\(id) says that entry \(index) did what was asked, \(change)")
        }
        guard isDone else { throw Violation("request", "\(id) says that entry \(index) did what was asked, \(change)") }
        return .changed(kind)
    }

    /// Whether a newcomer is a learner, with all it said of itself.
    private static func holds(_ membership: Membership, _ newcomer: Membership.Member) -> Bool {
        guard let found = membership.member(newcomer.id) else { return false }
        return found.role == .learner && found.extra == newcomer.extra && found.name == newcomer.name && found.address == newcomer.address
    }
}
