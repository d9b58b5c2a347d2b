import Dispatch
import Glibc
import RaftCore
import Synchronization
import SystemIO

/// Carries log lines to a descriptor. Callers never wait: a queue of its own writes the lines.
///
///     let output = LogOutput(descriptor: STDERR_FILENO) { count, reason in "\(count) lines lost: \(reason)\n" }
///     output.write("started\n")
///     output.flush(within: .seconds(1))
///
/// Lines are dropped and counted when (1) the descriptor refuses them, for example because the disk is full, or (2) too many wait because
/// the log is read too slowly. Once lines can be written again, one line says how many were lost in that place.
final class LogOutput: Sendable {
    private let queue = DispatchQueue(label: "log")
    private let waiting = Mutex(Waiting())
    private let dropped = Atomic<UInt64>(0)
    /// The writer of the lines. Only `queue` uses it, so the lock is never contended.
    private let sink: Mutex<LogSink>

    private struct Waiting {
        var lines: [String] = []
        var bytes = 0
        /// The number of lines that came after `lines` and were dropped for lack of room.
        var overflow: UInt64 = 0
        /// Whether a block that will write all lines is already on the queue.
        var isScheduled = false

        /// Appends a line to the backlog. Returns false if the backlog is full and the line was dropped.
        mutating func add(_ line: String) -> Bool {
            // Once a line has been dropped, drop later lines too, even if they would fit. The log then has a single gap.
            guard overflow == 0, lines.count < maximumLines, bytes + line.utf8.count <= maximumBytes else {
                overflow += 1
                return false
            }
            lines.append(line)
            bytes += line.utf8.count
            return true
        }
    }

    /// The limits on the lines and bytes that wait to be written. The batch that is being written does not count, and can be as large.
    static let maximumLines = 4_096
    static let maximumBytes = 1 << 20

    /// Creates an output that writes to `descriptor`.
    ///
    /// - Parameter notice: the line that tells how many lines were lost and why.
    init(descriptor: CInt, notice: @escaping @Sendable (_ lost: UInt64, _ reason: String) -> String) {
        sink = Mutex(LogSink(descriptor: descriptor, notice: notice))
    }

    /// Lines that were dropped since the process started.
    var droppedLines: UInt64 { dropped.load(ordering: .relaxed) }

    /// Queues a line for writing, without blocking. The line must end with a newline.
    func write(_ line: String) {
        let (hasRoom, mustSchedule) = waiting.withLock { waiting in
            defer { waiting.isScheduled = true }
            return (waiting.add(line), !waiting.isScheduled)
        }
        if !hasRoom { dropped.wrappingAdd(1, ordering: .relaxed) }
        if mustSchedule { queue.async { self.writeWaiting() } }
    }

    /// Waits until all lines taken so far are written or dropped, but no longer than `timeout`.
    func flush(within timeout: Duration) {
        let group = DispatchGroup()
        queue.async(group: group) {}
        _ = group.wait(timeout: .now() + .nanoseconds(Int(timeout.wholeNanoseconds)))
    }

    private func writeWaiting() {
        let taken = waiting.withLock { waiting in
            let taken = waiting
            waiting = Waiting()
            return taken
        }
        sink.withLock { sink in
            for line in taken.lines where !sink.write(line) { dropped.wrappingAdd(1, ordering: .relaxed) }
            if taken.overflow > 0 { sink.miss(taken.overflow, "they came faster than they could be written") }
            sink.tellLoss()
        }
    }
}

/// Writes log lines to the descriptor, and keeps count of the lines that were lost.
struct LogSink: Sendable {
    private let descriptor: CInt
    private let notice: @Sendable (UInt64, String) -> String
    /// The number of lines lost since the last notice. `reason` says why the last one was lost.
    private var lost: UInt64 = 0
    private var reason = ""
    /// Whether the last write stopped in the middle of a line.
    private var isLineOpen = false

    init(descriptor: CInt, notice: @escaping @Sendable (UInt64, String) -> String) {
        self.descriptor = descriptor
        self.notice = notice
    }

    /// Writes a line, after a notice of the lines that are missing before it. May block.
    ///
    /// - Returns: whether the line was written. A lost line is counted for the next notice.
    mutating func write(_ line: String) -> Bool {
        if tellLoss(), put(line) { return true }
        lost += 1
        return false
    }

    /// Counts lines that were dropped elsewhere.
    mutating func miss(_ count: UInt64, _ reason: String) {
        lost += count
        self.reason = reason
    }

    /// Writes a notice about the lost lines, if there are any.
    ///
    /// - Returns: whether the log now accounts for all lost lines.
    @discardableResult
    mutating func tellLoss() -> Bool {
        guard lost > 0 else { return true }
        guard put(notice(lost, reason)) else { return false }
        lost = 0
        return true
    }

    private mutating func put(_ line: String) -> Bool {
        let bytes = Array((isLineOpen ? "\n" + line : line).utf8)
        var written = 0
        while written < bytes.count {
            let count = unsafe bytes[written...].withUnsafeBytes { unsafe Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count >= 0 {
                written += count
            } else if errno == EAGAIN {
                // Another process that shares the terminal or pipe made it non-blocking.
                waitForRoom()
            } else if errno != EINTR {
                reason = systemReason(errno)
                if written > 0 { isLineOpen = true }
                return false
            }
        }
        isLineOpen = false
        return true
    }

    private func waitForRoom() {
        var request = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        _ = unsafe poll(&request, 1, -1)
    }
}
