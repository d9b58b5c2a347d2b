import Alerting
import ExporterConfiguration

/// Carries out the requests of the node's `Delivery`, each in a task of its own. It decides nothing.
struct AlertChannel {
    private let board: DeliveryBoard
    private let clients: [AlertmanagerClient]

    private static let tick: Duration = .milliseconds(200)

    init(_ settings: NodeConfiguration.Alerts, board: DeliveryBoard) {
        self.board = board
        clients = settings.alertmanagers.map { AlertmanagerClient(url: $0, settings: settings, timeout: DeliveryRequest.timeout) }
    }

    func run() async {
        let (turns, next) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        await withDiscardingTaskGroup { group in
            group.addTask {
                while !Task.isCancelled {
                    next.yield()
                    do { try await Task.sleep(for: Self.tick) } catch { return }
                }
            }
            for await _ in turns where !Task.isCancelled {
                for request in board.with({ $0.requests(at: $1) }) {
                    group.addTask {
                        var client: AlertmanagerClient = clients[request.alertmanager]
                        let outcome: DeliveryOutcome = await client.perform(request.action)
                        guard !Task.isCancelled else { return }
                        board.with { $0.finish(request, outcome, at: $1, wall: SystemClock.wall()) }
                        next.yield()
                    }
                }
            }
        }
    }
}
