import Addresses
import EventLoops
import NodeReplica
import Streams
import WireFormat

/// One TCP connection between this node and another, in either direction; confined to the event loop.
final class Connection {
    let id: ConnectionID
    let direction: LinkDirection
    /// The dialled address of an outbound connection, or the remote address of an inbound one.
    let address: String
    /// The event handler. It may retain this connection, because `finish` clears it and so breaks the cycle.
    var onEvent: ((ConnectionEvent) -> Void)?
    /// The peer's hello. It is set on arrival, before the transport's owner accepts or refuses it.
    var greeted: Hello?
    /// The peer's hello, once the transport's owner has accepted it.
    private(set) var hello: Hello?
    /// Set when the transport's owner has closed the connection itself, and so needs no `closed` event.
    var isForgotten: Bool = false
    /// Set once `finish` has closed the connection. Anything that arrives afterwards is ignored.
    private(set) var isFinished: Bool = false
    /// Becomes false when the unsent bytes exceed `highWatermark`, and true again when they fall below `lowWatermark`. While it is false,
    /// frames wait in the `PeerLink`'s queue, where stale ones can still be dropped.
    private(set) var isWritable: Bool = true
    var lastReceived: SuspendingClock.Instant = .now
    /// The socket's current timeout for unacknowledged bytes, or nil while the configured one applies.
    var unacknowledgedLimit: Duration?
    private let loop: IOLoop
    private let stream: ByteStream
    private let usesTLS: Bool
    private var decoder: FrameDecoder
    /// The number of bytes read since the last complete frame. They are counted before decryption, so that progress shows even while a
    /// single TLS record takes seconds to arrive on a slow link.
    private var unframedBytes: Int = 0
    private var helloTimer: IOLoop.Timer?
    private var paced: PacedFrame?
    private var pacingTimer: IOLoop.Timer?

    /// The size of one read. When a paused process resumes, only one read is sure to happen before its expired timers fire. That read must
    /// fetch all frames that arrived during the pause, or a live peer could seem to have timed out.
    private static let readBytes: Int = 256 << 10
    private static let lowWatermark: Int = 64 << 10
    private static let highWatermark: Int = 256 << 10
    /// An incomplete frame causes a `progress` event only once this many bytes have arrived. The threshold keeps the short message that
    /// closes a TLS session from being mistaken for the start of a frame.
    private static let leastProgressBytes: Int = 1_024
    /// The rejection for a peer that connects without TLS. It is sent in plaintext, so that the peer can read it.
    private static let plaintextReply: [UInt8] = {
        let text = "the members of this cluster use TLS, and this node does not: see --cluster.tls-certificate"
        return FrameDecoder.framed(FrameCoding.encode(.rejection(Rejection(reason: .malformed, text: text))))
    }()

    init(id: ConnectionID, socket: Socket, direction: LinkDirection, address: String, helloLimit: Int, tls: TLSContexts?, loop: IOLoop) {
        self.id = id
        self.direction = direction
        self.address = address
        self.loop = loop
        usesTLS = tls != nil
        decoder = FrameDecoder(limit: helloLimit)
        let security: ByteStream.Security =
            switch (tls, direction) {
            case (nil, _): .plaintext
            case (let tls?, .inbound): .accepting(tls.server, plaintextReply: Connection.plaintextReply)
            case (let tls?, .outbound): .dialling(tls.client)
            }
        stream = ByteStream(socket, on: loop, security: security, readBytes: Connection.readBytes)
        stream.onEvent = handle
    }

    /// Whether the transport's owner knows of this connection, and so expects a `closed` event for it.
    var isAnnounced: Bool { greeted != nil && !isForgotten }

    /// The host part of `address`.
    var remoteHost: String { HostAndPort(address)?.host ?? address }

    var socket: Socket { stream.socket }

    /// The certificate the other side showed, in DER; nil without TLS.
    var peerCertificate: [UInt8]? { stream.peerCertificate }

    /// Starts the timeout for the exchange of hellos.
    func expectHello(within time: Duration, onTimeout: @escaping () -> Void) { helloTimer = loop.schedule(after: time, onTimeout) }

    /// Marks the connection as open, because the transport's owner has accepted the peer's hello.
    func opened(frameLimit: Int) {
        loop.cancel(helloTimer)
        hello = greeted
        decoder.limit = frameLimit
    }

    func raiseLimit(to bytes: Int) { decoder.limit = max(decoder.limit, bytes) }

    /// Sends a hello or a rejection, bypassing the link's queue. With TLS, the frame leaves once the handshake is complete.
    func writeNow(_ frame: Frame) { stream.send(FrameDecoder.framed(FrameCoding.encode(frame))) }

    /// Sends an encoded frame, including its length prefix. Small frames from one turn of the event loop leave in one system call.
    func write(_ bytes: [UInt8]) {
        stream.send(bytes)
        guard stream.unsentBytes > Connection.highWatermark else { return }
        // Flush now, so that the connection becomes unwritable only if the socket is really full. Otherwise a frame behind a large one
        // would stay in the link's queue, and be lost if the link is stopped next.
        var before: Int
        repeat {
            before = stream.unsentBytes
            stream.flush()
        } while stream.unsentBytes < before
        isWritable = stream.unsentBytes < Connection.lowWatermark
    }

    /// Sends an encoded frame in slices (see `PacedFrame`). The connection is not writable until the whole frame is sent.
    func writePaced(_ bytes: [UInt8], roundTrip: Duration) {
        paced = PacedFrame(bytes, roundTrip: roundTrip, at: .now)
        isWritable = false
        writeSlice()
    }

    private func writeSlice() {
        guard !isFinished, let slice = paced?.nextSlice(unacknowledged: stream.unsentBytes + socket.unacknowledgedBytes, at: .now) else {
            return
        }
        if paced?.isDone == true { paced = nil } else { pacingTimer = loop.schedule(after: PacedFrame.interval, writeSlice) }
        if !slice.isEmpty { stream.send(slice) }
    }

    /// Writes as much pending data as the socket accepts without blocking, and closes it. No further events follow.
    func finish() {
        isFinished = true
        loop.cancel(helloTimer)
        loop.cancel(pacingTimer)
        stream.close()
        onEvent = nil
    }

    private func handle(_ event: ByteStream.Event) {
        switch event {
        case .secured, .hungUp: return
        case .received(let bytes, let wireBytes): received(bytes, wireBytes: wireBytes)
        case .sent:
            guard !isWritable, paced == nil, stream.unsentBytes < Connection.lowWatermark else { return }
            isWritable = true
            onEvent?(.writable)
        case .plaintextRefused: onEvent?(.violation(Refusal(cause: .plaintext, text: "plaintext is spoken where this node demands TLS")))
        case .inputEnded: onEvent?(endOfInput)
        case .failed(.system(let error)): onEvent?(.ended(problem: connectionProblem(error)))
        // In TLS 1.3, a dialler learns only after its handshake that its certificate is refused.
        case .failed(.tls(let error)) where hello == nil: onEvent?(.violation(Refusal(cause: .certificate, text: tlsProblem(error))))
        case .failed(.tls(let error)): onEvent?(.ended(problem: tlsProblem(error)))
        }
    }

    /// Splits received bytes into frames. Each frame is delivered before the next is decoded, because accepting a hello raises the size
    /// limit.
    private func received(_ bytes: [UInt8], wireBytes: Int) {
        unframedBytes += wireBytes
        decoder.add(bytes)
        do {
            while !isFinished, let frame = try decoder.next() {
                unframedBytes = 0
                let isLong: Bool = direction == .inbound && ListCoder.isLong(frame)
                onEvent?(isLong ? .longRequest(frame) : ConnectionEvent(decoding: frame))
            }
            guard unframedBytes >= Connection.leastProgressBytes else { return }
            onEvent?(.progress(try decoder.nextLength().map { PartialFrame(received: unframedBytes, length: $0) }))
        } catch {
            onEvent?(.violation(Refusal(error)))
        }
    }

    private var endOfInput: ConnectionEvent {
        if stream.isHandshaking { return .ended(problem: "it aborted the TLS handshake, as a node without TLS does") }
        if usesTLS, !stream.hasTLSEnded { return .ended(problem: "connection lost") }
        do {
            try decoder.checkEnd()
            return .ended(problem: "closed by the peer")
        } catch {
            return .violation(Refusal(error))
        }
    }
}
