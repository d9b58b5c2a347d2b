import EventLoops
import Foundation
import TLS
import TestSupport
import Testing

@testable import Streams

struct ByteStreamTests {
    /// More than the kernel holds. Its period is a prime, so a lost or doubled piece shows.
    private static let large = (0..<15).reduce(Array(UInt8(0)..<251)) { bytes, _ in bytes + bytes }

    @Test(arguments: [false, true]) func bothSidesSendMuchAtOnceAndThenEnd(tls: Bool) throws {
        let pair = try StreamPair(tls: tls)
        for end in [pair.client, pair.server] {
            for part in [[1], Self.large, [2], [3]] { end.stream.send(part) }
            end.stream.endOutput()
        }
        try pair.loop.turn { pair.client.isOver && pair.server.isOver }
        for end in [pair.client, pair.server] {
            let isWhole = Data(end.data) == Data([1] + Self.large + [2, 3])
            #expect(isWhole && end.failure == nil && end.unsentWhenTold == 0)
            #expect(end.stream.hasTLSEnded == tls)
        }
    }

    @Test func whatIsSentEarlyWaitsForTheHandshake() throws {
        let (client, server) = try securities()
        let pair = try StreamPair(client: client, server: server)
        pair.client.stream.send([1, 2])
        pair.client.stream.flush()
        try pair.loop.turn { !pair.server.data.isEmpty || pair.server.isOver }
        #expect(pair.server.events == ["secured", "received"] && pair.server.data == [1, 2])
        #expect(pair.server.stream.peerCertificate != nil)
    }

    @Test func aFailedHandshakeDeliversNothingAndTellsBothSidesWhy() throws {
        let pair = try StreamPair(client: securities().client, server: securities().server)
        pair.client.stream.send([1])
        try pair.loop.turn { pair.client.isOver && pair.server.isOver }
        let causes = [pair.client, pair.server].map { end -> TLSError.Cause? in
            if case .tls(let error) = end.failure { error.cause } else { nil }
        }
        #expect(causes[0] == .untrustedCertificate && causes[1] != nil)
        #expect(pair.server.data.isEmpty && !pair.server.events.contains("secured") && !pair.server.stream.isOpen)
    }

    @Test func aPlaintextClientOfATLSServerGetsOnlyTheReply() throws {
        let pair = try StreamPair(client: .plaintext, server: securities().server, readBytes: 2)
        pair.server.stream.send(Array("secret".utf8))
        pair.client.stream.send(Array("GET /".utf8))
        try pair.loop.turn { pair.client.isOver }
        pair.client.stream.close()
        try pair.loop.turn { pair.server.isOver }
        #expect(pair.client.data == Array("use TLS".utf8))
        #expect(pair.server.events == ["plaintextRefused", "hungUp", "inputEnded"])
    }

    @Test func bytesAreCountedBeforeTheirRecordIsWhole() throws {
        let pair = try StreamPair(tls: true, readBytes: 1_024)
        pair.client.stream.send(Array(repeating: 1, count: 8_000))
        try pair.loop.turn { pair.server.wireBytes > 0 }
        #expect(pair.server.data.isEmpty)
    }

    @Test(arguments: [false, true]) func aPausedStreamReadsNothingButSeesTheHangUpAndCanStillReply(tls: Bool) throws {
        let pair = try StreamPair(tls: tls)
        pair.server.stream.isPaused = true
        pair.client.stream.send([1])
        pair.client.stream.endOutput()
        try pair.loop.turn { !pair.server.events.isEmpty }
        pair.loop.turn(times: 5)
        #expect(pair.server.events == ["hungUp"])
        pair.server.stream.isPaused = false
        try pair.loop.turn { pair.server.isOver }
        pair.server.stream.send([2])
        pair.server.stream.endOutput()
        try pair.loop.turn { pair.client.isOver }
        #expect(pair.server.data == [1] && pair.client.data == [2])
    }

    @Test(arguments: [false, true]) func closingSendsTheLastBytesAndGivesNoEvent(tls: Bool) throws {
        let pair = try StreamPair(tls: tls)
        // No two of these can be joined, so they take more writes than one turn allows.
        let parts = [[1], Array(Self.large.prefix(65_536)), [2], Array(Self.large.prefix(65_536)), [3]]
        pair.server.stream.socket.setSendBuffer(bytes: 200_000)
        for part in parts { pair.server.stream.send(part) }
        pair.server.stream.close()
        try pair.loop.turn { pair.client.isOver }
        #expect(pair.client.data.count == parts.joined().count && pair.client.stream.hasTLSEnded == tls)
        #expect(pair.server.events.isEmpty && pair.server.unsentWhenTold == nil)
    }

    @Test(arguments: [false, true]) func aFailedWriteStillDeliversWhyThePeerLeft(tls: Bool) throws {
        let pair = try StreamPair(tls: tls, readBytes: 16)
        pair.server.stream.send(Array(0..<100))
        pair.server.stream.close()
        pair.client.stream.send(Self.large)
        pair.client.stream.flush()
        try pair.loop.turn { pair.client.failure != nil }
        #expect(pair.client.data == Array(0..<100) && !pair.client.stream.isOpen)
    }

    @Test func oneTurnMovesOnlyAPartOfALargeTransfer() throws {
        let pair = try StreamPair(tls: false, readBytes: 1_000)
        pair.client.stream.send(Self.large)
        try pair.loop.turn { !pair.server.data.isEmpty }
        #expect(pair.server.data.count <= 2_000)
    }

    @Test func bothEndsSendSmallWritesWithoutDelayAndNoChildInheritsThem() throws {
        let pair = try StreamPair(tls: false)
        for socket in [pair.client.stream.socket, pair.server.stream.socket] {
            #expect(try socket.value(of: TCP_NODELAY, of: Int32(IPPROTO_TCP)) == 1)
            #expect(fcntl(socket.descriptor, F_GETFD) == FD_CLOEXEC)
        }
    }

    @Test func theLimitOfUnacknowledgedBytesReachesTheKernelInMilliseconds() throws {
        let pair = try StreamPair(tls: false)
        pair.client.stream.socket.setUnacknowledgedLimit(.seconds(1.5))
        #expect(try pair.client.stream.socket.value(of: TCP_USER_TIMEOUT, of: Int32(IPPROTO_TCP)) == 1_500)
    }

    @Test func aUnixSocketCarriesAStream() throws {
        try withTemporaryFolder { folder in
            let address = try #require(SocketAddress(socketPath: folder.path + "/s"))
            let pair = try StreamPair(client: .plaintext, server: .plaintext, at: address)
            pair.client.stream.send([1])
            try pair.loop.turn { !pair.server.data.isEmpty }
            #expect(pair.server.stream.socket.remoteAddress == nil && FileManager.default.fileExists(atPath: folder.path + "/s"))
        }
    }
}
