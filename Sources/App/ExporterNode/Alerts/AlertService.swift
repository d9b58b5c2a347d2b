import Alerting
import ClusterHealth
import ExporterConfiguration
import Logging
import NodeReplica
import RaftCore
import ServiceLifecycle

/// Posts the cluster's alerts to Alertmanager. docs/alerting.md describes the protocol.
struct AlertService: Service {
    let settings: NodeConfiguration.Alerts
    let board: DeliveryBoard
    let leader: LeaderAlerts
    let logger: Logger
    private let driver: NodeDriver
    private let documents: Documents

    /// How long a node is without a view before it may page.
    private static let leaderTimeout: Duration = .seconds(20)

    /// Nil without an Alertmanager.
    init?(_ settings: NodeConfiguration.Alerts, driver: NodeDriver, documents: Documents, logger: Logger) {
        guard !settings.alertmanagers.isEmpty else { return nil }
        (self.settings, self.driver, self.documents, self.logger) = (settings, driver, documents, logger)
        leader = LeaderAlerts(channels: settings.alertmanagers.count)
        board = DeliveryBoard(urls: settings.alertmanagers)
    }

    func run() async throws {
        if let summary = settings.summary { logger.info("\(summary)") }
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                for position in settings.alertmanagers.indices {
                    group.addTask {
                        var channel: AlertChannel = AlertChannel(self, position: position)
                        await channel.run()
                    }
                }
                await followView()
            }
        }
    }

    private func followView() async {
        var differed: Bool = false
        while !Task.isCancelled {
            if driver.snapshot.status.role != .leader {
                leader.resign()
            } else if let sender, case .proven(let snapshot) = await driver.prove(within: .seconds(2)) {
                leader.confirm(snapshot, titles: documents.titleCache.titles(of: snapshot.view.roster).all, sender: sender)
            }
            let differs: Bool = board.settingsDiffer
            if differs, !differed { logger.warning("the leader does not send alerts with this node's settings: compare the --alert flags") }
            differed = differs
            do { try await Task.sleep(for: .milliseconds(500)) } catch { return }
        }
    }

    /// Nil until this node belongs to a cluster.
    var sender: AlertSender? {
        guard let membership = driver.snapshot.status.membership else { return nil }
        var sender: AlertSender = AlertSender(
            clusterName: documents.clusterName, clusterID: membership.clusterID.description, member: documents.own.name,
            url: documents.own.webURL)
        (sender.hold, sender.labels, sender.alertmanagers) = (settings.hold, settings.labels, settings.alertmanagers)
        return sender
    }

    var hasView: Bool {
        let snapshot: ReplicaSnapshot = driver.snapshot
        return snapshot.caughtUp
            && !documents.isStale(documents.age(of: snapshot, at: SystemClock.moment()), serveLimit: snapshot.serveLimit)
    }

    /// The members that this node does not reach. Nil unless it has lacked a view for longer than an election or a start takes.
    var unreachedWithoutView: [String]? {
        let (snapshot, now): (ReplicaSnapshot, Moment) = (driver.snapshot, SystemClock.moment())
        let running: Duration = now.monotonic - documents.startedAt.monotonic
        let age: Duration = snapshot.caughtUp ? documents.age(of: snapshot, at: now) ?? running : running
        guard age >= Self.leaderTimeout else { return nil }
        return snapshot.status.membership?.members.filter { $0.id != snapshot.status.id && snapshot.peers[$0.id]?.isUp != true }.map(\.name)
            .sorted()
    }
}
