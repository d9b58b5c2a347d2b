import Alerting
import AlertmanagerAPI
import ExporterConfiguration
import Lifecycle
import Logging
import NodeReplica
import ViewDocuments

/// Reads the silences of each Alertmanager. Runs on every node, independently of the posting of alerts.
///
/// To find out what a silence covers, the service matches it against the view instead of asking for the silenced alerts. Listing alerts
/// costs an old Alertmanager far more than listing silences.
struct SilenceService: Service {
    let board: SilenceBoard
    let alerts: AlertService
    private let driver: NodeDriver
    private let reader: ViewReader
    private let logger: Logger

    private static let interval: Duration = .seconds(5)
    /// A warning is logged after this many failed reads in a row. A restart of Alertmanager causes fewer.
    private static let lastingFailures: Int = 6

    init(_ alerts: AlertService, driver: NodeDriver, reader: ViewReader, logger: Logger) {
        self.alerts = alerts
        self.driver = driver
        self.reader = reader
        self.logger = logger
        board = SilenceBoard(urls: alerts.settings.alertmanagers)
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                for position in alerts.settings.alertmanagers.indices { group.addTask { await read(position) } }
                await repeatUntilCancelled(pause: .seconds(1)) { await match() }
            }
        }
    }

    func match() async {
        if let sender = alerts.sender { await board.match(driver.snapshot.view, sender: sender, listed: listed, reader: reader) }
    }

    var listed: [Alert] { alerts.board.with { delivery, _ in delivery.listed } }

    private func read(_ position: Int) async {
        let url: String = alerts.settings.alertmanagers[position]
        var client: AlertmanagerClient = AlertmanagerClient(url: url, settings: alerts.settings, timeout: .seconds(10))
        var failures: Int = 0
        await repeatUntilCancelled(pause: Self.interval) {
            do throws(AlertmanagerClient.Failure) {
                await board.record(try await client.silences(), of: position)
                failures = 0
            } catch {
                await board.record(nil, of: position)
                failures += 1
                if failures == Self.lastingFailures { logger.warning("cannot read the silences of \(url): \(error.text)") }
            }
        }
    }
}
