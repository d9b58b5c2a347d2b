import ClusterHealth
import NodeReplica
import RaftCore

/// The checkers of targets.
struct TargetCheckers {
    var honesty = TargetHonesty()
    var opinions: WarningHonesty = WarningHonesty()
    var evidence = TargetEvidence()
    var lists = TargetLists()
    var imports = ImportedTargets()
    /// The commands about plans that have no answer yet, by ticket.
    var planCommands: [UInt64: TargetSetCommand] = [:]

    /// A leader has put a round into its log, drawn from the view that it holds.
    mutating func proposed(
        _ round: HealthRound, in entry: LogEntry, by id: NodeID, _ replica: SimulatedNode, local: MonotonicInstant
    ) throws(Violation) {
        let (targetSet, voters) = (replica.inspectedView.targetSet, replica.membership?.voters ?? [])
        let members: Membership? = replica.membership
        if round.targetSet?.change == nil { evidence.looked(by: id, in: entry.term, targetSet, voters: voters, members, local: local) }
        try PlannedTruth.proposed(round, replica.inspectedView, isTimeGuessed: replica.isTimeGuessed)
        guard let part = round.targetSet else { return }
        if let change = part.change { lists.proposed(change, in: entry) }
        try imports.proposed(part, at: round.clusterTime, targetSet)
        try evidence.proposed(part, in: entry, by: id, targetSet, voters: voters, members, local: local)
        guard let warnings = part.warnings else { return }
        let fresh: [TargetReport] = evidence.reports(at: id, in: entry.term, of: voters, local: local)
        try WarningEvidence.check(
            warnings, at: round.clusterTime, targetSet, fresh, voters: voters.count, members, minute: evidence.freshness * 20)
    }
}
