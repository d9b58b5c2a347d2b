import ClusterHealth
import RaftCore

/// Chooses the label `since` of `QuorumNoLeader`. The label must be the same on all surviving nodes, and different for each loss of the
/// quorum.
///
/// A node adopts the label of an alert that an Alertmanager already lists. The first nodes to alert find no such alert. They use the time
/// of the last heartbeat, because they all read the same heartbeat, whereas each may have applied a different last round. A node that has
/// read no heartbeat uses the time of its last round.
struct LeaderlessAlarm: Sendable {
    /// The label for the current loss of the quorum, or nil if there is no such loss.
    private var since: String?
    /// The labels of earlier losses of the quorum, which must not be adopted. An Alertmanager that missed the end of such a loss still
    /// lists its alert.
    private var former: [String] = []
    private var lastRound: Sign?

    /// Evidence that a leader existed, such as a heartbeat or a round. `wall` is the time of the evidence, and `seenAt` is when this node
    /// last saw it.
    typealias Sign = (wall: WallTime, seenAt: MonotonicInstant)

    /// How long a `Sign` can be used for the label. An older sign may predate several losses of the quorum, and would give them all the
    /// same label.
    private static let signCounts: Duration = .seconds(60)
    private static let maximumFormer: Int = 16

    /// Records that this node has a fresh view. Any `QuorumNoLeader` that is listed now belongs to an earlier loss.
    mutating func sawRound(at wall: WallTime?, listed: [Alert], _ now: MonotonicInstant) {
        lastRound = wall.map { ($0, now) }
        for alert in listed where alert.name == .noLeader { remember(alert.labels["since"]) }
    }

    mutating func end() {
        if let since { remember(since) }
        since = nil
    }

    /// - Parameter clock: the time of an Alertmanager.
    mutating func identity(listed: [Alert], heartbeats: [Sign], clock: WallTime, at now: MonotonicInstant) -> String {
        if let since { return since }
        let adopted: String? = listed.filter { $0.name == .noLeader }.map { $0.labels["since"] }.filter { !former.contains($0) }.min()
        let own: [String] = [heartbeats, lastRound.map { [$0] } ?? []].compactMap { signs in
            signs.filter { now - $0.seenAt < Self.signCounts }.map(\.wall).max()?.alertLabel
        }
        let chosen: String = adopted ?? own.first { !former.contains($0) } ?? clock.alertLabel
        since = chosen
        return chosen
    }

    private mutating func remember(_ label: String) {
        if !former.contains(label) { former = former.suffix(Self.maximumFormer - 1) + [label] }
    }
}
