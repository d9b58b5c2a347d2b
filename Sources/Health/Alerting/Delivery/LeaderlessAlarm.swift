import ClusterHealth
import RaftCore

/// Chooses the label `since` of `QuorumNoLeader`. The label must be the same on all surviving nodes, and different for each loss of the
/// quorum.
///
/// A node adopts the label of an alert that an Alertmanager already lists. The first nodes to alert find no such alert. They use the time
/// of the last heartbeat, which is the same for all of them, whereas their last rounds can differ. A node that has read no heartbeat uses
/// the time of its last round.
struct LeaderlessAlarm: Sendable {
    /// The label for the current loss of the quorum, if any. It is empty while a member runs version 0.3.
    private var since: String?
    /// The labels of earlier losses, which must not be adopted. An Alertmanager that has missed the resolved alert still lists such a
    /// label.
    private var former: [String] = []
    private var lastRound: Sign?

    /// A sign of a leader: a wall-clock time at which there was one, and when this node last saw that evidence.
    typealias Sign = (wall: WallTime, seenAt: MonotonicInstant)

    /// How long a `Sign` can be used for the label. A node that has been cut off for longer may see several losses after its last sign.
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
    mutating func identity(listed: [Alert], heartbeats: [Sign], isWanted: Bool, clock: WallTime, at now: MonotonicInstant) -> String {
        if let since { return since }
        let adopted: String? = listed.filter { $0.name == .noLeader }.map { $0.labels["since"] }.filter { !former.contains($0) }.min()
        let own: [String] = [heartbeats, lastRound.map { [$0] } ?? []].compactMap { signs in
            signs.filter { now - $0.seenAt < Self.signCounts }.map(\.wall).max()?.alertLabel
        }
        let chosen: String = adopted ?? (!isWanted ? "" : own.first { !former.contains($0) } ?? clock.alertLabel)
        since = chosen
        return chosen
    }

    private mutating func remember(_ label: String) {
        if !former.contains(label) { former = former.suffix(Self.maximumFormer - 1) + [label] }
    }
}
