import ClusterHealth
import ClusterTransport
import ExporterConfiguration
import Lifecycle
import Logging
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
    private let logger: Logger
    private let certificates: Mutex<WatchedCertificates>

    private static let warningSeconds: Int64 = 30 * 86_400
    /// ACME clients renew 30 days ahead, and that must not warn.
    private static let webWarningSeconds: Int64 = 14 * 86_400

    /// Reads the certificates, so that the first report after a restart does not resolve their warning.
    init(
        _ configuration: NodeConfiguration, driver: NodeDriver, ownList: OwnListFiles, transport: ClusterTransport, security: WebSecurity?,
        logger: Logger
    ) {
        (self.configuration, self.driver, self.ownList) = (configuration, driver, ownList)
        (self.transport, self.security, self.logger) = (transport, security, logger)
        certificates = Mutex(WatchedCertificates(configuration))
    }

    func run() async throws {
        let poller: FilePoller = FilePoller(name: "a certificate", logger: logger, interval: .seconds(10))
        await poller.run([String](), read: { [configuration] in WatchedCertificates(configuration) }) { [self] found, logged in
            guard let found else { return }
            certificates.withLock { $0 = found }
            for error in found.errors where !logged.contains(error) { logger.warning("\(error)") }
            logged = found.errors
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
            document.differingAlertmanagers = urls.map { Self.machine(at: $0, among: snapshot.status.membership?.members ?? []) }
        }
        return document == SetupDocument() ? nil : document
    }

    /// The only member with the URL's host, or else the URL.
    private static func machine(at url: String, among members: [Membership.Member]) -> String {
        guard let authority = WebURL(url)?.authority else { return url }
        let there: [Membership.Member] = members.filter { member in
            member.address.lastIndex(of: ":").map { (authority + ":").hasPrefix(member.address[...$0]) } ?? false
        }
        return there.count == 1 ? there[0].name : url
    }

    private var expiring: [(name: String, seconds: Int64)] {
        let now: Int64 = SystemClock.wall().milliseconds / 1_000
        var all: [(name: String, seconds: Int64)] = []
        if let end = transport.certificateExpirySeconds { all.append(("the member certificate", end)) }
        all += certificates.withLock(\.expiries)
        if let end = security?.certificateExpirySeconds, end - now < Self.webWarningSeconds {
            all.append(("the web port's certificate", end))
        }
        return all.filter { $0.seconds - now < Self.warningSeconds }
    }
}
