import Dispatch
import Logging
import NodeReplica
import Synchronization

/// Records a replica's inputs and effects in a file, which `quorum-simulator --replay` can replay.
///
/// The driver only hands values over, and a separate queue encodes and writes them. If values come faster than they can be written, the
/// recording stops and notes why, because a recording with gaps would replay a run that never happened. If the process is killed, the file
/// keeps all that was written, but may lack about the last millisecond of inputs.
final class FlightRecorder: Sendable {
    private let path: String
    private let logger: Logger
    let queue = DispatchQueue(label: "recording")
    private let waiting = Mutex(Waiting())
    /// The file that the recording is written to. Only `queue` uses it, so the lock is never contended.
    private let file: Mutex<RecordingFile>

    private struct Waiting {
        var items: [RecordingFile.Item] = []
        /// The approximate size of the inputs in `items`.
        var bytes = 0
        /// Whether a block that will write all items is already on the queue.
        var isScheduled = false
        /// Whether the recording has ended, so that no more items are accepted.
        var isOver = false

        /// Appends an item to the backlog. If the backlog is full, ends the recording instead.
        mutating func add(_ item: RecordingFile.Item, bytes more: Int) {
            bytes += more
            let isFull = items.count >= maximumWaiting || bytes > maximumWaitingBytes
            items.append(isFull ? .end(.dropped) : item)
            if case .end = items.last { isOver = true }
        }

        mutating func take() {
            items = []
            bytes = 0
            isScheduled = false
        }
    }

    /// The limits on the number and the total size of the items that wait to be written.
    static let maximumWaiting = 8_192
    static let maximumWaitingBytes = 64 << 20
    /// How long an exiting process waits for the remaining items to be written.
    private static let finishTimeout = DispatchTimeInterval.seconds(2)

    /// Creates the file, and starts the recording with `head`.
    ///
    /// - Parameters:
    ///   - path: the file to write. An existing file is kept as `PATH.previous`, because after a crash it is the interesting one.
    ///   - maximumBytes: the size limit of the file.
    /// - Throws: `RecordingFile.Failure` when the file cannot be made.
    init(path: String, head: RecordingHead, maximumBytes: Int = RecordingFile.usualMaximumBytes, logger: Logger) throws {
        self.path = path
        self.logger = logger
        file = Mutex(try RecordingFile(path: path, maximumBytes: maximumBytes))
        enqueue(.head(head), bytes: 0)
    }

    /// Records an input. Call this before the replica gets the input.
    func record(_ input: RecordedInput, at moment: Moment) { enqueue(.input(input, moment), bytes: input.approximateBytes) }

    /// Records the effects of the last input.
    func record(_ effects: [ReplicaEffect]) { enqueue(.effects(effects), bytes: 0) }

    /// Ends the recording at a clean shutdown, and waits up to `timeout` for everything to be written.
    func finish(within timeout: DispatchTimeInterval = FlightRecorder.finishTimeout) {
        enqueue(.end(.stopped), bytes: 0)
        let group = DispatchGroup()
        queue.async(group: group) {}
        if group.wait(timeout: .now() + timeout) == .timedOut {
            logger.warning("recording \(path): not written to its end, the disk hangs")
        }
    }

    private func enqueue(_ item: RecordingFile.Item, bytes: Int) {
        let mustSchedule = waiting.withLock { waiting in
            guard !waiting.isOver else { return false }
            waiting.add(item, bytes: bytes)
            defer { waiting.isScheduled = true }
            return !waiting.isScheduled
        }
        if mustSchedule { queue.async { self.writeWaiting() } }
    }

    private func writeWaiting() {
        let items = waiting.withLock { waiting in
            defer { waiting.take() }
            return waiting.items
        }
        let ending = file.withLock { file in
            for item in items { file.add(item) }
            return file.write()
        }
        guard let ending else { return }
        waiting.withLock { $0.isOver = true }
        logger.warning("recording \(path) stops: \(ending)")
    }
}
