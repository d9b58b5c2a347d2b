import EventLoops
import Streams
import WebSecurity

/// One connection, confined to its loop. It takes one request at a time, and reads nothing until the kernel has taken the response.
final class WebConnection {
    let number: Number
    /// The client's host, to find out who has most connections; empty on a Unix socket.
    let host: String
    /// The client's address, for logs.
    let remote: String
    private(set) var state: ConnectionState
    private let stream: ByteStream
    private let reader: RequestReader
    /// The TLS settings with which the connection was opened. A reload does not change them.
    let tls: ServerTLS?
    private let onEvent: (Event) -> Void
    private var presence: Presence?
    /// How many bytes of the present response `checkClient` has sent in advance.
    private var earlyBytes: Int = 0
    /// Whether the connection ends with the present response.
    private var closes: Bool = false
    private var hasHungUp: Bool = false
    private var hasInputEnded: Bool = false

    /// A connection's ID. A server never reuses one, so a late response cannot reach another client.
    typealias Number = UInt64

    enum Event {
        /// A complete request has arrived. The owner responds with `send`.
        case request(Exchange)
        /// The request is malformed or too large. The owner responds with `send`, and the connection then closes.
        case refused(status: Int)
        case closed
    }

    /// The size of one read. A request has a few hundred bytes, so a larger read would only let thousands of pipelined requests wait in
    /// memory.
    private static let readBytes: Int = 8_192
    /// The size of the kernel's send buffer. With a larger one, it would take long to notice that a client does not read.
    private static let sendBufferBytes: Int = 262_144
    /// How every response begins.
    private static let responseStart: [UInt8] = Array("HTTP/1.".utf8)
    /// The response to plain HTTP on a TLS port. It uses the wording of Go's servers, which people search for.
    private static let plaintextReply: [UInt8] = Array(
        "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n".utf8)

    init(_ socket: Socket, number: Number, on loop: IOLoop, tls: ServerTLS?, limits: WebLimits, onEvent: @escaping (Event) -> Void) {
        let host = socket.remoteAddress?.ip ?? ""
        self.number = number
        self.host = host
        self.tls = tls
        self.onEvent = onEvent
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
        state.responseBegan(now: MonotonicClock.now)
        stream.send(Array(response.head(isHTTP10: reader.isHTTP10, closes: closes).dropFirst(earlyBytes)))
        earlyBytes = 0
        stream.send(response.body)
    }

    /// Returns which timeout the connection has exceeded, if any.
    func overdue(now: ConnectionState.Instant) -> ConnectionState.Verdict? { state.check(unsent: unsentBytes, now: now) }

    /// Closes the connection for a server shutdown: after the response if a request is in flight, and otherwise now.
    func stop() {
        switch state.phase {
        case .idle, .receiving: close()
        case .responding, .sending: closes = true
        case .closing: break
        }
    }

    /// Ends the connection at once, whatever is in flight.
    func close() {
        presence?.closed()
        stream.close()
        onEvent(.closed)
    }

    private func handle(_ event: ByteStream.Event) {
        switch event {
        // Every handshake, including a resumed one, passes this check before any data is delivered.
        case .secured: if tls?.admits(clientCertificate: stream.peerCertificate) != true { close() }
        case .received(let bytes, _): receive(bytes)
        case .sent: noteProgress()
        // The connection ends when the client has read the reply and closes, or when the request times out.
        case .plaintextRefused: break
        case .hungUp:
            hasHungUp = true
            checkClient()
        // The client has closed its side. All its complete requests have had their responses by now, because the stream is paused during a
        // request, and holds this event back.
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
            let watch: Presence = Presence()
            presence = watch
            if hasHungUp { checkClient() }
            onEvent(.request(Exchange(request: request, connection: number, remote: remote, host: host, presence: watch)))
        }
    }

    /// Finds out whether a client that has hung up still waits for its response, as `nc` does. Only sending something shows that: a client
    /// that has left resets the connection.
    private func checkClient() {
        presence?.hungUp()
        guard case .responding = state.phase, earlyBytes == 0 else { return }
        earlyBytes = Self.responseStart.count
        stream.send(Self.responseStart)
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
        // Ignore progress outside a response, because a TLS handshake sends bytes too.
        guard case .sending = state.phase else { return }
        guard unsentBytes == 0 else { return state.responseMoved(now: MonotonicClock.now) }
        state.responseEnded(closes: closes, now: MonotonicClock.now)
        guard closes else { return readRequest() }
        guard !hasInputEnded else { return close() }
        // Close only the sending side. A full close with unread input would reset the connection, and the client could lose the last
        // response.
        stream.endOutput()
        stream.isPaused = false
    }
}
