import RaftCore

/// What the voters' reports of one round say of one member.
///
/// Only voters' reports count, and a member's report about itself never does. A majority is always a majority of all voters, so a voter
/// without a report counts as having lost nobody.
///
/// Do not change how reports are counted, unless each round says which way of counting applies. A replica counts the reports of every round
/// that it applies, whatever the round's `ruleVersion` is. After a change, replicas of different versions would diverge.
struct Evidence: Equatable, Sendable {
    /// How many observers other than the member itself are in contact with it.
    private(set) var reaching = 0
    /// For each reason in `Evidence.reasons`, how many observers have lost the member for that reason.
    private var losses = [0, 0, 0]
    /// Whether the member is the only voter and has a report in the round. Nobody else can observe it, but its report shows that it is
    /// alive.
    private let speaksForItself: Bool
    private let majority: Int

    /// The reasons, from the most to the least informative. This order breaks ties.
    private static let reasons: [DownReason] = [.refused, .closed, .silent]

    init(of member: NodeID, voters: [NodeID], reports: NodeMap<ObserverReport>) {
        majority = Quorum.majority(of: voters.count)
        speaksForItself = voters == [member] && reports.contains(member)
        for voter in voters where voter != member {
            guard let observation = reports[voter]?.observations[member] else { continue }
            if observation == .reaching { reaching += 1 }
            if let position = Evidence.reasons.firstIndex(where: { $0 == observation.lossReason }) { losses[position] += 1 }
        }
    }

    /// Whether enough voters have reported for any state to change.
    static func isConclusive(_ reports: NodeMap<ObserverReport>, voters: [NodeID]) -> Bool {
        voters.count { reports.contains($0) } >= Quorum.majority(of: voters.count)
    }

    /// Whether another observer is in contact with the member, or the member is the only voter and has reported.
    var someoneVouches: Bool { reaching > 0 || speaksForItself }

    var someoneHasLost: Bool { losses.contains { $0 > 0 } }

    var majorityHasLost: Bool { losses.reduce(0, +) >= majority }

    /// Whether the member counts as lost. That needs a majority, or just one observer if the member has announced its shutdown.
    func hasLost(stopping: Bool) -> Bool { majorityHasLost || (stopping && someoneHasLost) }

    /// Whether the member counts as reachable: not lost, and another observer is in contact.
    func isReachable(stopping: Bool) -> Bool { !hasLost(stopping: stopping) && someoneVouches }

    /// The reason that most observers give. In a tie, the member's current reason (`given`) wins. Otherwise the order of preference is
    /// `refused`, `closed`, `silent`.
    func reason(given: DownReason?) -> DownReason {
        var best = DownReason.silent
        var most = 0
        let order = [given].compactMap { $0 } + Evidence.reasons
        for reason in order {
            guard let position = Evidence.reasons.firstIndex(of: reason), losses[position] > most else { continue }
            best = reason
            most = losses[position]
        }
        return best
    }
}
