import ClusterHarness
import Foundation
import TestSupport
import Testing

@testable import TLS

/// `openssl s_client` does what our own client never would.
@Suite(.serialized, .needs("/usr/bin/openssl")) struct ForeignClientTests {
    private let own: Identity

    init() throws { own = try Identity("own", key: "rsa:1024") }

    @Test(arguments: [("-tls1_2", 86_400, true), ("-tls1_3", 86_400, true), ("-tls1_2 -no_ticket", 86_400, false), ("-tls1_3", 0, false)])
    func onlyATicketOfTheCurrentKeyResumesAndItKeepsTheCertificate(flags: String, keySeconds: Int64, resumes: Bool) throws {
        var settings: TLSSettings = own.settings(.server)
        settings.ticketKeySeconds = keySeconds
        let context: TLSContext = try TLSContext(settings)
        try withTemporaryFolder { folder in
            try #require(serve("\(flags) -sess_out session", context, in: folder).received == [10])
            let hasSession: Bool = FileManager.default.fileExists(atPath: folder.appending(path: "session").path)
            let second: Pair.Side = try serve(flags + (hasSession ? " -sess_in session" : ""), context, in: folder)
            #expect(try second.session.peerCertificate == own.der)
            #expect(try String(contentsOf: folder.appending(path: "log"), encoding: .isoLatin1).contains("\nReused,") == resumes)
        }
    }

    @Test(arguments: [("aNULL", false), ("eNULL", false), ("kDHE:ARIA:CAMELLIA:AESCCM", false), ("AES128-SHA", true)])
    func onlyTheListedCiphersAreAccepted(ciphers: String, isAccepted: Bool) throws {
        let context: TLSContext = try TLSContext(own.settings(.server))
        let side: Pair.Side = try withTemporaryFolder { try serve("-tls1_2 -cipher \(ciphers):@SECLEVEL=0", context, in: $0) }
        #expect(side.session.isEstablished == isAccepted && (side.cause == nil) == isAccepted)
    }

    @Test func aRenegotiationEndsTheSession() throws {
        let context: TLSContext = try TLSContext(own.settings(.server))
        #expect(try withTemporaryFolder { try serve("-tls1_2", context, in: $0, typing: "R\n") }.cause == .renegotiation)
    }

    /// Serves one connection, and ends it after the first data.
    private func serve(_ flags: String, _ context: TLSContext, in folder: URL, typing line: String = "\n") throws -> Pair.Side {
        let (listener, port): (Int32, UInt16) = try listenOnLoopback()
        defer { close(listener) }
        try Data((own.certificate + own.key).utf8).write(to: folder.appending(path: "own"))
        let input: Pipe = Pipe()
        try input.fileHandleForWriting.write(contentsOf: Data(line.utf8))
        let client: Process = try openssl(
            "s_client -connect 127.0.0.1:\(port) -cert own -cipher ALL:@SECLEVEL=0 \(flags)", in: folder, input: input)
        defer { client.waitUntilExit() }
        let connection: Int32 = uninterrupted { accept(listener, nil, nil) }
        try #require(connection >= 0)
        defer {
            shutdown(connection, Int32(SHUT_RDWR))
            close(connection)
        }
        let side: Pair.Side = try Pair.Side(context)
        var bytes: [UInt8] = [UInt8](repeating: 0, count: 4_096)
        while side.cause == nil, side.received.isEmpty {
            let count: Int = uninterrupted { unsafe recv(connection, &bytes, 4_096, 0) }
            try #require(count > 0)
            side.take(Array(bytes[..<count]))
            if !side.received.isEmpty { side.session.shutDown() }
            let output: [UInt8] = side.session.takeOutput()
            unsafe send(connection, output, output.count, Int32(MSG_NOSIGNAL))
        }
        return side
    }

    private func listenOnLoopback() throws -> (descriptor: Int32, port: UInt16) {
        let listener: Int32 = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var limit: timeval = timeval(tv_sec: Int(Duration.hangLimit.components.seconds), tv_usec: 0)
        unsafe setsockopt(listener, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
        var address: sockaddr = sockaddr(sa_family: sa_family_t(AF_INET), sa_data: (0, 0, 127, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0))
        var size: socklen_t = socklen_t(MemoryLayout<sockaddr>.size)
        let isListening: Bool =
            unsafe bind(listener, &address, size) == 0 && listen(listener, 1) == 0 && getsockname(listener, &address, &size) == 0
        try #require(isListening)
        return (listener, unsafe unsafeBitCast(address, to: sockaddr_in.self).sin_port.bigEndian)
    }

    private func uninterrupted<Value: BinaryInteger>(_ call: () -> Value) -> Value {
        var result: Value = call()
        while result < 0, errno == EINTR { result = call() }
        return result
    }
}
