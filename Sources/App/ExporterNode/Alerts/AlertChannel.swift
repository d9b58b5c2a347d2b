import Alerting
import AlertmanagerAPI
import ClusterHealth
import EventRecord
import ExporterConfiguration
import Lifecycle
import Logging
import Synchronization

/// Carries out the requests of the node's `Delivery`, each in a task of its own. It decides nothing.
final class AlertChannel: Sendable {
    private let board: DeliveryBoard
    private let clients: [AlertmanagerClient]
    private let reloadsOnReturn: Bool
    private let logger: Logger
    private let inbox: EventInbox?
    private let events: Mutex<AlertEvents> = Mutex(AlertEvents())

    private static let tick: Duration = .milliseconds(200)

    init(_ settings: NodeConfiguration.Alerts, board: DeliveryBoard, inbox: EventInbox?, logger: Logger) {
        reloadsOnReturn = settings.reloadsOnReturn
        self.logger = logger
        self.inbox = inbox
        self.board = board
        clients = settings.alertmanagers.map { AlertmanagerClient(url: $0, settings: settings, timeout: DeliveryRequest.timeout) }
    }

    func run() async {
        defer { inbox?.add(events.withLock { $0.release(acceptedBefore: .max) }) }
        let (turns, next) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        await withDiscardingTaskGroup { group in
            group.addTask { await repeatUntilCancelled(pause: Self.tick) { next.yield() } }
            for await _ in turns where !Task.isCancelled {
                for position in reloadsOnReturn ? board.with({ $0.reloads(at: $1) }) : [] { group.addTask { await self.reload(position) } }
                for request in board.with({ $0.requests(at: $1) }) {
                    group.addTask { [self] in
                        var client: AlertmanagerClient = clients[request.alertmanager]
                        let outcome: DeliveryOutcome = await client.perform(request.action)
                        guard !Task.isCancelled else { return }
                        board.with { $0.finish(request, outcome, at: $1, wall: SystemClock.wall()) }
                        next.yield()
                        inbox?.add(events.withLock { $0.events(after: request, outcome, at: SystemClock.wall().milliseconds) })
                    }
                }
            }
        }
    }

    /// Reloads an Alertmanager that is back after an outage, which cancels its outdated notifications. A failed reload is not retried,
    /// because a retry would come too late to stop those notifications.
    private func reload(_ position: Int) async {
        var client: AlertmanagerClient = clients[position]
        do {
            _ = try await client.request("/-/reload", posting: [])
            logger.info("Alertmanager \(client.url) is back, and was reloaded to cancel its outdated notifications")
        } catch {
            logger.warning("Alertmanager \(client.url) is back, and may send outdated notifications; its reload failed: \(error.text)")
        }
    }
}
