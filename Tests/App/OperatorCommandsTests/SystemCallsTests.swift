import CommandFixtures
import Foundation
import Glibc
import Testing

@testable import OperatorCommands

/// Sockets, pipes and signals as the commands use them.
@Suite struct SystemCallsTests {
    /// A port of which the system still remembers a connection: its server closed it first, and has ended since.
    private func usedPort() throws -> UInt16 {
        let listener = try #require(LoopbackSocket.bound())
        // A process that another test starts has a copy of the socket for a moment. Only `shutdown` ends the listening of all copies.
        defer {
            shutdown(listener, Int32(SHUT_RDWR))
            close(listener)
        }
        try #require(listen(listener, 1) == 0)
        let port = LoopbackSocket.port(of: listener)
        let client = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(client) }
        let endpoint = Loopback(port: port)
        try #require(unsafe endpoint.withAddress { unsafe connect(client, $0, $1) } == 0)
        try #require(SystemCalls.waitForInput(listener, atMost: 10))
        close(accept(listener, nil, nil))
        var end: UInt8 = 0
        try #require(unsafe read(client, &end, 1) == 0)
        return port
    }

    @Test func `a port is free as soon as nobody listens there`() throws {
        let port = try usedPort()
        #expect(SystemCalls.isFree(port), "the demo could not be started again for a minute")
        let again = try #require(LoopbackSocket.bound(port: port), "a server could not come back for a minute")
        defer { close(again) }
        #expect(listen(again, 1) == 0)
        #expect(!SystemCalls.isFree(port))
        let second = LoopbackSocket.bound(port: port)
        let problem = errno
        #expect(second == nil && problem == EADDRINUSE)
    }

    @Test func `a server that stopped listening listens again, also after connections`() throws {
        let free = try #require(LoopbackSocket.bound(to: "127.77.99.1"))
        let port = LoopbackSocket.port(of: free)
        close(free)
        let server = try #require(LoopbackSocket.bound(to: "127.77.99.1", port: port))
        defer { close(server) }
        let endpoint = Loopback(host: "127.77.99.1", port: port)
        for _ in 0..<3 {
            try #require(listen(server, 4) == 0)
            let client = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
            defer { close(client) }
            #expect(unsafe endpoint.withAddress { unsafe connect(client, $0, $1) } == 0)
            #expect(SystemCalls.waitForInput(server, atMost: 10))
            close(accept(server, nil, nil))
            #expect(accept(server, nil, nil) < 0, "it does not wait for a connection that has not come")
            #expect(shutdown(server, Int32(SHUT_RDWR)) == 0)
            let late = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
            defer { close(late) }
            #expect(unsafe endpoint.withAddress { unsafe connect(late, $0, $1) } != 0)
        }
    }

    @Test func `a text is written whole to a slow reader, and a full pipe or disk is told`() throws {
        var ends: [CInt] = [-1, -1]
        try #require(unsafe pipe(&ends) == 0)
        let reader = ends[0]
        let text = String(repeating: "0123456789", count: 50_000)
        let received = SharedText()
        Thread.detachNewThread {
            var all: [UInt8] = []
            var bytes = [UInt8](repeating: 0, count: 1 << 12)
            while all.count < text.utf8.count {
                let count = unsafe bytes.withUnsafeMutableBytes { unsafe read(reader, $0.baseAddress, $0.count) }
                guard count > 0 else { break }
                all += bytes.prefix(count)
            }
            received.text = String(decoding: all, as: UTF8.self)
        }
        #expect(SystemCalls.write(text, to: ends[1]))
        #expect(eventually { received.text == text })
        _ = fcntl(ends[1], F_SETFL, O_NONBLOCK)
        #expect(!SystemCalls.write(text, to: ends[1]))
        #expect(SystemCalls.waitForInput(reader, atMost: 0))
        close(ends[0])
        close(ends[1])
        let full = unsafe open("/dev/full", O_WRONLY | O_CLOEXEC)
        defer { close(full) }
        #expect(!SystemCalls.write("x", to: full))
    }

    @Test func `the program finds itself, and both clocks`() throws {
        #expect(try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe") == SystemCalls.ownExecutable())
        #expect(abs(Double(SystemCalls.wallMilliseconds()) / 1_000 - Date().timeIntervalSince1970) < 60)
        let began = (SystemCalls.monotonicSeconds(), ContinuousClock.now)
        #expect(!SystemCalls.waitForInput(-1, atMost: 0.2))
        let passed = SystemCalls.monotonicSeconds() - began.0
        #expect(passed >= 0.19 && passed <= (ContinuousClock.now - began.1) / .seconds(1) + 0.1)
    }
}
