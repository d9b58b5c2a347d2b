import Logging
import MetricsServer
import TestSupport
import Testing

@Suite(.idlePool, .timeLimit(.minutes(5))) struct ListeningTests {
    @Test func `several addresses are bound and told in order`() async throws {
        try await withServer([textRoute("/a")], listening: [.any("127.0.0.1"), .any(), .any("localhost")]) { server async throws in
            #expect(server.addresses.count == 3)
            #expect(server.addresses[0].host == "127.0.0.1")
            #expect(["::", "0.0.0.0"].contains(server.addresses[1].host))
            #expect(server.addresses.allSatisfy { $0.port > 0 })
            for address in server.addresses.prefix(2) {
                var client = try await RawClient(port: address.port)
                try await client.send("GET /a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
                #expect(try await client.response().status == 200)
            }
        }
    }

    @Test func `an address in use is named`() async throws {
        try await withServer([]) { first in
            let taken = ListenAddress(host: "127.0.0.1", port: first.port)
            let second = try MetricsServer(
                listenAddresses: [.any("127.0.0.1"), taken], routes: [], security: nil, logger: .silent)
            await #expect(throws: MetricsServerError.cannotListen("\(taken)", reason: "the address is in use")) { try await second.run() }
        }
    }

    @Test func `an address of another machine is named`() async throws {
        let server = try MetricsServer(
            listenAddresses: [.any("192.0.2.1")], routes: [], security: nil, logger: .silent)
        let expected = MetricsServerError.cannotListen("192.0.2.1:0", reason: "the address is not this machine's")
        await #expect(throws: expected) { try await server.run() }
    }

    @Test func `routes that clash, odd paths and no address are refused`() {
        let logger = Logger.silent
        #expect(throws: MetricsServerError.repeatedRoute("GET /a")) {
            try MetricsServer(listenAddresses: [.any()], routes: [textRoute("/a"), textRoute("/a")], security: nil, logger: logger)
        }
        for path in ["", "a", "/a?b", "/a b", "/#"] {
            #expect(throws: MetricsServerError.invalidPath(path)) {
                try MetricsServer(listenAddresses: [.any()], routes: [textRoute(path)], security: nil, logger: logger)
            }
        }
        #expect(throws: MetricsServerError.noListenAddress) {
            try MetricsServer(listenAddresses: [], routes: [], security: nil, logger: logger)
        }
    }
}
