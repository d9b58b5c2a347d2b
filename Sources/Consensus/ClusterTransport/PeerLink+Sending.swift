import EventLoops
import Logging
import NodeReplica
import RaftCore
import Streams
import WireFormat

/// Sending frames: they are queued, and then written as fast as the socket accepts them.
extension PeerLink {
    /// Queues a frame without blocking. The frame is dropped if the link is neither connected nor dialling.
    func send(_ frame: Frame) {
        if let count = framesBehindAppend?.count, !frame.isExpendable {
            if count < core.configuration.limits.queuedFrames { framesBehindAppend?.append(frame) } else { counters.droppedFrames += 1 }
        } else if ListCoder.isLongAppend(frame) {
            framesBehindAppend = []
            core.lists.encode(frame) { [self] buffer in
                send(buffer, isExpendable: false)
                for next in framesBehindAppend.take() ?? [] { send(next) }
            }
        } else if ListCoder.isLong(frame) {
            core.lists.encode(frame) { [self] in send($0, isExpendable: false, isPaced: true) }
        } else {
            send(FrameDecoder.framed(FrameCoding.encode(frame)), isExpendable: frame.isExpendable)
        }
    }

    /// - Parameter encode: yields the encoded frame with its length prefix. It is not evaluated if the link is down.
    private func send(_ encode: @autoclosure () -> [UInt8], isExpendable: Bool, isPaced: Bool = false) {
        switch state {
        case .idle, .waiting:
            counters.droppedFrames += 1
            return
        case .dialling, .greeting, .open: break
        }
        let buffer: [UInt8] = encode()
        let bytes: Int = buffer.count - FrameDecoder.prefixBytes
        guard bytes <= core.configuration.limits.frameBytes else {
            counters.droppedFrames += 1
            core.logger.error("a frame above the limit is dropped", metadata: metadata(["bytes": "\(bytes)"]))
            return
        }
        counters.droppedFrames += UInt64(queue.append(OutboundQueue.Item(buffer: buffer, expendable: isExpendable, isPaced: isPaced)))
        drain()
    }

    func ping() {
        guard case .open = state else { return }
        let sent = core.loop.now
        send(.ping(Ping(sequence: pings.begin(at: sent), sentNanoseconds: sent, waitsToHeal: core.hello.waitsToHeal)))
    }

    /// Handles the peer's response to one of this link's pings.
    ///
    /// - Returns: the round-trip time, or nil if the pong matches no recent ping.
    func responded(_ pong: Pong) -> Duration? {
        guard let elapsed = pings.end(pong.sequence, at: core.loop.now) else { return nil }
        guard case .open(let connection, _) = state else { return elapsed }
        roundTrip = elapsed
        path.measured(elapsed)
        limitUnacknowledged(on: connection)
        return elapsed
    }

    private func limitUnacknowledged(on connection: Connection) {
        let timing: TransportConfiguration.Timing = core.configuration.timing
        let limit: Duration = timing.unacknowledged(roundTrip: path.roundTrip ?? .zero)
        guard limit != connection.unacknowledgedLimit ?? timing.unacknowledged else { return }
        connection.unacknowledgedLimit = limit
        connection.socket.setUnacknowledgedLimit(limit)
    }

    func drain() {
        guard case .open(let connection, _) = state else { return }
        while connection.isWritable, case let isPaced = queue.isFirstPaced, let buffer = queue.popFirst() {
            counters.sentFrames += 1
            counters.sentBytes += UInt64(buffer.count)
            if isPaced { connection.writePaced(buffer, roundTrip: path.roundTrip ?? .zero) } else { connection.write(buffer) }
        }
    }
}
