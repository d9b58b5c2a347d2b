import ClusterHealth
package import NodeReplica
import RaftCore

/// Decides whether a node's copy of the view is current, for the API, the public page, `/probe` and the alerts.
package struct ViewFreshness: Sendable {
    package let startedAt: Moment
    private let staleAfter: Duration
    private let startTimeout: Duration

    /// Sets the time limits for a node that started at `startedAt`.
    ///
    /// - Parameters:
    ///   - staleAfter: the age beyond which a view is no longer shown as the present.
    ///   - startTimeout: how long a start may take until the node knows a leader.
    package init(startedAt: Moment, staleAfter: Duration, startTimeout: Duration) {
        self.startedAt = startedAt
        self.staleAfter = staleAfter
        self.startTimeout = startTimeout
    }

    /// Whether the node has not caught up with a leader yet, and is still within the time allowed for a start.
    package func isStarting(_ snapshot: ReplicaSnapshot, at moment: Moment) -> Bool {
        !snapshot.caughtUp && moment.monotonic - startedAt.monotonic < startTimeout
    }

    /// The age of the node's view. Rounds that are replayed after a start may be old however recently they arrived. So until the node has
    /// caught up, the age is measured from the wall time at which the leader proposed the round.
    package func age(of snapshot: ReplicaSnapshot, at moment: Moment) -> Duration? {
        guard let proposedAt = snapshot.view.wallTime else { return nil }
        if snapshot.caughtUp, let arrivedAt = snapshot.lastRoundAt { return max(.zero, moment.monotonic - arrivedAt) }
        // The view is at least as old as the time for which this node has held it. Without that bound, a wall clock that is behind would
        // make a stored view look new.
        let held: Duration = moment.monotonic - (snapshot.lastRoundAt ?? startedAt.monotonic)
        return max(.zero, held, .milliseconds(moment.wall.milliseconds &- proposedAt.milliseconds))
    }

    package func isStale(_ snapshot: ReplicaSnapshot, at moment: Moment) -> Bool {
        isStale(age(of: snapshot, at: moment), serveLimit: snapshot.serveLimit)
    }

    package func isStale(_ age: Duration?, serveLimit: Duration?) -> Bool { age.map { $0 > maximumAge(serveLimit: serveLimit) } ?? true }

    /// The age above which the view is stale. A leader's view is current for as long as the leader serves it on `/metrics`.
    package func maximumAge(serveLimit: Duration?) -> Duration { max(staleAfter, serveLimit ?? .zero) }
}
