import Alerting
import ClusterHealth
import NodeReplica
import RaftCore
import Synchronization

/// The alerts that fire, while this node leads. All Alertmanagers get the same.
final class LeaderAlerts: Sendable {
    private let state: Mutex<State?> = Mutex(nil)
    private let channels: Int

    /// What a confirmed leader may send.
    struct Current {
        let term: Term
        /// Nil until the Alertmanagers have said which alerts a former leader left.
        let firing: [Alert]?
    }

    private struct State {
        let term: Term
        var rules: AlertRules
        var view: ClusterHealthView = ClusterHealthView()
        var index: LogIndex = .zero
        var titles: [String] = []
        var confirmedAt: ContinuousClock.Instant = .now
        var firing: [Alert]?
        /// The channels that have read their alerts back, and when the first did.
        var readBy: Set<Int> = []
        var firstReadAt: ContinuousClock.Instant?

        mutating func evaluate(channels: Int) {
            // The first to respond may have restarted, and alerts that are made anew can differ from those that the others have.
            guard let firstReadAt, readBy.count == channels || firstReadAt + .seconds(2) <= .now else { return }
            rules.evaluate(view, titles: titles)
            let new: [Alert] = rules.firing
            // The same array compares in constant time.
            if new != firing { firing = new }
        }
    }

    /// A leader that was deposed or frozen stops sending after this.
    private static let confirmationLasts: Duration = .seconds(3)

    init(channels: Int) { self.channels = channels }

    var current: Current? {
        state.withLock { state in
            state.flatMap { $0.confirmedAt + Self.confirmationLasts > .now ? Current(term: $0.term, firing: $0.firing) : nil }
        }
    }

    /// Takes the view of a leadership check that has passed.
    func confirm(_ snapshot: ReplicaSnapshot, titles: [String], sender: AlertSender) {
        let now: ContinuousClock.Instant = .now
        state.withLock { state in
            if state?.term != snapshot.status.term { state = State(term: snapshot.status.term, rules: AlertRules(sender)) }
            state?.confirmedAt = now
            guard state?.index != snapshot.appliedIndex || state?.firing == nil else { return }
            state?.view = snapshot.view
            state?.index = snapshot.appliedIndex
            state?.titles = titles
            state?.evaluate(channels: channels)
        }
    }

    func adopt(_ found: [Alert], from channel: Int, in term: Term) {
        state.withLock { state in
            guard state?.term == term else { return }
            state?.rules.adopt(found)
            if state?.firstReadAt == nil { state?.firstReadAt = .now }
            state?.readBy.insert(channel)
            state?.evaluate(channels: channels)
        }
    }

    func resolved(_ alert: Alert) -> Alert { state.withLock { $0?.rules.resolved(alert) } ?? alert }

    func resign() { state.withLock { $0 = nil } }
}
