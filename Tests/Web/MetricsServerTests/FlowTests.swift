import Dispatch
import MetricsServer
import Streams
import TestSupport
import Testing

/// Where requests and responses begin and end, and what happens between them.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct FlowTests {
    private static let small: String = ExampleRequests.get + "\r\n"
    private static var hasIPv6: Bool {
        if case .success = Result(catching: { try SocketAddress(ip: "::1", port: 0).map(Listener.check) }) { true } else { false }
    }

    @Test func `a bad request costs its own connection, and nothing after it is served`() async throws {
        try await withServer([textRoute("/small")]) { server async throws in
            var neighbour = try await server.connect()
            for (name, text) in ExampleRequests.bad {
                var client = try await server.connect()
                try await client.send(Self.small + text + Self.small)
                #expect(try await client.response().status == 200, "\(name)")
                try #require(await client.response().status == 400, "\(name)")
                #expect(await client.everything().isEmpty, "\(name)")
                try await neighbour.send(Self.small)
                #expect(try await neighbour.response().status == 200, "\(name)")
            }
            #expect(server.reports.all.count == 3 * ExampleRequests.bad.count)
        }
    }

    @Test func `all requests before a half-close get their whole responses, and half a request gets 400`() async throws {
        let sized = Route(.get, "/") { WebResponse(body: Array(repeating: 0x61, count: $0.queryValue("n").flatMap { Int($0) } ?? 0)) }
        try await withServer([sized]) { server async throws in
            var client = try await server.connect()
            let (sizes, padding) = ([1_000_000] + Array(1...40), String(repeating: "a", count: 500))
            try await client.send(sizes.map { "GET /?n=\($0) HTTP/1.1\r\nA: \(padding)\r\n\r\n" }.joined() + "GET /")
            try await client.finishSending()
            for size in sizes { try #require(await client.response().body.count == size) }
            #expect(try await client.response().status == 400)
            #expect(await client.everything().isEmpty)
        }
    }

    @Test func `nothing is read while a request is in flight`() async throws {
        let (arrived, release) = (Signal(), Signal())
        let slow = Route(.get, "/slow") { _ in
            arrived.fire()
            await release.wait()
            return .text("done")
        }
        try await withServer([slow, textRoute("/small")]) { server async throws in
            defer { release.fire() }
            let client = try await server.connect()
            try await client.send("GET /slow HTTP/1.1\r\n\r\n")
            await arrived.wait()
            let more = Array(String(repeating: Self.small, count: 30_000).utf8)
            // Each response to another client gives the loop turns in which it could read.
            var (rounds, fullRounds) = (0, 0)
            while rounds < 300, fullRounds < 30 {
                fullRounds = client.line.offer(more) == 0 ? fullRounds + 1 : 0
                _ = try await server.get("/small")
                rounds += 1
            }
            #expect(fullRounds == 30, "the kernel's buffers do not stay full")
            #expect(server.reports.all.count == rounds)
            try await client.close()
        }
    }

    @Test func `a hang-up cancels the work of the request in flight, and of the one behind it`() async throws {
        let arrived = Signal()
        let waiting = Route(.get, "/small") { request in
            await request.cancellingOnHangUp {
                arrived.fire()
                do { try await Task.sleep(for: .seconds(90)) } catch { return .text("cancelled") }
                return .text("not cancelled")
            }
        }
        try await withServer([waiting]) { server async throws in
            var client = try await server.connect()
            try await client.send(Self.small + Self.small)
            await arrived.wait()
            try await client.finishSending()
            for _ in 0..<2 { #expect(try await client.response().text == "cancelled\n") }
        }
    }

    @Test func `a queued document is skipped if its client has left, but not a change, nor after a half-close`() async throws {
        let (arrived, release, handled) = (Signal(), DispatchSemaphore(value: 0), Collected<String>())
        @Sendable func occupyThread() -> WebResponse {
            arrived.fire()
            release.wait()
            return .text("done")
        }
        let noted = [WebMethod.get, .post].map { method in
            Route(method, "/noted") { request in
                handled.add(request.queryValue("by") ?? "")
                return .text("noted")
            }
        }
        let others = [Route(.get, "/busy") { _ in occupyThread() }, Route(.get, "/urgent", always: .urgent) { _ in .text("ok") }]
        try await withServer(noted + others) { server async throws in
            defer { release.signal() }
            let busy = try await server.connect()
            try await busy.send("GET /busy HTTP/1.1\r\n\r\n")
            await arrived.wait()
            for start in Array(repeating: "GET /noted?by=leaver", count: 30) + ["POST /noted?by=writer"] {
                let client = try await server.connect()
                try await client.send(start + " HTTP/1.1\r\nContent-Length: 0\r\n\r\n")
                try await client.close()
            }
            var patient = try await server.connect()
            try await patient.send("GET /noted?by=patient HTTP/1.1\r\n\r\n")
            try await patient.finishSending()
            // Each response to another client gives the loop turns in which it notices who has left.
            for _ in 0..<50 { _ = try await server.get("/urgent") }
            release.signal()
            #expect(try await patient.response().text == "noted\n")
            _ = try await server.get("/noted?by=last")
            #expect(handled.all.sorted() == ["last", "patient", "writer"])
            try await busy.close()
        }
    }

    @Test func `a client that goes on sending a large body still gets its 413`() async throws {
        var limits = WebLimits()
        limits.lingerTimeout = .seconds(240)
        try await withServer([], limits: limits) { server async throws in
            var client = try await server.connect(readsItself: false)
            try await client.send(ExampleRequests.put + "Content-Length: 8000000\r\n\r\n" + String(repeating: "a", count: 8_000_000))
            try await client.readAll()
            #expect(try await client.response().status == 413)
        }
    }

    @Test func `a client that does not close after its last response is cut off`() async throws {
        var limits = WebLimits()
        limits.lingerTimeout = .milliseconds(50)
        try await withServer([], limits: limits) { server async throws in
            let client = try await server.connect(readsItself: false)
            try await client.send("GET / HTTP/1.0\r\n\r\n")
            await server.hasCutOff("the client did not close")
            try await client.close()
        }
    }

    @Test(arguments: [(204, "No Content"), (304, "Not Modified")])
    func `a status without content has neither length nor body`(status: Int, phrase: String) async throws {
        try await withServer([Route(.get, "/small") { _ in .text("dropped", status: status) }]) { server async throws in
            var client = try await server.connect()
            try await client.send(Self.small + "GET /other HTTP/1.1\r\n\r\n")
            let response = try await client.response()
            #expect(response.head.hasPrefix("HTTP/1.1 \(status) \(phrase)\r\n") && response.header("content-length") == nil)
            #expect(try await client.response().head.hasPrefix("HTTP/1.1 404 Not Found\r\n"))
        }
    }

    @Test func `a handler's headers do not change where its response ends`() async throws {
        let route = Route(.get, "/") { _ in
            WebResponse(headers: [("content-length", "1"), ("Transfer-Encoding", "chunked")], body: [65, 66])
        }
        try await withServer([route]) { server async throws in
            let response = try await server.get("/")
            #expect(response.text == "AB" && response.header("transfer-encoding") == nil)
        }
    }

    @Test(.enabled(if: hasIPv6, "needs IPv6")) func `an address without a host serves IPv6 too`() async throws {
        try await withServer([Route(.get, "/small") { .text($0.remote) }], listening: [.any()]) { server async throws in
            var client = try await RawClient(port: server.port, from: "::1", to: "::1")
            try await client.send(Self.small)
            #expect(try await client.response().text.hasPrefix("::1:"))
        }
    }
}
