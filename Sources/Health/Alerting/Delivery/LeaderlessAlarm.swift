import ClusterHealth
import RaftCore

/// Gives `QuorumNoLeader` its label `since`, which has to be the same on all survivors, and another one for each loss of the quorum.
///
/// A survivor adopts what an Alertmanager lists. The first ones take the time of the last heartbeat, because their last
/// rounds can differ. One that has read no heartbeat takes that of its last round.
struct LeaderlessAlarm: Sendable {
    /// Empty while a member of version 0.3 remains.
    private var since: String?
    /// The labels of former losses. An Alertmanager that has missed the resolve still lists one.
    private var former: [String] = []
    private var lastRound: Sign?

    /// A time at which there was a leader, and when this node has last seen that.
    typealias Sign = (wall: WallTime, seenAt: MonotonicInstant)

    /// A node that has been cut off for longer may see several losses after its last sign.
    private static let signCounts: Duration = .seconds(60)
    private static let maximumFormer: Int = 16

    /// This node has a fresh view, so what is listed now is over.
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
