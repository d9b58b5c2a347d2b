import ClusterHealth
import ProbeKinds
import ProbeOptions
import ProbeRuntime
import TestSupport
import Testing

/// The modules against servers in this process. The comparison with blackbox_exporter covers every option, but needs root.
@Suite(.idlePool, .timeLimit(.minutes(3))) struct ModuleProbeTests {
    /// The reason of the failure, or `up`.
    private func outcome(_ kind: some ProbeKind, _ address: String) async throws -> String {
        let probes = OneOffProbes()
        defer { probes.stop() }
        let result = await probes.run(ProbeRequest(kind, address: address, timeout: .seconds(90)))
        try #require(result.obstacle == nil)
        return result.problem?.label ?? "up"
    }

    @Test(arguments: [
        ("{}", "200 OK", "up"), ("{}", "503 Busy", "status 503"), ("valid_status_codes: [503]", "503 Busy", "up"),
        ("fail_if_body_not_matches_regexp: [^ok$]", "200 OK", "up"), ("fail_if_body_matches_regexp: [^ok$]", "200 OK", "body mismatch"),
        ("fail_if_header_not_matches: [{header: Server, regexp: two}]", "200 OK", "header mismatch"),
    ])
    func http(options: String, status: String, expected: String) async throws {
        let server = try TestServer(.says("HTTP/1.1 \(status)\r\nServer: one\r\nContent-Length: 2\r\n\r\nok"))
        defer { withExtendedLifetime(server) {} }
        #expect(try await outcome(HTTPProbe(OptionSection.parse(options)), "http://127.0.0.1:\(server.port)/") == expected)
    }

    @Test(arguments: [
        ("query_name: db.test", "up"), ("query_name: none.test", "rcode NXDOMAIN"),
        ("query_name: none.test, valid_rcodes: [NXDOMAIN]", "up"),
        ("query_name: db.test, validate_answer_rrs: {fail_if_not_matches_regexp: ['A.127.0.0.7$']}", "up"),
        ("query_name: db.test, validate_answer_rrs: {fail_if_matches_regexp: ['127.0.0.7']}", "record mismatch"),
    ])
    func dns(options: String, expected: String) async throws {
        let server = try TestNameServer(["db.test": ["127.0.0.7"]])
        defer { withExtendedLifetime(server) {} }
        #expect(try await outcome(DNSProbe(OptionSection.parse("{query_type: A, \(options)}")), server.address) == expected)
    }

    @Test(arguments: [(1, "up"), (2, "not serving"), (nil, "gRPC status 12")] as [(UInt8?, String)])
    func grpc(status: UInt8?, expected: String) async throws {
        let server = try HealthServer.start(status: status)
        defer { withExtendedLifetime(server) {} }
        #expect(try await outcome(GRPCProbe(OptionSection.parse("{}")), "127.0.0.1:\(server.port)") == expected)
    }
}
