import ClusterHealth
import ClusterTransport
import ExporterConfiguration
import Findings
import Lifecycle
import NodeReplica
import RaftCore
import StatusDocuments
import Synchronization
import WebSecurity

/// Follows this machine's set-up, reports it to the cluster, and compares it with the others'.
final class SetupWatch: Service {
    private let configuration: NodeConfiguration
    private let driver: NodeDriver
    private let ownList: OwnListFiles
    private let transport: ClusterTransport
    private let security: WebSecurity?
    private let board: FindingBoard
    private let certificates: Mutex<WatchedCertificates>

    private static let warningSeconds: Int64 = 30 * 86_400
    /// ACME clients renew 30 days ahead, and that must not warn.
    private static let webWarningSeconds: Int64 = 14 * 86_400

    /// Reads the certificates, so that the first report after a restart does not resolve their warning.
    init(
        _ configuration: NodeConfiguration, driver: NodeDriver, ownList: OwnListFiles, transport: ClusterTransport, security: WebSecurity?,
        findings: FindingBoard
    ) {
        (self.configuration, self.driver, self.ownList) = (configuration, driver, ownList)
        (self.transport, self.security, board) = (transport, security, findings)
        certificates = Mutex(WatchedCertificates(configuration))
    }

    func run() async throws {
        let poller: FilePoller = FilePoller(name: "a certificate", findings: board, interval: .seconds(10))
        await poller.run((), read: { [configuration] in WatchedCertificates(configuration) }) { [self] found, _ in
            if let found { certificates.withLock { $0 = found } }
        }
    }

    func report() async -> MemberSetup {
        var setup: MemberSetup = MemberSetup()
        setup.filesVersion = configuration.setup.version ?? ""
        setup.hasWebPassword = security?.hasPassword ?? false
        setup.isListHeld = ownList.isProtected ? await driver.holdsList(of: ownList) : false
        if let first = expiring.min(by: { $0.seconds < $1.seconds }) {
            (setup.certificate, setup.certificateExpiry) = (first.name, WallTime(milliseconds: first.seconds * 1_000))
        }
        return setup
    }

    /// Nil when there is nothing to say.
    func document(_ snapshot: ReplicaSnapshot, deliveries: DeliveryBoard?) -> SetupDocument? {
        var document: SetupDocument = SetupDocument(comparing: snapshot.view, own: snapshot.status.id, now: SystemClock.wall())
        document.certificateErrors = certificates.withLock { $0.errors.isEmpty ? nil : $0.errors }
        if let urls = deliveries?.differingAlertmanagers, !urls.isEmpty {
            document.differingAlertmanagers = urls.map { snapshot.view.machine(at: $0) ?? $0 }
        }
        return document == SetupDocument() ? nil : document
    }

    var findings: [Finding?] {
        let (all, now): ([(name: String, seconds: Int64)], Timestamp) = (expiring, Timestamp(milliseconds: SystemClock.wall().milliseconds))
        // One certificate may serve both ports.
        let distinct: [(name: String, seconds: Int64)] = all.filter {
            $0.name != MemberSetup.webCertificate || $0.seconds != transport.certificateExpirySeconds
        }
        return [Finding(.certificateUnwatched, of: board.member, lines: certificates.withLock(\.errors))]
            + distinct.map { name, seconds in
                Finding(
                    SetupDocument.Certificate(
                        member: board.member, certificate: name, expires: Timestamp(milliseconds: seconds * 1_000), now: now))
            }
    }

    private var expiring: [(name: String, seconds: Int64)] {
        let now: Int64 = SystemClock.wall().milliseconds / 1_000
        var all: [(name: String, seconds: Int64)] = []
        if let end = transport.certificateExpirySeconds { all.append(("the member certificate", end)) }
        all += certificates.withLock(\.expiries)
        if let end = security?.certificateExpirySeconds, end - now < Self.webWarningSeconds {
            all.append((MemberSetup.webCertificate, end))
        }
        return all.filter { $0.seconds - now < Self.warningSeconds }
    }
}
