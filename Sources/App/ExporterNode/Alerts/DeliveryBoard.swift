import MetricCatalog
import StatusDocuments
import Synchronization

/// How each Alertmanager responds to this node, for the metrics, the status and the other channels.
final class DeliveryBoard: Sendable {
    private let urls: [String]
    private let states: Mutex<[State]>

    struct State {
        /// The start of the first request since the last success.
        var waitingSince: ContinuousClock.Instant?
        var error: String?
        /// When it last showed the leader's heartbeat.
        var heartbeatAt: ContinuousClock.Instant?
        /// Whether the leader sends there with this node's settings; nil while that is not known.
        var hasOwnSettings: Bool?
        var errors: UInt64 = 0
        var sent: UInt64 = 0
        var queued: UInt64 = 0

        /// Set once it has lasted longer than a restart of Alertmanager.
        var lastingError: String? { waitingSince.flatMap { $0 + .seconds(15) <= .now ? error ?? "it does not respond" : nil } }
    }

    init(urls: [String]) {
        self.urls = urls
        states = Mutex(urls.map { _ in State() })
    }

    @discardableResult
    func update(_ position: Int, _ change: (inout State) -> Void) -> State {
        states.withLock { states in
            change(&states[position])
            return states[position]
        }
    }

    /// It outlasts one request that times out.
    var hasHeartbeat: Bool { all.compactMap(\.heartbeatAt).contains { $0 + .seconds(12) > .now } }

    var settingsDiffer: Bool {
        let known: [Bool] = all.compactMap(\.hasOwnSettings)
        return !known.isEmpty && !known.contains(true)
    }

    var facts: AlertingFacts {
        let alertmanagers: [AlertingFacts.Alertmanager] = zip(urls, all).map { url, state in
            var facts: AlertingFacts.Alertmanager = AlertingFacts.Alertmanager(url: url)
            (facts.isUp, facts.errors, facts.sent, facts.queued) = (state.lastingError == nil, state.errors, state.sent, state.queued)
            return facts
        }
        return AlertingFacts(alertmanagers: alertmanagers, settingsDiffer: settingsDiffer)
    }

    var document: AlertingDocument {
        AlertingDocument(
            alertmanagers: zip(urls, all).map { AlertingDocument.Alertmanager(url: $0, error: $1.lastingError) },
            settingsDiffer: settingsDiffer)
    }

    private var all: [State] { states.withLock { $0 } }
}
