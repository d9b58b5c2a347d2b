import MetricsServer
import TestSupport
import Testing

/// Clients that mean harm, or do not care. Each deadline is far from the others, and a test waits until the server names the one that it
/// enforced: a busy machine makes these tests slower, not wrong.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct HostileClientTests {
    @Test(arguments: [
        "\u{0}\u{1}\u{2}\r\n\r\n", "GET\r\n\r\n", "GET / HTTP/9.9\r\n\r\n", "get / http/1.1\r\n\r\n", "\r\n\r\n\r\nx\r\n",
        "GET /metrics HTTP/1.1\r\nBad Header: x\r\n\r\n", "GET /metrics HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
        "GET /metrics HTTP/1.1\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
        "GET /metrics HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
        "\u{16}\u{3}\u{1}\u{2}\u{0}\u{1}\u{0}\u{1}\u{fc}\u{3}\u{3}\r\n",
    ])
    func `what is no request gets 400 or is cut off, and others are still served`(garbage: String) async throws {
        try await withServer([textRoute("/metrics")]) { server async throws in
            var client = try await server.connect()
            try await client.send(garbage)
            let answer = String(decoding: await client.everything(), as: UTF8.self)
            #expect(answer.isEmpty || answer.hasPrefix("HTTP/1.1 400") || answer.hasPrefix("HTTP/1.1 404"), "\(answer)")
            #expect(try await server.get("/metrics").status == 200)
        }
    }

    @Test func `random bytes never stop the server`() async throws {
        try await withServer([textRoute("/metrics")]) { server async throws in
            var state: UInt64 = 0x9E37_79B9_7F4A_7C15
            for _ in 0..<40 {
                var bytes: [UInt8] = Array("GET /metrics HTTP/1.1\r\nA: ".utf8.prefix(Int(state % 28)))
                for _ in 0..<200 {
                    state ^= state << 13
                    state ^= state >> 7
                    state ^= state << 17
                    bytes.append(UInt8(truncatingIfNeeded: state))
                }
                let client = try await server.connect()
                try await client.send(bytes)
                try await client.close()
            }
            #expect(try await server.get("/metrics").status == 200)
        }
    }

    @Test func `headers beyond the limit get 400`() async throws {
        var limits = WebLimits()
        limits.requestHeaderBytes = 2000
        try await withServer([textRoute("/metrics")], limits: limits) { server async throws in
            let long = String(repeating: "a", count: 2100)
            #expect(try await server.exchange("GET /metrics HTTP/1.1\r\nX: \(long)\r\n\r\n").status == 400)
            let many = (0..<101).map { "X\($0): 1\r\n" }.joined()
            #expect(try await server.exchange("GET /metrics HTTP/1.1\r\n\(many)\r\n").status == 400)
            #expect(try await server.get("/metrics").status == 200)
        }
    }

    @Test(arguments: ["", "GET /metrics HTTP/1.1\r\nX: ", "POST /p HTTP/1.1\r\nContent-Length: 99\r\n\r\n"])
    func `a client that drips or is mute is cut off`(start: String) async throws {
        var limits = WebLimits()
        limits.requestTimeout = .milliseconds(300)
        try await withServer([textRoute("/metrics"), Route(.post, "/p") { _ in .text("") }], limits: limits) { server async throws in
            var client = try await server.connect()
            let line = client.line
            let drip = Task {
                try line.send(Array(start.utf8))
                while !start.isEmpty {
                    try line.send([0x61])
                    try await Task.sleep(for: .milliseconds(20))
                }
            }
            await server.hasCutOff("the request did not arrive in time")
            #expect(await client.everything().isEmpty)
            drip.cancel()
        }
    }

    @Test func `a client that drips its second request is cut off, long before it would be as idle`() async throws {
        var limits = WebLimits()
        limits.requestTimeout = .seconds(3)
        try await withServer([textRoute("/metrics")], limits: limits) { server async throws in
            var client = try await server.connect()
            try await client.send("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
            #expect(try await client.response().status == 200)
            try await client.send("GET /met")
            await server.hasCutOff("the request did not arrive in time")
            #expect(await client.everything().isEmpty)
        }
    }

    @Test func `a connection without requests ends with the idle limit`() async throws {
        var limits = WebLimits()
        limits.idleTimeout = .milliseconds(300)
        try await withServer([textRoute("/metrics")], limits: limits) { server async throws in
            var client = try await server.connect()
            try await client.send("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
            #expect(try await client.response().status == 200)
            await server.hasCutOff("no request for too long")
            #expect(await client.everything().isEmpty)
        }
    }

    private static let large = [UInt8](repeating: 0x61, count: 24_000_000)
    private static let largeRoute = Route(.get, "/large") { _ in WebResponse(contentType: "text/plain", body: large) }

    @Test func `a client that does not read is cut off`() async throws {
        var limits = WebLimits()
        limits.writeStallTimeout = .milliseconds(300)
        try await withServer([Self.largeRoute], limits: limits) { server async throws in
            var client = try await server.connect(readsItself: false)
            try await client.send("GET /large HTTP/1.1\r\nHost: x\r\n\r\n")
            await server.hasCutOff("the response is not read")
            try await client.readAll()
            #expect(await client.everything().count < Self.large.count)
        }
    }

    @Test func `clients that send many requests and read no answer leave the places to others`() async throws {
        var limits = WebLimits()
        limits.requests = 4
        try await withServer([Self.largeRoute, textRoute("/metrics")], limits: limits) { server async throws in
            var greedy: [RawClient] = []
            for count in 1...8 {
                let client = try await server.connect(readsItself: false)
                try await client.send(String(repeating: "GET /large HTTP/1.1\r\nHost: x\r\n\r\n", count: 10))
                await server.reports.added.wait(for: count)
                greedy.append(client)
            }
            #expect(server.reports.all.allSatisfy { $0.status == 200 })
            #expect(try await server.get("/metrics").status == 200)
            #expect(server.reports.all.count == 9, "the next request waits until an answer is read")
            for client in greedy { try await client.close() }
        }
    }

    @Test func `answers that are not read take a bounded memory, and readers get theirs`() async throws {
        var limits = WebLimits()
        limits.unreadBytes = 50_000_000
        // Only the memory limit may cut a client off.
        (limits.writeStallTimeout, limits.responseTimeout) = (.seconds(3_600), .seconds(3_600))
        try await withServer([Self.largeRoute], limits: limits) { server async throws in
            var slow: [RawClient] = []
            for _ in 0..<3 {
                let client = try await server.connect(readsItself: false)
                try await client.send("GET /large HTTP/1.1\r\nHost: x\r\n\r\n")
                await server.reports.added.wait(for: slow.count + 1)
                slow.append(client)
            }
            await server.hasCutOff("too many responses are not read")
            #expect(try await server.get("/large").body.count == Self.large.count)
            try await slow[0].readAll()
            #expect(await slow[0].everything().count < Self.large.count, "the first to stop reading is the first to go")
            for client in slow { try await client.close() }
        }
    }

    @Test func `a client that reads slowly but steadily gets everything`() async throws {
        var limits = WebLimits()
        limits.writeStallTimeout = .seconds(8)
        try await withServer([Self.largeRoute], limits: limits) { server async throws in
            var client = try await server.connect(readsItself: false)
            try await client.send("GET /large HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
            // 64 KiB a read at most, so that there are some hundred of them.
            client.line.readSteadily(everyMilliseconds: 25)
            let began = ContinuousClock.now
            let response = try await client.response()
            #expect(response.body.count == Self.large.count)
            #expect(began.duration(to: .now) > .seconds(8), "slower than one stall")
        }
    }

    @Test func `a response may not take for ever, however steadily it is read`() async throws {
        var limits = WebLimits()
        limits.responseTimeout = .milliseconds(400)
        try await withServer([Self.largeRoute], limits: limits) { server async throws in
            let client = try await server.connect(readsItself: false)
            try await client.send("GET /large HTTP/1.1\r\nHost: x\r\n\r\n")
            let line = client.line
            let reading = Task {
                while line.isOpen {
                    line.readOnce()
                    try await Task.sleep(for: .milliseconds(50))
                }
            }
            await server.hasCutOff("the response is read too slowly")
            reading.cancel()
            try await client.close()
        }
    }

    @Test func `more slow clients than there are places cost a scraper nothing`() async throws {
        var limits = WebLimits()
        limits.connections = 80
        try await withServer([textRoute("/metrics"), textRoute("/-/healthy", admission: .uncounted)], limits: limits) {
            server async throws in
            try await withThrowingTaskGroup(of: Void.self) { group async throws in
                for _ in 0..<120 {
                    group.addTask {
                        // Each comes back as soon as it is cut off.
                        while !Task.isCancelled {
                            do {
                                let line = try await server.connect().line
                                try line.send(Array("GET /metrics HTTP/1.1\r\nX: ".utf8))
                                while line.isOpen, !Task.isCancelled {
                                    try line.send([0x61])
                                    try await Task.sleep(for: .milliseconds(200))
                                }
                                line.close()
                            } catch {
                                // Cut off, or the test is over.
                            }
                        }
                    }
                }
                await server.hasCutOff("gave way to another connection")
                for _ in 0..<50 {
                    #expect(try await server.get("/metrics").status == 200)
                    #expect(try await server.get("/-/healthy").status == 200)
                }
                group.cancelAll()
            }
        }
    }
}
