import EventLoops
import NodeReplica
import Streams
import WireFormat

/// One TCP connection between this node and another, in either direction; confined to the event loop.
final class Connection {
    let id: ConnectionID
    let direction: LinkDirection
    /// The dialled address, or the remote one.
    let address: String
    /// Dropped by `finish`, so it may hold the connection.
    var onEvent: ((ConnectionEvent) -> Void)?
    /// The other side's hello. Set before the owner accepts it.
    var greeted: Hello?
    /// The other side's hello, once the owner has accepted it.
    private(set) var hello: Hello?
    /// The owner has ended it, and needs no event about its end.
    var isForgotten: Bool = false
    /// Set when this side is done with the connection: what still arrives is ignored.
    private(set) var isFinished: Bool = false
    /// False from the high watermark down to the low one. Frames then wait in their queue, where stale ones can still be dropped.
    private(set) var isWritable: Bool = true
    var lastReceived: SuspendingClock.Instant = .now
    /// How long sent bytes may stay unacknowledged, once that differs from the configured time.
    var unacknowledgedLimit: Duration?
    private let loop: IOLoop
    private let stream: ByteStream
    private let usesTLS: Bool
    private var decoder: FrameDecoder
    /// Read since the last whole frame. They are counted below TLS, because one record can take seconds on a slow link.
    private var unframedBytes: Int = 0
    private var helloTimer: IOLoop.Timer?
    private var paced: PacedFrame?
    private var pacingTimer: IOLoop.Timer?

    /// Only one read is sure to come before an expired timer, so it must take what has piled up while the process stood still.
    private static let readBytes: Int = 256 << 10
    private static let lowWatermark: Int = 64 << 10
    private static let highWatermark: Int = 256 << 10
    /// More than the end of a TLS session takes.
    private static let leastProgressBytes: Int = 1_024
    /// For a member without certificates, which could not read it if it were encrypted.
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

    /// Whether the owner waits for an event about its end.
    var isAnnounced: Bool { greeted != nil && !isForgotten }

    /// The host of its address.
    var remoteHost: String { HostPort(address)?.host ?? address }

    var socket: Socket { stream.socket }

    /// The certificate the other side showed, in DER; nil without TLS.
    var peerCertificate: [UInt8]? { stream.peerCertificate }

    /// Runs the clock for the hellos.
    func expectHello(within time: Duration, onTimeout: @escaping () -> Void) { helloTimer = loop.schedule(after: time, onTimeout) }

    /// The owner has accepted the other side's hello.
    func opened(frameLimit: Int) {
        loop.cancel(helloTimer)
        hello = greeted
        decoder.limit = frameLimit
    }

    func raiseLimit(to bytes: Int) { decoder.limit = max(decoder.limit, bytes) }

    /// Sends one frame outside of any queue; only hellos and rejections. Under TLS it waits for the end of the handshake.
    func writeNow(_ frame: Frame) { stream.send(FrameDecoder.framed(FrameCoding.encode(frame))) }

    /// Sends a frame that has its prefix. Small ones of one turn of the loop leave in one system call.
    func write(_ bytes: [UInt8]) {
        stream.send(bytes)
        guard stream.unsentBytes > Connection.highWatermark else { return }
        // Only a full socket holds frames back, so a link's last frame also leaves when it follows a large one.
        var before: Int
        repeat {
            before = stream.unsentBytes
            stream.flush()
        } while stream.unsentBytes < before
        isWritable = stream.unsentBytes < Connection.lowWatermark
    }

    /// Sends a frame that has its prefix as a `PacedFrame`. The connection is not writable meanwhile.
    func writePaced(_ bytes: [UInt8], roundTrip: Duration) {
        (paced, isWritable) = (PacedFrame(bytes, roundTrip: roundTrip, at: .now), false)
        writeSlice()
    }

    private func writeSlice() {
        guard !isFinished, let slice = paced?.nextSlice(unacknowledged: stream.unsentBytes + socket.unacknowledgedBytes, at: .now) else {
            return
        }
        if paced?.isDone == true { paced = nil } else { pacingTimer = loop.schedule(after: PacedFrame.interval, writeSlice) }
        if !slice.isEmpty { stream.send(slice) }
    }

    /// Closes the socket, after writing what it takes at once. No event follows.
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

    /// Delivers each frame before it cuts the next, because the response to a hello raises the limit.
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
