public import Addresses
import ClusterHealth
import NameResolution
public import ProbeOptions
public import ProbeRuntime
import RegularExpressions

/// The `tcp` prober: connects, optionally with TLS, and goes through `query_response`.
public struct TCPProbe: ConfigurableKind {
    private let choice: AddressChoice
    private let source: NetworkAddress?
    private let usesTLS: Bool
    private var tls: TLSOptions
    private let steps: [QueryResponse.Step]

    public static let builtIn = TCPProbe()
    public static let tlsConnect = TCPProbe(usesTLS: true)
    /// Expects an SSH banner and sends one too, because sshd logs an error for a client that sends none.
    public static let sshBanner: TCPProbe = {
        do {
            let banner = try RegularExpression(#"^SSH-(2\.0|1\.99)-"#)
            return TCPProbe(steps: [QueryResponse.Step(expect: banner, send: Array("SSH-2.0-quorum_exporter\r".utf8))])
        } catch {
            preconditionFailure("the pattern of ssh_banner is invalid: \(error)")
        }
    }()

    public init(_ options: OptionSection) throws(OptionError) {
        choice = .preferred(try IPPreference(options))
        source = try options.sourceAddress()
        usesTLS = try options.bool("tls") ?? false
        tls = try TLSOptions(options.section("tls_config"))
        steps = try options.sections("query_response").map(QueryResponse.Step.init)
        if options.has("tls_config"), !usesTLS, !steps.contains(where: \.startsTLS) {
            options.warn("tls_config", "has no effect without tls: true or a step with starttls")
        }
    }

    private init(usesTLS: Bool = false, steps: [QueryResponse.Step] = []) {
        choice = .any
        source = nil
        tls = TLSOptions()
        self.usesTLS = usesTLS
        self.steps = steps
    }

    public var isLight: Bool { onlyConnects }
    private var onlyConnects: Bool { !usesTLS && steps.isEmpty }

    public func check(_ address: String) throws(AddressError) { _ = try Self.endpoint(address) }

    static func endpoint(_ address: String) throws(AddressError) -> HostPort {
        let endpoint: HostPort = try HostPort(address, allowed: "host:port")
        guard endpoint.port != nil else { throw AddressError("has no port", allowed: "host:port") }
        return endpoint
    }

    public func start(_ run: ProbeRun) {
        run.metrics = TCPMetrics()
        guard let target = run.parsedAddress(Self.endpoint), let port = target.port else { return }
        run.resolve(target, choice) { [self] addresses in
            // MySQL blocks an address after 100 connections without a login.
            if onlyConnects, Self.mayBeMySQL(run, port: port) {
                return run.knock(at: addresses, port: port, source: source) { run.succeed() }
            }
            run.connect(to: addresses, port: port, source: source) { [self] connection in
                let name = tls.serverName ?? (run.hostname.isEmpty ? target.host : run.hostname)
                guard usesTLS else { return converse(run, connection, serverName: name) }
                connection.startTLS(tls, serverName: name) { _ in self.converse(run, connection, serverName: name) }
            }
        }
    }

    private static func mayBeMySQL(_ run: ProbeRun, port: UInt16) -> Bool {
        port == Target.Database.mysql.defaultPort || MySQLDialogue.isSpoken(byServerThatSends: run.withLessons { $0.greeting.bytes })
    }

    private func converse(_ run: ProbeRun, _ connection: ProbeConnection, serverName: String) {
        guard !steps.isEmpty else { return run.succeed() }
        QueryResponse(steps, run: run, connection: connection, tls: tls, serverName: serverName).start()
    }
}

extension TCPProbe: CheckedKind {
    var usableChecks: [Target.Check] { usesTLS || steps.contains(where: \.startsTLS) ? [.skipsVerification] : [] }
    var verifiesCertificates: Bool { !tls.insecureSkipVerify }

    func applying(_ checks: TargetChecks) -> TCPProbe {
        var probe: TCPProbe = self
        probe.tls.insecureSkipVerify = checks.skipsVerification ?? tls.insecureSkipVerify
        return probe
    }
}

struct TCPMetrics: ProbeMetrics {
    var failedDueToRegex = false
    var failedDueToBytes = false
    /// The labels of all `query_response` steps that have matched.
    var labels: [Target.Label] = []

    func samples(of result: ProbeResult) -> [ProbeSample] {
        var samples = [
            ProbeSample("probe_failed_due_to_regex", help: "Whether no line matched expect.", value: failedDueToRegex ? 1 : 0),
            ProbeSample("probe_failed_due_to_bytes", help: "Whether the response was not expect_bytes.", value: failedDueToBytes ? 1 : 0),
        ]
        if !labels.isEmpty {
            let sorted = labels.sorted { $0.name < $1.name }
            samples.append(ProbeSample("probe_expect_info", help: "What expect has matched.", labels: sorted, value: 1))
        }
        return samples + (result.tls.map { $0.samples + [$0.cipherSample] } ?? [])
    }
}
