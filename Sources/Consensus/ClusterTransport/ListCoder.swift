import ClusterHealth
import Dispatch
import EventLoops
import RaftCore
import WireFormat

/// Encodes and decodes requests with long target lists on another thread, because they would hold up the heartbeats for a second.
///
/// Other frames overtake them meanwhile. That is harmless, because a request depends on no other frame.
///
/// It also encodes the append that carries such a list. That only copies megabytes, but a busy machine can take a second for it too.
///
/// It is `Sendable` because only the event loop touches its state.
final class ListCoder: @unchecked Sendable {
    private let executor: LoopExecutor
    private let queue: DispatchQueue = DispatchQueue(label: "lists")
    /// In the order of the queue.
    private var completions: [(any Sendable) -> Void] = []

    /// Further ones run on the loop, which then reads no more.
    private static let maximumInFlight: Int = 8
    /// More than a non-member may send.
    private static let longBytes: Int = 128 << 10
    /// More than a batch of ordinary entries.
    private static let longAppendBytes: Int = 2 << 20

    init(executor: LoopExecutor) { self.executor = executor }

    static func isLong(_ frame: Frame) -> Bool {
        guard case .operatorRequest(let request) = frame, case .changeRoster(let command) = request.command else { return false }
        return command.list?.size ?? 0 > longBytes
    }

    static func isLong(_ bytes: [UInt8]) -> Bool { bytes.count > longBytes && FrameCoding.isOperatorRequest(bytes) }

    static func isLongAppend(_ frame: Frame) -> Bool {
        guard case .raft(let message, _) = frame, case .append(let request) = message.body else { return false }
        return request.entries.contains { $0.size > longAppendBytes }
    }

    /// - Parameter complete: runs on the loop, and gets the frame with its prefix.
    func encode(_ frame: Frame, complete: @escaping ([UInt8]) -> Void) {
        run({ FrameDecoder.framed(FrameCoding.encode(frame)) }, complete: complete)
    }

    /// - Parameter complete: runs on the loop.
    func run<Value: Sendable>(_ work: @escaping @Sendable () -> Value, complete: @escaping (Value) -> Void) {
        guard completions.count < ListCoder.maximumInFlight else { return complete(work()) }
        completions.append { if let value = $0 as? Value { complete(value) } }
        queue.async {
            let value: Value = work()
            self.executor.execute { self.completions.removeFirst()(value) }
        }
    }
}
