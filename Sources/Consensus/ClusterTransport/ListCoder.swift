import ClusterHealth
import Dispatch
import EventLoops
import RaftCore
import WireFormat

/// Encodes and decodes requests with long target lists on another thread. On the event loop, that work would hold up the heartbeats for a
/// second.
///
/// Other frames overtake such a request meanwhile. That is harmless, because a request depends on no other frame.
///
/// The coder also encodes a Raft append whose entry holds such a list. That only copies a few megabytes, but even this can take a second on
/// a busy machine.
///
/// The class is safely `Sendable`, because only the event loop touches its state.
final class ListCoder: @unchecked Sendable {
    private let executor: LoopExecutor
    private let queue: DispatchQueue = DispatchQueue(label: "lists")
    /// The completion handlers of the pending work, in the order in which the queue runs it.
    private var completions: [(any Sendable) -> Void] = []

    /// The limit on pending work. Beyond it, work runs on the event loop itself. The loop then reads no further requests until that work is
    /// done, which bounds the backlog.
    private static let maximumInFlight: Int = 8
    /// The size above which a request counts as long. It equals the default limit on a non-member's frames.
    private static let longBytes: Int = 128 << 10
    /// An append counts as long if one of its entries is larger than this. Ordinary entries are smaller, even as a whole batch.
    private static let longAppendBytes: Int = 2 << 20

    init(executor: LoopExecutor) { self.executor = executor }

    static func isLong(_ frame: Frame) -> Bool {
        guard case .operatorRequest(let request) = frame, case .changeTargetSet(let command) = request.command else { return false }
        return command.list?.size ?? 0 > longBytes
    }

    static func isLong(_ bytes: [UInt8]) -> Bool { bytes.count > longBytes && FrameCoding.isOperatorRequest(bytes) }

    static func isLongAppend(_ frame: Frame) -> Bool {
        guard case .raft(let message, _) = frame, case .append(let request) = message.body else { return false }
        return request.entries.contains { $0.size > longAppendBytes }
    }

    /// Encodes a frame on the other thread. `complete` runs on the event loop, and gets the bytes including the length prefix.
    func encode(_ frame: Frame, complete: @escaping ([UInt8]) -> Void) {
        run({ FrameDecoder.framed(FrameCoding.encode(frame)) }, complete: complete)
    }

    /// Runs `work` on the other thread, and then `complete` on the event loop.
    func run<Value: Sendable>(_ work: @escaping @Sendable () -> Value, complete: @escaping (Value) -> Void) {
        guard completions.count < ListCoder.maximumInFlight else { return complete(work()) }
        completions.append { if let value = $0 as? Value { complete(value) } }
        queue.async {
            let value: Value = work()
            self.executor.execute { self.completions.removeFirst()(value) }
        }
    }
}
