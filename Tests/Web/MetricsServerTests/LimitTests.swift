import MetricsServer
import TestSupport
import Testing

@Suite(.idlePool, .timeLimit(.minutes(5))) struct LimitTests {
    @Test func `the 41st request at once is 503 while health still answers`() async throws {
        let (arrived, release) = (Signal(), Signal())
        let slow = Route(.get, "/metrics") { _ in
            arrived.fire()
            await release.wait()
            return .text("done")
        }
        try await withServer([slow, textRoute("/-/healthy", admission: .uncounted)]) { server async throws in
            try await withThrowingTaskGroup(of: RawResponse.self) { group in
                for _ in 0..<40 { group.addTask { try await server.get("/metrics") } }
                await arrived.wait(for: 40)
                let refused = try await server.get("/metrics")
                #expect(refused.status == 503)
                #expect(refused.header("retry-after") == "1")
                #expect(try await server.get("/-/healthy").status == 200)
                release.fire()
                for try await response in group { #expect(response.text == "done\n") }
            }
            #expect(try await server.get("/metrics").status == 200)
            #expect(arrived.count == 41)
        }
    }

    @Test func `a new connection gets in, and the longest idle one ends for it`() async throws {
        try await withServer([textRoute("/metrics")], limits: Self.forty) { server async throws in
            var held = try await idleClients(40, at: server)
            #expect(try await server.get("/metrics").status == 200)
            #expect(await held[0].everything().isEmpty)
            for client in held.dropFirst() { #expect(client.line.isOpen) }
            var last = held[39]
            try await last.send("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
            #expect(try await last.response().status == 200)
            #expect(server.log.all.contains { $0.hasPrefix("warning more than 40 web connections") && $0.contains("from 127.0.0.1") })
            for client in held { try await client.close() }
        }
    }

    @Test func `a crowd of one host ends no connection of another`() async throws {
        try await withServer([textRoute("/metrics")], limits: Self.forty) { server async throws in
            var neighbour = try await server.connect(from: "127.0.0.2")
            try await neighbour.send("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
            #expect(try await neighbour.response().status == 200)
            let crowd = try await idleClients(60, at: server)
            try await neighbour.send("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
            #expect(try await neighbour.response().status == 200)
            for client in crowd + [neighbour] { try await client.close() }
        }
    }

    @Test func `a request that is being answered does not give way`() async throws {
        let (arrived, release) = (Signal(), Signal())
        let slow = Route(.get, "/slow") { _ in
            arrived.fire()
            await release.wait()
            return .text("done")
        }
        try await withServer([slow, textRoute("/metrics")], limits: Self.forty) { server async throws in
            async let answer = server.get("/slow")
            await arrived.wait()
            let crowd = try await idleClients(60, at: server)
            release.fire()
            #expect(try await answer.text == "done\n")
            for client in crowd { try await client.close() }
        }
    }

    /// Forty connections, of which eight may wait for their answers.
    private static var forty: WebLimits {
        var limits = WebLimits()
        limits.requests = 8
        limits.connections = 40
        return limits
    }

    /// Clients that have had an answer each, one after the other, and stay.
    private func idleClients(_ count: Int, at server: RunningServer) async throws -> [RawClient] {
        var clients: [RawClient] = []
        for _ in 0..<count {
            var client = try await server.connect()
            try await client.send("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
            #expect(try await client.response().status == 200)
            clients.append(client)
        }
        return clients
    }
}
