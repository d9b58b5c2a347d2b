import EventLoops
import Streams
import WebSecurity

/// One connection, confined to its loop. It takes one request at a time, and reads nothing until the kernel has taken the response.
final class WebConnection {
    let number: Number
    /// The client's host, to find out who has most connections; empty on a socket in the file system.
    let host: String
    /// The client's address, for logs.
    let remote: String
    private(set) var state: ConnectionState
    private let stream: ByteStream
    private let reader: RequestReader
    /// The settings that it began with, whatever a reload has changed since.
    private let tls: ServerTLS?
    private let onEvent: (Event) -> Void
    private var presence: AsyncStream<Never>.Continuation?
    /// Whether the connection ends with the present response.
    private var closes: Bool = false
    private var hasHungUp: Bool = false
    private var hasInputEnded: Bool = false

    /// Never used twice by one server, so a late response cannot reach another client.
    typealias Number = UInt64

    enum Event {
        /// The owner responds with `send`.
        case request(Exchange)
        /// The bytes are no request, or too large a one. The owner responds with `send`, and the connection ends with that.
        case refused(status: Int)
        case closed
    }

    /// A request has some hundred bytes. A larger read would only let thousands of pipelined ones wait in memory.
    private static let readBytes: Int = 8_192
    /// A larger buffer would hide for long that a client does not read.
    private static let sendBufferBytes: Int = 262_144
    /// In the words of Go's servers, which people search for.
    private static let plaintextReply: [UInt8] = Array(
        "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n".utf8)

    init(_ socket: Socket, number: Number, on loop: IOLoop, tls: ServerTLS?, limits: WebLimits, onEvent: @escaping (Event) -> Void) {
        let host = socket.remoteAddress?.ip ?? ""
        (self.number, self.host, self.tls, self.onEvent) = (number, host, tls, onEvent)
        remote = socket.remoteAddress.map { "\(host):\($0.port)" } ?? "unix"
        state = ConnectionState(limits: ConnectionState.Limits(limits), now: MonotonicClock.now)
        reader = RequestReader(limits: limits)
        socket.setSendBuffer(bytes: Self.sendBufferBytes)
        let security: ByteStream.Security = tls.map { .accepting($0.context, plaintextReply: Self.plaintextReply) } ?? .plaintext
        stream = ByteStream(socket, on: loop, security: security, readBytes: Self.readBytes)
        stream.onEvent = handle
    }

    /// Bytes of the response that wait in this process.
    var unsentBytes: Int { stream.unsentBytes }

    /// Sends the response to the request in flight.
    func send(_ response: OutgoingResponse) {
        state.answerBegan(now: MonotonicClock.now)
        stream.send(response.head(isHTTP10: reader.isHTTP10, closes: closes))
        stream.send(response.body)
    }

    /// Why the connection is to be cut off by now.
    func overdue(now: ConnectionState.Instant) -> ConnectionState.Verdict? { state.check(unsent: unsentBytes, now: now) }

    /// The server stops: a connection without a request ends now, another one with its response.
    func stop() {
        switch state.phase {
        case .idle, .receiving: close()
        case .answering, .sending: closes = true
        case .closing: break
        }
    }

    /// Ends the connection at once, whatever is in flight.
    func close() {
        presence?.finish()
        stream.close()
        onEvent(.closed)
    }

    private func handle(_ event: ByteStream.Event) {
        switch event {
        // Every handshake ends here before any data, a resumed one too.
        case .secured: if tls?.admits(clientCertificate: stream.peerCertificate) != true { close() }
        case .received(let bytes, _): receive(bytes)
        case .sent: noteProgress()
        // It ends when the client has read the reply and closes, or with the request's deadline.
        case .plaintextRefused: break
        case .hungUp:
            hasHungUp = true
            presence?.finish()
        // A paused stream holds this back, so all whole requests before it have had their responses.
        case .inputEnded:
            hasInputEnded = true
            if case .receiving = state.phase, reader.hasBegun { refuse(status: 400) } else { close() }
        case .failed: close()
        }
    }

    private func receive(_ bytes: [UInt8]) {
        if case .closing = state.phase { return }
        state.bytesArrived(now: MonotonicClock.now)
        reader.add(bytes)
        readRequest()
    }

    private func readRequest() {
        switch reader.next() {
        case .incomplete:
            if reader.takeExpectation() { stream.send(Array("HTTP/1.1 100 Continue\r\n\r\n".utf8)) }
            if reader.hasBegun { state.bytesArrived(now: MonotonicClock.now) }
            stream.isPaused = false
        case .refused(let status): refuse(status: status)
        case .request(let request):
            awaitResponse(closes: !request.keepsAlive)
            let watch = AsyncStream<Never> { presence = $0 }
            if hasHungUp { presence?.finish() }
            onEvent(.request(Exchange(request: request, connection: number, remote: remote, host: host, presence: watch)))
        }
    }

    private func refuse(status: Int) {
        awaitResponse(closes: true)
        onEvent(.refused(status: status))
    }

    private func awaitResponse(closes: Bool) {
        self.closes = closes
        state.requestEnded()
        stream.isPaused = true
    }

    private func noteProgress() {
        // A handshake sends bytes too.
        guard case .sending = state.phase else { return }
        guard unsentBytes == 0 else { return state.answerMoved(now: MonotonicClock.now) }
        state.answerEnded(closes: closes, now: MonotonicClock.now)
        guard closes else { return readRequest() }
        guard !hasInputEnded else { return close() }
        // Closing only this side lets the client read its last response: the system throws that away when a connection is closed while
        // input is unread.
        stream.endOutput()
        stream.isPaused = false
    }
}
