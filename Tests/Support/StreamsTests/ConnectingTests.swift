import EventLoops
import Glibc
import SystemIO
import Testing

@testable import Streams

struct ConnectingTests {
    private let loop: IOLoop

    init() throws { loop = try IOLoop() }

    @Test func addressesKeepTheirTextThroughTheKernelsForm() throws {
        for (ip, text) in [("127.0.0.9", "127.0.0.9:443"), ("fd00::1", "[fd00::1]:443")] {
            let again = unsafe try #require(SocketAddress(ip: ip, port: 443)).withRaw { raw, _ in unsafe SocketAddress(raw: raw) }
            #expect(again?.description == text)
        }
        for ip in ["", "localhost", "1.2.3", "[::1]", "127.0.0.1\0x"] { #expect(SocketAddress(ip: ip, port: 1) == nil) }
        #expect(SocketAddress(socketPath: String(repeating: "a", count: 108)) == nil)
    }

    @Test func aListenerTakesAFewOfACrowdInEachTurn() throws {
        var accepted: [Socket] = []
        let listener = try Listener(at: loopback(), backlog: 64, on: loop) { accepted.append($0) }
        defer { listener.close() }
        let crowd = try (0..<20).map { _ in try IOLoop().dial([listener.address]).get() }
        loop.turn()
        #expect(accepted.count < 10)
        try loop.turn { accepted.count == 20 }
        #expect(Set(accepted.map(\.remoteAddress)) == Set(crowd.map(\.localAddress)))
        #expect(throws: SystemError(EADDRINUSE)) { try Listener.check(listener.address) }
    }

    @Test func aNameCanBeListenedOn() async throws {
        #expect(["127.0.0.1:80", "[::1]:80"].contains(try await SystemNames.listenAddress(host: "localhost", port: 80).description))
    }

    @Test func aDialGoesOnPastAddressesThatRefuseOrStaySilent() throws {
        let listener = try Listener(at: loopback(), backlog: 8, on: loop) { _ in }
        defer { listener.close() }
        try withSilentAddress { silent in
            let refusing = try loopback("127.0.0.77", port: listener.address.port)
            #expect(try loop.dial([refusing, silent, listener.address]).get().remoteAddress == listener.address)
        }
    }

    @Test func onlyRefusalsByAllAddressesMeanThatNobodyListens() throws {
        try withSilentAddress { silent in
            let refusing = try loopback("127.0.0.77", port: silent.port)
            let refused = #expect(throws: Dialler.Failure.self) { try loop.dial([refusing, refusing]).get() }
            #expect(refused?.isRefused == true)
            let late = #expect(throws: Dialler.Failure.self) { try loop.dial([refusing, silent], timeout: .milliseconds(50)).get() }
            #expect(late?.isRefused == false && late?.cause.code == ETIMEDOUT)
        }
        #expect(Dialler.Failure([ENETUNREACH, ECONNREFUSED].map(SystemError.init)).isRefused)
        #expect(!Dialler.Failure([EHOSTUNREACH, ECONNREFUSED].map(SystemError.init)).isRefused)
        #expect(!Dialler.Failure([SystemError(ENETUNREACH)]).isRefused)
    }

    @Test func aDialThatReachesItsOwnSocketIsRefused() throws {
        let holder = try Socket(family: AF_INET)
        bind(holder, to: try loopback())
        let address = try #require(holder.localAddress)
        var result: Result<Socket, Dialler.Failure>?
        Dialler(to: [address], timeout: .seconds(60), on: loop, prepare: { bind($0, to: address) }, completion: { result = $0 })
        try withExtendedLifetime(holder) { try loop.turn { result != nil } }
        #expect(throws: Dialler.Failure([SystemError(ECONNREFUSED)])) { try result?.get() }
    }

    @Test(arguments: [0, 1]) func aCancelledDialNeverCompletes(afterTurns: Int) throws {
        let listener = try Listener(at: loopback(), backlog: 8, on: loop) { _ in }
        defer { listener.close() }
        var completions = 0
        let dialler = Dialler(to: [listener.address], timeout: .seconds(60), on: loop) { _ in completions += 1 }
        loop.turn(times: afterTurns)
        dialler.cancel()
        loop.turn(times: 5)
        #expect(completions == 0)
    }

    @Test func familiesAlternateBeginningWithIPv6() throws {
        let addresses = try ["127.0.0.1", "127.0.0.2", "127.0.0.3", "::1", "::2"].map { try loopback($0) }
        #expect(Dialler.ordered(addresses).map(\.ip) == ["::1", "127.0.0.1", "::2", "127.0.0.2", "127.0.0.3"])
    }

    private func bind(_ socket: Socket, to address: SocketAddress) {
        socket.set(SO_REUSEADDR, of: SOL_SOCKET, to: 1)
        let status = unsafe address.withRaw { unsafe Glibc.bind(socket.descriptor, $0, $1) }
        #expect(status == 0)
    }

    /// The kernel drops what comes to a listener whose queue is full.
    private func withSilentAddress(_ body: (SocketAddress) throws -> Void) throws {
        let listener = try Listener(at: loopback(), backlog: 0, on: IOLoop()) { _ in }
        defer { listener.close() }
        try withExtendedLifetime(loop.dial([listener.address]).get()) { try body(listener.address) }
    }
}
