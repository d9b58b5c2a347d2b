import Certificates
import EventLoops
import Glibc
import Streams
import TLS
import Testing

/// Both ends of a real connection, on a loop that the test turns.
final class StreamPair {
    let loop: IOLoop
    let client: End
    let server: End

    final class End {
        let stream: ByteStream
        var data: [UInt8] = []
        var wireBytes = 0
        /// Without `sent`, empty reads and repetitions of `received`.
        var events: [String] = []
        var failure: ByteStream.Failure?
        var unsentWhenTold: Int?

        init(_ stream: ByteStream) {
            self.stream = stream
            stream.onEvent = { [unowned self] event in
                switch event {
                case .received(let bytes, let count):
                    data += bytes
                    wireBytes += count
                    if !bytes.isEmpty, events.last != "received" { events.append("received") }
                case .sent: unsentWhenTold = stream.unsentBytes
                case .failed(let cause): failure = cause
                case .secured, .plaintextRefused, .hungUp, .inputEnded: events.append("\(event)")
                }
            }
        }

        deinit { stream.close() }

        var isOver: Bool { failure != nil || events.contains("inputEnded") }
    }

    init(client: ByteStream.Security, server: ByteStream.Security, at address: SocketAddress? = nil, readBytes: Int = 65_536) throws {
        let loop = try IOLoop()
        var accepted: Socket?
        let listener = try Listener(at: address ?? loopback(), backlog: 8, on: loop) { accepted = $0 }
        defer { listener.close() }
        let dialled = try loop.dial([listener.address]).get()
        try loop.turn { accepted != nil }
        self.loop = loop
        self.client = End(ByteStream(dialled, on: loop, security: client, readBytes: readBytes))
        self.server = End(ByteStream(try #require(accepted), on: loop, security: server, readBytes: readBytes))
    }

    /// After the handshake, and with nothing recorded.
    convenience init(tls: Bool, readBytes: Int = 65_536) throws {
        let (client, server) = tls ? try securities() : (.plaintext, .plaintext)
        try self.init(client: client, server: server, readBytes: readBytes)
        let ends = [self.client, self.server]
        for end in ends { end.stream.send([0]) }
        try loop.turn { ends.allSatisfy { $0.data == [0] } }
        for end in ends { (end.data, end.events, end.wireBytes, end.unsentWhenTold) = ([], [], 0, nil) }
    }

    deinit { loop.removeAll() }
}

/// Mutual TLS under a new CA.
func securities() throws -> (client: ByteStream.Security, server: ByteStream.Security) {
    let now = Int64(time(nil))
    let ca = try CertificateAuthority(cluster: "lab", days: 2, now: now)
    let member = try ca.issueMember("a", hosts: [], days: 1, now: now)
    let contexts = try [TLSSettings(role: .client), TLSSettings(role: .server)].map { settings in
        var settings = settings
        settings.chain = Array(member.certificate.utf8)
        settings.key = Array(member.key.utf8)
        settings.certificateAuthorities = Array(ca.issued.certificate.utf8)
        settings.peerCertificates = .verified
        return try TLSContext(settings)
    }
    return (.dialling(contexts[0]), .accepting(contexts[1], plaintextReply: Array("use TLS".utf8)))
}

func loopback(_ ip: String = "127.0.0.1", port: Int = 0) throws -> SocketAddress { try #require(SocketAddress(ip: ip, port: port)) }

extension IOLoop {
    func turn(sourceLocation: SourceLocation = #_sourceLocation, until isDone: () -> Bool) throws {
        var hangs = false
        let limit = schedule(after: .seconds(90)) { hangs = true }
        defer { cancel(limit) }
        while !isDone(), !hangs { turn() }
        try #require(!hangs, sourceLocation: sourceLocation)
    }

    /// Without waiting for anything.
    func turn(times: Int) {
        for _ in 0..<times {
            later {}
            turn()
        }
    }

    func dial(_ addresses: [SocketAddress], timeout: Duration = .seconds(60)) throws -> Result<Socket, Dialler.Failure> {
        var result: Result<Socket, Dialler.Failure>?
        Dialler(to: addresses, timeout: timeout, on: self) { result = $0 }
        try turn { result != nil }
        return try #require(result)
    }
}
