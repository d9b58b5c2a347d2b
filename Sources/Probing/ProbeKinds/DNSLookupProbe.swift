import Addresses
import ClusterHealth
import DNSMessages
import NameResolution
import ProbeOptions
import ProbeRuntime

/// The built-in module `dns_lookup`: asks for the records of the target, which is a name, and compares them with the target's labels.
struct DNSLookupProbe: CheckedKind {
    private let lookup: LabelledLookup

    /// An estimate of the steps for turning one record into text, and comparing it.
    private static let costOfRecord: Int = 1_024

    init(_ checks: TargetChecks = TargetChecks()) { lookup = checks.lookup }

    var usableChecks: [Target.Check] { Target.Check.ofDNS }
    var verifiesCertificates: Bool { false }
    var usesTCP: Bool { false }

    func applying(_ checks: TargetChecks) -> DNSLookupProbe { DNSLookupProbe(checks) }

    func check(_ address: String) throws(AddressError) { _ = try question(about: address) }

    func start(_ run: ProbeRun) {
        run.metrics = DNSProbe.Metrics()
        guard let (query, server) = run.parsedAddress(question) else { return }
        let own: RecordQuestion? = server == nil ? RecordQuestion(name: run.address, type: lookup.type) : nil
        func ask(_ servers: [DNSConversation.Server], usesTCP: Bool) {
            DNSConversation(query, servers: servers, usesTCP: usesTCP, own: own, in: run) { judge($0, run) }.start()
        }
        guard let named = server else { return run.findNameServers(then: ask) }
        run.resolve(named, .any) { ask([(address: $0[0], port: named.port ?? 53)], usesTCP: false) }
    }

    private func question(about name: String) throws(AddressError) -> (query: DNSQuery, server: HostPort?) {
        guard let query = DNSQuery(name: name, type: lookup.type, recordClass: .internet, wantsRecursion: true) else {
            throw AddressError("is no domain name", allowed: "a name such as example.com")
        }
        guard let server = lookup.server else { return (query, nil) }
        return (query, try HostPort(server, allowed: "host or host:port"))
    }

    private func judge(_ response: DNSMessage, _ run: ProbeRun) {
        run.begin("validation")
        let name: String = run.address
        run.offload(cost: response.answers.count * Self.costOfRecord) {
            failure(of: response, about: name)
        } then: { failure in
            run.metrics = DNSProbe.Metrics(response, to: lookup.type)
            if let failure { run.fail(failure.problem, failure.detail) } else { run.succeed() }
        }
    }

    private func failure(of response: DNSMessage, about name: String) -> DNSValidator.Failure? {
        let type: RecordType = lookup.type
        let code: ResponseCode = response.responseCode
        guard code == .noError else {
            let detail: String = code == .noName ? "the name \(name) does not exist" : "the server responds with \(code)"
            return (TargetProblem(reason: "rcode \(code)"), detail)
        }
        // An answer may also have the aliases that lead to the records, or only those.
        let records: [DNSMessage.Record] = response.answers.filter { $0.type == type }
        let texts: [String] = records.compactMap { response.data(of: $0) }.sorted()
        guard texts.count == records.count else { return (DNSValidator.malformed, "a record of the type \(type) is malformed") }
        guard !texts.isEmpty else {
            let cause: String = response.isLame ? "; the server has no authority for the name, and does not recurse" : ""
            return (TargetProblem(reason: "no record"), "\(name) has no \(type) record" + cause)
        }
        return RecordMismatch(expected: lookup.answers, found: texts, of: type).map {
            (TargetProblem(reason: "record mismatch"), $0.detail)
        }
    }
}
