import EventLoops
import Streams
import Testing

@testable import ClusterTransport

/// What a dial learns of a peer's name.
struct NameBookTests {
    private let names = TestNames()
    private let executor: LoopExecutor
    private let book: NameBook

    init() throws {
        executor = try TestNode.sharedExecutor()
        book = NameBook(executor: executor, lookUp: names.addresses)
    }

    private func find(_ host: String, within timeout: Duration = .seconds(120)) async throws -> NameBook.Response {
        try #require(await find(host, within: timeout, before: timeout + .seconds(1)))
    }

    /// As `find`, but nil when a timer of the same event loop comes first. Timers keep their order, however busy the machine is.
    private func find(_ host: String, within timeout: Duration = .seconds(120), before limit: Duration) async -> NameBook.Response? {
        await withCheckedContinuation { continuation in
            executor.execute {
                var waiting = Optional(continuation)
                book.find(host, within: timeout) { waiting.take()?.resume(returning: $0) }
                executor.loop.schedule(after: limit) { waiting.take()?.resume(returning: nil) }
            }
        }
    }

    /// As `find`, once the lookup has ended. A dial does not wait for that where addresses are known.
    private func findWithoutTimeout(_ host: String) async throws -> NameBook.Response {
        let began = ContinuousClock.now
        var found = try await find(host)
        while found.failure == .noResponse, ContinuousClock.now - began < .seconds(120) {
            try await Task.sleep(for: .milliseconds(10))
            found = try await find(host)
        }
        return found
    }

    private func answer(_ addresses: [String], _ failure: HostLookupFailure? = nil) throws -> NameBook.Response {
        NameBook.Response(addresses: try addresses.map { try #require(SocketAddress(ip: $0, port: 0)) }, failure: failure)
    }

    @Test func `a name keeps its last addresses while it is not found, and loses them to new ones`() async throws {
        #expect(try await findWithoutTimeout("b.test") == answer([], .notFound))
        names.set("b.test", ["127.0.0.2", "::1"])
        #expect(try await findWithoutTimeout("b.test") == answer(["127.0.0.2", "::1"]))
        names.set("b.test", [])
        for _ in 0..<2 { #expect(try await findWithoutTimeout("b.test") == answer(["127.0.0.2", "::1"], .notFound)) }
        names.set("b.test", ["127.0.0.3"])
        #expect(try await findWithoutTimeout("b.test") == answer(["127.0.0.3"]))
        #expect(try await findWithoutTimeout("c.test") == answer([], .notFound))
    }

    @Test func `an address where a peer was reached serves as long as its name has led nowhere`() async throws {
        let (book, reached) = (book, try answer(["127.0.0.2"]).addresses[0])
        for name in ["b.test", "c.test"] {
            if name == "c.test" { names.set(name, ["127.0.0.3"]) }
            _ = try await findWithoutTimeout(name)
            await executor.run { book.reached(name, at: reached) }
        }
        names.set("c.test", [])
        #expect(try await findWithoutTimeout("b.test") == answer(["127.0.0.2"], .notFound))
        #expect(try await findWithoutTimeout("c.test") == answer(["127.0.0.3"], .notFound))
        names.set("b.test", ["127.0.0.4"])
        #expect(try await findWithoutTimeout("b.test") == answer(["127.0.0.4"]))
    }

    @Test func `a silent name server costs a dial its timeout, and hardly anything where addresses are known`() async throws {
        defer { names.release() }
        names.set("b.test", ["127.0.0.2"])
        _ = try await find("b.test")
        names.set("c.test", ["127.0.0.3"])
        for name in ["b.test", "c.test"] { names.hang(name) }
        #expect(try await find("b.test", before: .milliseconds(100)) == answer(["127.0.0.2"], .noResponse))
        #expect(try await find("c.test", within: .milliseconds(20), before: .milliseconds(30)) == answer([], .noResponse))
        names.release()
        #expect(try await find("c.test") == answer(["127.0.0.3"]))
    }

    @Test func `so many names hang at the same time, and no more`() async throws {
        defer { names.release() }
        for number in 1...NameBook.maximumLookups {
            names.hang("dead-\(number).test")
            #expect(try await find("dead-\(number).test", within: .microseconds(1)) == answer([], .noResponse))
        }
        names.set("b.test", ["127.0.0.2"])
        #expect(try await find("b.test") == answer([], .failed("64 others are in flight")))
        names.release()
        // There is room again once the others have ended.
        let began = ContinuousClock.now
        var found = try await find("b.test")
        while found.failure != nil, ContinuousClock.now - began < .seconds(120) {
            try await Task.sleep(for: .milliseconds(10))
            found = try await find("b.test")
        }
        #expect(try found == answer(["127.0.0.2"]))
    }

    /// The connection to a member breaks while the name servers are silent. It must be dialled again before the member counts as down.
    @Test func `a name with known addresses has a short time for new ones, and a name without has all the time of a dial`() async throws {
        defer { names.release() }
        names.set("b.test", ["127.0.0.2"])
        _ = try await findWithoutTimeout("b.test")
        names.hang("b.test")
        let asked = ContinuousClock.now
        #expect(try await find("b.test", before: .milliseconds(100)) == answer(["127.0.0.2"], .noResponse))
        #expect(asked.duration(to: .now) >= .milliseconds(40))
        names.hang("c.test")
        let began = ContinuousClock.now
        #expect(try await find("c.test", within: .milliseconds(400), before: .milliseconds(410)) == answer([], .noResponse))
        #expect(began.duration(to: .now) >= .milliseconds(390))
    }

    @Test func `all dials of a name have the answer of its one lookup`() async throws {
        defer { names.release() }
        names.set("b.test", ["127.0.0.2", "127.0.0.3"])
        names.hang("b.test")
        async let first = find("b.test", within: .seconds(60))
        async let second = find("b.test", within: .seconds(60))
        #expect(try await find("b.test", within: .milliseconds(20)) == answer([], .noResponse), "one that has no more time")
        names.release()
        let both = try await [first, second]
        #expect(try both == [answer(["127.0.0.2", "127.0.0.3"]), answer(["127.0.0.2", "127.0.0.3"])])
        #expect(names.lookups.count <= 2, "\(names.lookups)")
    }

    /// Strangers may name many hosts.
    @Test func `so many names are remembered, and a name that is looked up is not forgotten`() async throws {
        names.set("a.test", ["127.0.0.2"])
        names.set("b.test", ["127.0.0.3"])
        _ = try await findWithoutTimeout("a.test")
        names.hang("b.test")
        async let late = find("b.test", within: .seconds(60))
        defer { names.release() }
        for _ in 0..<4_000 where !names.lookups.contains("b.test") { try await Task.sleep(for: .milliseconds(5)) }
        let (book, address) = (book, try answer(["127.0.0.4"]).addresses[0])
        await executor.run {
            for number in 0..<NameBook.maximumNames { book.reached("stranger-\(number).test", at: address) }
        }
        names.set("a.test", [])
        #expect(try await findWithoutTimeout("a.test") == answer([], .notFound))
        names.release()
        #expect(try await late == answer(["127.0.0.3"]))
    }
}
