import MetricsServer
import TestSupport
import Testing

@Suite(.idlePool, .timeLimit(.minutes(5))) struct ShutdownTests {
    private static let large = [UInt8](repeating: 0x61, count: 24_000_000)

    /// A grace that no test outlasts: whatever waits for it runs into the suite's time limit.
    private static var endlessGrace: WebLimits {
        var limits = WebLimits()
        limits.shutdownGrace = .seconds(1000)
        return limits
    }

    @Test func `idle and silent connections do not hold up a shutdown`() async throws {
        try await withServer([textRoute("/metrics")], limits: Self.endlessGrace) { server async throws in
            var idle = try await server.connect()
            try await idle.send("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
            _ = try await idle.response()
            var silent = try await server.connect()
            await server.shutDown()
            #expect(await idle.everything().isEmpty)
            #expect(await silent.everything().isEmpty)
        }
    }

    @Test func `a request under way is answered, and no connection is taken any more`() async throws {
        let (arrived, release) = (Signal(), Signal())
        let slow = Route(.get, "/slow") { _ in
            arrived.fire()
            await release.wait()
            return .text("done")
        }
        try await withServer([slow], limits: Self.endlessGrace) { server async throws in
            async let answer = server.get("/slow")
            await arrived.wait()
            await server.shutDown()
            await #expect(throws: (any Error).self) {
                for _ in 0..<12_000 {
                    let late = try await server.connect()
                    try await late.close()
                    try await Task.sleep(for: .milliseconds(10))
                }
            }
            release.fire()
            #expect(try await answer.text == "done\n")
        }
    }

    @Test func `a large response on its way when the shutdown comes arrives whole`() async throws {
        let large = Route(.get, "/large") { _ in WebResponse(contentType: "text/plain", body: Self.large) }
        try await withServer([large], limits: Self.endlessGrace) { server async throws in
            var client = try await server.connect(readsItself: false)
            try await client.send("GET /large HTTP/1.1\r\nHost: x\r\n\r\n")
            client.line.readOnce()
            _ = await client.through("HTTP/1.1 200")
            await server.shutDown()
            try await Task.sleep(for: .milliseconds(100))
            try await client.readAll()
            let rest = await client.everything()
            #expect(rest.count > Self.large.count)
        }
    }

    @Test func `a request that never ends is cut off when the grace is over`() async throws {
        var limits = WebLimits()
        limits.shutdownGrace = .milliseconds(300)
        let (arrived, cancellations) = (Signal(), Collected<Bool>())
        let endless = Route(.get, "/endless") { _ in
            arrived.fire()
            defer { cancellations.add(Task.isCancelled) }
            try await Task.sleep(for: .seconds(120))
            return .text("never")
        }
        try await withServer([endless], limits: limits) { server async throws in
            var client = try await server.connect()
            try await client.send("GET /endless HTTP/1.1\r\nHost: x\r\n\r\n")
            await arrived.wait()
            let began = ContinuousClock.now
            await server.shutDown()
            #expect(await client.everything().isEmpty, "the request was not cut off")
            #expect(began.duration(to: .now) >= .milliseconds(300), "the request had no grace")
            await cancellations.added.wait()
            #expect(cancellations.all == [true])
        }
    }
}
