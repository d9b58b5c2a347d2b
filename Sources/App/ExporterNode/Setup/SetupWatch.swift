import Certificates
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

/// Tracks this machine's set-up, such as the version of its files and the expiry of its certificates. Reports the set-up to the cluster,
/// and compares it with that of the other members.
final class SetupWatch: Service {
    private let configuration: NodeConfiguration
    private let driver: NodeDriver
    private let ownList: OwnListFiles
    private let transport: ClusterTransport
    private let security: WebSecurity?
    private let board: FindingBoard
    private let certificates: Mutex<WatchedCertificates>

    /// Creates the service, and reads the certificates at once. Otherwise the first report after a restart would lack them, which would
    /// wrongly resolve a warning about their expiry.
    init(
        _ configuration: NodeConfiguration, driver: NodeDriver, ownList: OwnListFiles, transport: ClusterTransport, security: WebSecurity?,
        findings: FindingBoard
    ) {
        self.configuration = configuration
        self.driver = driver
        self.ownList = ownList
        self.transport = transport
        self.security = security
        board = findings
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
        setup.isListHeld = ownList.isHeld
        setup.hasTargetFiles = !configuration.watch.files.isEmpty
        if let first = expiring.min(by: { $0.seconds < $1.seconds }) {
            setup.certificate = first.name
            setup.certificateExpiry = WallTime(milliseconds: first.seconds * 1_000)
        }
        return setup
    }

    /// The part of the status about the set-up, or nil if there is nothing to report.
    func document(_ snapshot: ReplicaSnapshot, deliveries: DeliveryBoard?) -> SetupDocument? {
        var document: SetupDocument = SetupDocument(comparing: snapshot.view, own: snapshot.status.id, now: SystemClock.wall())
        document.certificateErrors = certificates.withLock { $0.errors.isEmpty ? nil : $0.errors }
        if let urls = deliveries?.differingAlertmanagers, !urls.isEmpty {
            document.differingAlertmanagers = urls.map { snapshot.view.machine(at: $0) ?? $0 }
        }
        return document == SetupDocument() ? nil : document
    }

    var findings: [Finding?] {
        let all: [(name: String, seconds: Int64)] = expiring
        let now: Timestamp = Timestamp(milliseconds: SystemClock.wall().milliseconds)
        // Skip the web certificate if it expires together with the member certificate, because one certificate may serve both ports.
        let distinct: [(name: String, seconds: Int64)] = all.filter {
            $0.name != MemberSetup.webCertificate || $0.seconds != transport.certificateTerm?.expiring(at: now.milliseconds / 1_000)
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
        var all: [(name: String, term: CertificateTerm)] = []
        if let term = transport.certificateTerm { all.append(("the member certificate", term)) }
        all += certificates.withLock(\.terms)
        if let term = security?.certificateTerm { all.append((MemberSetup.webCertificate, term)) }
        return all.compactMap { name, term in term.expiring(at: now).map { (name, $0) } }
    }
}
