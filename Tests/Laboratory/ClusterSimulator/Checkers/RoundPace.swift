import ClusterHealth
import RaftCore

/// Rounds of one leader keep their distance: never closer than the least one, and closer than the interval only for a reason.
struct RoundPace {
    private let interval: Duration
    private let spacing: Duration
    private var last: [NodeID: (term: Term, at: MonotonicInstant)] = [:]
    /// The latest rounds, of whatever leader, in true time.
    private(set) var proposals: [(at: Int64, isNews: Bool)] = []

    private static let maximumProposals = 1_024

    init(_ configuration: RoundPlanner.Configuration) {
        interval = configuration.interval
        spacing = configuration.minimumSpacing
    }

    mutating func started(_ id: NodeID) { last[id] = nil }

    /// - Parameter view: the leader's, before the round.
    mutating func proposed(
        _ round: HealthRound, in term: Term, by id: NodeID, _ view: ClusterHealthView, local: MonotonicInstant, at now: Int64
    ) throws(Violation) {
        proposals.append((now, round.targetSet != nil || !round.decisions.isEmpty))
        if proposals.count > RoundPace.maximumProposals { proposals.removeFirst(RoundPace.maximumProposals / 2) }
        defer { last[id] = (term, local) }
        guard let before = last[id], before.term == term, local - before.at < interval else { return }
        guard local - before.at >= spacing else {
            throw Violation("round-pace", "\(id) proposes a round \(local - before.at) after another one, \(spacing) is the least")
        }
        // A decision, an announced stop, news of targets, or a member that is down and comes into contact or falls out of it.
        let hasStop = round.samples.contains { $0.value.stopping != (view.rows[$0.id]?.sample?.stopping ?? false) }
        let isAnybodyDown = view.rows.contains { $0.value.isUp == false }
        guard round.decisions.isEmpty, !hasStop, !isAnybodyDown, round.targetSet == nil else { return }
        throw Violation("round-pace", "\(id) proposes a round without need \(local - before.at) after another one")
    }
}
