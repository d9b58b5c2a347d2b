public import Addresses
import ClusterHealth
import DNSMessages
import NameResolution
public import ProbeOptions
public import ProbeRuntime

/// The `dns` prober: sends one query to the target, which is a name server, and validates the response.
///
/// As in blackbox_exporter, a lost query is not repeated, and a truncated response is validated as it is.
public final class DNSProbe: ConfigurableKind {
    /// The query to send; nil if `query_name` is invalid, which makes the module unusable.
    private let query: DNSQuery?
    private let preference: IPPreference
    private let source: NetworkAddress?
    public let usesTCP: Bool
    private let tls: TLSOptions?
    private let validator: DNSValidator

    public init(_ options: OptionSection) throws(OptionError) {
        guard let name = try options.string("query_name") else { throw options.error("query_name", "is missing") }
        guard let type = RecordType(name: try options.string("query_type") ?? "ANY") else {
            throw options.error("query_type", "is not a record type; allowed: a type such as A, AAAA, MX or SOA")
        }
        guard let recordClass = RecordClass(name: try options.string("query_class") ?? "IN") else {
            throw options.error("query_class", "is not a class; allowed: IN, CS, CH, HS, NONE, ANY")
        }
        query = DNSQuery(name: name, type: type, recordClass: recordClass, wantsRecursion: try options.bool("recursion_desired") ?? true)
        if query == nil { options.unusable("query_name", "is not a domain name") }

        preference = try IPPreference(options)
        source = try options.sourceAddress()

        let transport = try options.string("transport_protocol") ?? "udp"
        usesTCP = transport == "tcp"
        if !usesTCP, transport != "udp" { options.unusable("transport_protocol", "is not known; allowed: udp, tcp") }
        let tlsOptions = try TLSOptions(options.section("tls_config"))
        tls = try options.bool("dns_over_tls") == true ? tlsOptions : nil
        if options.has("tls_config"), tls == nil { options.warn("tls_config", "has no effect without dns_over_tls: true") }
        if tls != nil, !usesTCP { options.unusable("dns_over_tls", "needs transport_protocol: tcp") }

        validator = try DNSValidator(options, queryType: type)
    }

    public func check(_ address: String) throws(AddressError) { _ = try Self.server(address) }

    private static func server(_ address: String) throws(AddressError) -> HostPort { try HostPort(address, allowed: "host or host:port") }

    public func start(_ run: ProbeRun) {
        run.metrics = Metrics()
        guard let query else { return run.giveUp("query_name is not a domain name") }
        guard let server = run.parsedAddress(Self.server) else { return }
        let port = server.port ?? (tls == nil ? 53 : 853)
        let message = query.message(id: .random(in: .min ... .max))
        run.resolve(server, .preferred(preference)) { [self] addresses in
            guard usesTCP else {
                // Unlike blackbox_exporter, this accepts a response above 512 bytes.
                return run.sendDatagram(message, to: addresses[0], port: port, source: source) {
                    run.begin("request")
                } receive: { [self] response in
                    // Ignore a datagram with another ID, because it may be a late response to an earlier user of this port.
                    let isFirst = (run.metrics as? Metrics)?.hasResponse != true
                    if isFirst, response.starts(with: message.prefix(2)) { judge(response, run) }
                }
            }
            run.connect(to: addresses, port: port, source: source) { [self] connection in
                guard let tls else { return exchange(message, over: connection, run) }
                connection.startTLS(tls, serverName: tls.serverName ?? server.host) { _ in self.exchange(message, over: connection, run) }
            }
        }
    }

    private func exchange(_ message: [UInt8], over connection: ProbeConnection, _ run: ProbeRun) {
        run.exchange(query: message, over: connection) { [self] in judge($0, run) }
    }

    private func judge(_ bytes: [UInt8], _ run: ProbeRun) {
        run.begin("validation")
        run.metrics = Metrics(hasResponse: true)
        let validate: @Sendable () -> (Metrics, DNSValidator.Failure?) = { [self] in
            guard let response = DNSMessage(bytes) else { return (Metrics(), (DNSValidator.malformed, "the response is not valid DNS")) }
            let failure = validator.failure(of: response)
            guard failure?.problem != DNSValidator.malformed else { return (Metrics(), failure) }
            return (Metrics(response, to: query?.type), failure)
        }
        run.offload(cost: validator.cost(responseBytes: bytes.count), validate) { metrics, failure in
            run.metrics = metrics
            if let failure { run.fail(failure.problem, failure.detail) } else { run.succeed() }
        }
    }

    struct Metrics: ProbeMetrics {
        var hasResponse = false
        var counts: (answer: UInt16, authority: UInt16, additional: UInt16) = (0, 0, 0)
        var serial: UInt32?

        func phases(of result: ProbeResult) -> [ProbePhase] {
            [result.total("connect", including: "tls"), result.total("request"), result.total("resolve")]
        }

        func samples(of result: ProbeResult) -> [ProbeSample] {
            var samples: [ProbeSample] = ProbeSample.phases(
                "probe_dns_duration_seconds", help: "Time spent in each phase of the DNS probe.", phases(of: result))
            samples += [
                ProbeSample("probe_dns_query_succeeded", help: "Whether a well-formed response arrived.", value: hasResponse ? 1 : 0),
                ProbeSample("probe_dns_answer_rrs", help: "Records in the answer section.", value: Double(counts.answer)),
                ProbeSample("probe_dns_authority_rrs", help: "Records in the authority section.", value: Double(counts.authority)),
                ProbeSample("probe_dns_additional_rrs", help: "Records in the additional section.", value: Double(counts.additional)),
            ]
            if let serial { samples.append(ProbeSample("probe_dns_serial", help: "The zone's SOA serial.", value: Double(serial))) }
            return samples
        }
    }
}

extension DNSProbe.Metrics {
    init(_ response: DNSMessage, to type: RecordType?) {
        let counts = (UInt16(response.answers.count), UInt16(response.authorities.count), UInt16(response.additionals.count))
        self.init(hasResponse: true, counts: counts, serial: type == .soa ? response.zoneSerial ?? 0 : nil)
    }
}
