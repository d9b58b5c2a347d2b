import Alerting
import ClusterHealth
import ExporterConfiguration
import Lifecycle
import Logging
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments
import WireFormat

/// Posts the cluster's alerts to Alertmanager. docs/delivery.md describes the protocol.
struct AlertService: Service {
    let settings: NodeConfiguration.Alerts
    let board: DeliveryBoard
    private let logger: Logger
    private let driver: NodeDriver
    private let documents: Documents
    private let watcher: TargetWatcher
    private let leadershipCheckBudget: Duration
    private let prefersStoredHost: Bool
    private let container: String?

    /// How long this node must have had no current view before it may send `QuorumNoLeader`.
    private static let leaderTimeout: Duration = .seconds(20)

    /// Creates the service, or returns nil if no Alertmanager is configured.
    init?(_ configuration: NodeConfiguration, driver: NodeDriver, documents: Documents, watcher: TargetWatcher, logger: Logger) {
        let settings: NodeConfiguration.Alerts = configuration.alerts
        guard !settings.alertmanagers.isEmpty else { return nil }
        self.settings = settings
        self.driver = driver
        self.documents = documents
        self.logger = logger
        self.watcher = watcher
        leadershipCheckBudget = max(.seconds(2), configuration.raft.electionTimeout)
        prefersStoredHost = configuration.web.prefersStoredHost
        container = configuration.setup.container
        board = DeliveryBoard(urls: settings.alertmanagers)
    }

    func run() async throws {
        if let summary = settings.summary { logger.info("\(summary)") }
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { await AlertChannel(settings, board: board, inbox: driver.events, logger: logger).run() }
                await followView()
            }
        }
    }

    private func followView() async {
        var log: DeliveryLog = DeliveryLog(logger)
        await repeatUntilCancelled(pause: .milliseconds(500)) {
            if let sender {
                let members: ClusterStanding? = standingWithoutView
                var standing: Delivery.Standing = Delivery.Standing(
                    sender: sender, isLeader: driver.snapshot.status.role == .leader, hasView: hasView,
                    unreachedWithoutView: members?.unreached.map(\.name), lastView: driver.snapshot.view,
                    healing: HealingDocument(driver.snapshot))
                standing.reachesMajority = members?.shortfall == 0
                board.with { $0.observe(standing, at: $1) }
                if standing.isLeader { await lead() }
            }
            log.note(board.document, alarmed: board.with { delivery, _ in delivery.alarmed })
        }
    }

    private func lead() async {
        let emptied: [NodeID] = await driver.emptiedMembers
        let startedAt: MonotonicInstant = SystemClock.moment().monotonic
        guard case .confirmed(let snapshot) = await driver.checkLeadership(within: leadershipCheckBudget) else { return }
        let check: LeadershipCheck = LeadershipCheck(term: snapshot.status.term, index: snapshot.appliedIndex, startedAt: startedAt)
        let reading: ViewReading = documents.reader.reading(of: snapshot.view)
        let probes: OwnProbes.Lookup = watcher.ownProbes
        let standing: ClusterStanding = documents.standing(snapshot, emptied: emptied, at: SystemClock.moment())
        let successor: NodeID? = board.with { delivery, now in
            delivery.lead(check, at: now) { $0.evaluate(reading, standing: standing, reports: snapshot.targetReports, probes: probes) }
            delivery.finishTurn(at: SystemClock.moment().monotonic)
            return delivery.successor(of: snapshot.status.id, in: snapshot.view, at: now)
        }
        guard let successor else { return }
        let name: String = snapshot.view.rows[successor]?.name ?? ""
        logger.warning("no Alertmanager accepts this node's posts, and one accepts those of \(name), so it hands the leadership over")
        _ = await driver.request(.transferLeadership(successor), within: .seconds(5))
    }

    /// The identity and settings with which this node sends alerts. Nil until the node belongs to a cluster.
    var sender: AlertSender? {
        guard let membership = driver.snapshot.status.membership else { return nil }
        var sender: AlertSender = AlertSender(
            clusterName: documents.clusterName, clusterID: membership.clusterID.description, member: documents.own.name,
            url: driver.snapshot.status.ownURL(configured: documents.own.webURL, prefersStoredHost: prefersStoredHost))
        sender.hold = settings.hold
        sender.labels = settings.labels
        sender.alertmanagers = settings.alertmanagers
        sender.sendsWarnings = settings.sendsWarnings
        sender.container = container
        return sender
    }

    private var hasView: Bool {
        let snapshot: ReplicaSnapshot = driver.snapshot
        return snapshot.caughtUp
            && !documents.freshness.isStale(snapshot, at: SystemClock.moment())
    }

    private var standingWithoutView: ClusterStanding? {
        let snapshot: ReplicaSnapshot = driver.snapshot
        let now: Moment = SystemClock.moment()
        let running: Duration = now.monotonic - documents.freshness.startedAt.monotonic
        let age: Duration = snapshot.caughtUp ? documents.freshness.age(of: snapshot, at: now) ?? running : running
        guard age >= Self.leaderTimeout else { return nil }
        return documents.standing(snapshot, at: now)
    }
}
