public import EventLoops
import Glibc
public import SystemIO
public import TLS

/// A connected socket with optional TLS; confined to its loop, which keeps it until it is closed.
///
///     let stream = ByteStream(socket, on: loop, security: .plaintext, readBytes: 8_192)
///     stream.onEvent = { event in … }
///     stream.send(bytes)
///     stream.close()
///
/// The stream never calls `onEvent` from inside a call by its owner. It does a bounded amount of work in each loop iteration, so no peer
/// can starve another. The owner must enforce any deadline, and limit how much is queued for sending.
public final class ByteStream {
    public let socket: Socket
    /// The event handler. It is released when the stream closes, so it may capture the stream's owner.
    public var onEvent: ((Event) -> Void)?
    /// While the stream is paused, it reads nothing, and input waits in the kernel.
    public var isPaused: Bool = false { didSet { scheduleWork() } }

    private let loop: IOLoop
    private let readBytes: Int
    private var layer: Layer = .plaintext
    private var queue: SendQueue = SendQueue()
    /// The next bytes to write to the socket. With TLS, they are already encrypted.
    private var outgoing: ArraySlice<UInt8> = []
    private var output: Output = .open
    /// What the socket is ready for. The watch is edge-triggered, so the stream has to remember the reported events.
    private var ready: IOLoop.Events = .write
    /// A failure that `work` reports once it has finished reading and writing.
    private var failure: Failure?
    private var hasInputEnded: Bool = false
    private var hasSent: Bool = false
    private var isWorking: Bool = false
    private var isScheduled: Bool = false

    public enum Security {
        case plaintext
        /// The stream is a TLS server. If the client's first byte does not begin a handshake, the client gets `plaintextReply`.
        case accepting(TLSContext, plaintextReply: [UInt8])
        case dialling(TLSContext)
    }

    public enum Event {
        /// The TLS handshake is complete. This event comes before any data is delivered, and before any queued data is written.
        case secured
        /// The data from one read of `wireBytes` bytes. It is empty if those bytes complete no TLS record.
        case received([UInt8], wireBytes: Int)
        /// The kernel has accepted more of the queued bytes. `unsentBytes` says how many are left.
        case sent
        /// The client of a TLS server speaks plaintext. It gets the reply and nothing else, and its input is discarded.
        case plaintextRefused
        /// The peer sends no more. This event comes even while the stream is paused, and so before data that is still unread.
        case hungUp
        /// All input has been delivered. The stream can still send, and must still be closed.
        case inputEnded
        /// The stream has failed, and is already closed.
        case failed(Failure)
    }

    public enum Failure: Error, Equatable, Sendable {
        case system(SystemError)
        case tls(TLSError)
    }

    private enum Layer {
        case plaintext
        /// A server creates the TLS session only after the first byte, so that a client that sends nothing costs no session.
        case awaitingFirstByte(TLSContext, plaintextReply: [UInt8])
        case tls(TLSSession)
        case discarding
    }

    private enum Output: Equatable {
        case open
        /// The output ends once the queue has been sent.
        case ending
        /// The output ends once `outgoing` has been sent. The queue is already empty.
        case announced
        case ended
        /// A write has failed. The peer's input is still read, because it may say why the peer left.
        case broken(SystemError)
    }

    private static let piecesPerTurn: Int = 4
    /// The first byte of every TLS handshake.
    private static let handshakeRecord: UInt8 = 0x16

    /// Takes over a connected socket, and starts to watch it on the loop.
    ///
    /// - Parameter readBytes: the size of one read. After the process has stalled, only one read is guaranteed before overdue timers fire.
    public init(_ socket: Socket, on loop: IOLoop, security: Security, readBytes: Int) {
        self.socket = socket
        self.loop = loop
        self.readBytes = readBytes
        switch security {
        case .plaintext: break
        case .accepting(let context, let reply): layer = .awaitingFirstByte(context, plaintextReply: reply)
        case .dialling(let context): _ = startTLS(context, input: [])
        }
        do { try loop.watch(socket.descriptor, for: [.read, .write, .hangUp], edgeTriggered: true, work) } catch {
            failure = .system(error)
        }
        scheduleWork()
    }

    public var isOpen: Bool { socket.descriptor >= 0 }

    /// The number of queued bytes that the kernel has not accepted yet.
    public var unsentBytes: Int { queue.count + outgoing.count }

    /// The peer's certificate in DER; nil without TLS, or when the peer has shown none. Valid from `secured` until the stream closes.
    public var peerCertificate: [UInt8]? { session?.peerCertificate }

    /// Whether TLS has begun and not been established.
    public var isHandshaking: Bool {
        switch layer {
        case .plaintext, .discarding: false
        case .awaitingFirstByte: true
        case .tls(let session): !session.isEstablished
        }
    }

    /// Whether the peer has ended TLS with `close_notify`.
    public var hasTLSEnded: Bool { session?.hasEnded ?? false }

    /// Queues bytes for sending. Bytes queued within one loop iteration are written together. With TLS, they wait for the handshake. The
    /// bytes are dropped after `endOutput`, `close` or a write error.
    public func send(_ bytes: [UInt8]) {
        guard isOpen, output == .open else { return }
        queue.append(bytes)
        scheduleWork()
    }

    /// Writes queued bytes now, instead of in the next loop iteration.
    public func flush() {
        write()
        scheduleWork()
    }

    /// Closes the sending direction once all queued bytes are written.
    public func endOutput() {
        if output == .open { output = .ending }
        scheduleWork()
    }

    /// Closes the stream. Writes what the kernel takes at once, such as a rejection and `close_notify`, and drops the rest. No event
    /// follows.
    public func close() {
        guard isOpen else { return }
        if output == .open { output = .ending }
        while canWrite { write() }
        socket.close(on: loop)
        layer = .discarding
        queue = SendQueue()
        outgoing = []
        // Release the handler only after the assignment, because the objects that it captures may call the stream when they are freed.
        withExtendedLifetime(onEvent) { onEvent = nil }
    }

    // MARK: One loop iteration

    private var session: TLSSession? { if case .tls(let session) = layer { session } else { nil } }

    /// Whether the stream should read now. Reading can make TLS produce output, so it stops while too much output waits for the peer.
    private var canRead: Bool {
        isOpen && failure == nil && !isPaused && !hasInputEnded && ready.contains(.read) && outgoing.count < 2 * SendQueue.pieceBytes
    }

    private var canWrite: Bool {
        guard isOpen, ready.contains(.write) else { return false }
        switch output {
        case .open: return !outgoing.isEmpty || (queue.count > 0 && !isHandshaking)
        case .ending: return !outgoing.isEmpty || queue.count == 0 || !isHandshaking
        case .announced: return true
        case .ended, .broken: return false
        }
    }

    private var dueFailure: Failure? {
        if case .broken(let error) = output, failure == nil, !canRead { .system(error) } else { failure }
    }

    private func scheduleWork() {
        guard isOpen, !isWorking, !isScheduled, canRead || canWrite || hasSent || dueFailure != nil else { return }
        isScheduled = true
        loop.later { [self] in
            isScheduled = false
            work([])
        }
    }

    private func work(_ events: IOLoop.Events) {
        isWorking = true
        ready.formUnion(events.intersection([.read, .write]))
        if !events.isDisjoint(with: [.error, .hangUp]) { noteHangUp() }
        // A paused stream does not read, so it would otherwise notice a reset only with its next write.
        if events.contains(.error), isPaused, failure == nil { failure = .system(SystemError(ECONNRESET)) }
        if canRead { read() }
        write()
        if let failure = dueFailure {
            let onEvent = onEvent
            close()
            onEvent?(.failed(failure))
        } else if hasSent {
            hasSent = false
            onEvent?(.sent)
        }
        isWorking = false
        scheduleWork()
    }

    private func noteHangUp() {
        let isNew = !ready.contains(.hangUp)
        ready.formUnion([.read, .hangUp])
        if isNew { onEvent?(.hungUp) }
    }

    // MARK: Input

    private func read() {
        if loop.readBuffer.count < readBytes { loop.readBuffer = Array(repeating: 0, count: readBytes) }
        let (count, code) = hasTLSEnded ? (0, 0) : (unsafe recv(socket.descriptor, &loop.readBuffer, readBytes, 0), errno)
        if count > 0 {
            // A short read has emptied the socket. After a hang-up, read once more to see the end of input, because epoll may report no
            // further edge.
            if count < readBytes, !ready.contains(.hangUp) { ready.remove(.read) }
            deliver(loop.readBuffer[..<count])
        } else if count == 0 {
            hasInputEnded = true
            noteHangUp()
            if dueFailure == nil { onEvent?(.inputEnded) }
        } else if code == EAGAIN {
            ready.remove(.read)
        } else if code != EINTR {
            failure = .system(SystemError(code))
        }
    }

    private func deliver(_ input: ArraySlice<UInt8>) {
        let wasHandshaking = isHandshaking
        let data: [UInt8]
        switch layer {
        case .plaintext: data = Array(input)
        case .tls(let session): data = decrypt(input, with: session)
        case .awaitingFirstByte(let context, _) where input.first == ByteStream.handshakeRecord: data = startTLS(context, input: input)
        case .awaitingFirstByte(_, let reply):
            layer = .discarding
            queue = SendQueue()
            outgoing = reply[...]
            output = .announced
            onEvent?(.plaintextRefused)
            return
        case .discarding: return
        }
        if failure != nil, data.isEmpty { return }
        // Data proves a finished handshake, even if a bad record has followed it.
        if wasHandshaking, !isHandshaking || !data.isEmpty { onEvent?(.secured) }
        onEvent?(.received(data, wireBytes: input.count))
        if hasTLSEnded { noteHangUp() }
    }

    private func startTLS(_ context: TLSContext, input: ArraySlice<UInt8>) -> [UInt8] {
        do {
            let session = try TLSSession(context)
            layer = .tls(session)
            return decrypt(input, with: session)
        } catch {
            fail(error)
            return []
        }
    }

    private func decrypt(_ input: ArraySlice<UInt8>, with session: TLSSession) -> [UInt8] {
        var data: [UInt8] = []
        do { try session.decrypt(input, into: &data) } catch { fail(error) }
        let reply = session.takeOutput()
        switch output {
        case .open, .ending, .announced: if !reply.isEmpty { outgoing += reply }
        case .ended, .broken: break
        }
        return data
    }

    /// Records a TLS failure and drops the queue, so that no further data follows the TLS alert.
    private func fail(_ error: TLSError) {
        failure = .tls(error)
        queue = SendQueue()
        if output == .open || output == .ending { output = .announced }
    }

    // MARK: Output

    private func write() {
        for _ in 0..<ByteStream.piecesPerTurn {
            guard canWrite else { return }
            if outgoing.isEmpty { refill() }
            guard !outgoing.isEmpty else { continue }
            let (count, code) = unsafe outgoing.withUnsafeBytes {
                (unsafe Glibc.send(socket.descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)), errno)
            }
            if count >= 0 {
                // Use a new empty array once all is written, because an empty slice would keep the whole response in memory.
                outgoing = count == outgoing.count ? [] : outgoing.dropFirst(count)
                hasSent = true
            } else if code == EAGAIN {
                ready.remove(.write)
            } else if code != EINTR {
                queue = SendQueue()
                outgoing = []
                output = .broken(SystemError(code))
                hasSent = false
                ready.insert(.read)
            }
        }
    }

    private func refill() {
        if let piece = queue.popPiece() {
            do { try session?.encrypt(piece) } catch { fail(error) }
            outgoing = session?.takeOutput()[...] ?? piece
        } else if output == .ending, let session, session.isEstablished {
            session.shutDown()
            outgoing = session.takeOutput()[...]
            output = .announced
        } else {
            shutdown(socket.descriptor, Int32(SHUT_WR))
            output = .ended
        }
    }
}
