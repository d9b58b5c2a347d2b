import ClusterHealth
import EventRecord
import ExporterConfiguration
import HostCollectors
import NodeReplica
import RaftCore
import StatusDocuments
import Synchronization

/// Reads and writes the file of recorded events on a separate thread, with a timeout, so that a hung disk blocks no caller for long.
final class RecordDisk: Sendable {
    let member: String
    private let agreedTime: @Sendable () -> AgreedTime?
    private let lane: BlockingLane = BlockingLane(name: "events", timeout: .milliseconds(1_500))
    /// The file of recorded events. Only the thread of `lane` takes this lock.
    private let file: Mutex<RecordFile>
    private let state: Mutex<State> = Mutex(State())

    private struct State {
        var rows: [EventRow] = []
        var bytes: Int = 0
        /// The number of events that could not be recorded. The record gets a `gap` event about them once it can be written again.
        var lost: Int = 0
        var problem: String?
        var toldThrough: LogIndex?
    }

    private static let maximumQueuedBytes: Int = 8 << 20
    private static let hangsAfter: Duration = .seconds(30)
    /// The most attempts that `flush` makes while `lane` is busy with another call. The attempts are 20 ms apart.
    private static let maximumAttempts: Int = 40

    /// - Parameter agreedTime: returns the cluster's time, by which events expire.
    init(
        _ settings: NodeConfiguration.Events, directory: String, member: String, hasRunBefore: Bool,
        agreedTime: @escaping @Sendable () -> AgreedTime?
    ) {
        self.member = member
        self.agreedTime = agreedTime
        file = Mutex(
            RecordFile(
                directory: directory, retentionMilliseconds: settings.retention.wholeNanoseconds / 1_000_000,
                maximumBytes: Int64(settings.maximumMebibytes) << 20, node: member, isExpected: hasRunBefore))
    }

    var problem: String? { state.withLock(\.problem) }
    var hasQueuedRows: Bool { state.withLock { !$0.rows.isEmpty } }

    func enqueue(_ rows: [EventRow], lost: Int, toldThrough: LogIndex?) {
        state.withLock { state in
            state.lost += lost
            state.toldThrough = toldThrough
            guard state.bytes < Self.maximumQueuedBytes else { return state.lost += Self.events(in: rows) }
            state.rows += rows
            state.bytes += rows.reduce(0) { $0 + $1.bytes }
        }
    }

    /// Writes the queued rows, and then runs `body` on the file. Because every read writes first, a reader sees the latest events, and
    /// frequent reads cannot starve the writes.
    ///
    /// - Returns: nil if the disk is too slow or too busy.
    @discardableResult
    func flush<Value: Sendable>(then body: @escaping @Sendable (inout RecordFile) -> Value) async -> Value? {
        for _ in 0..<Self.maximumAttempts {
            switch await lane.run({ self.work(body) }) {
            case .returned(let value, _): return value
            case .timedOut: return nil
            case .occupied(let since) where since > Self.hangsAfter:
                state.withLock { $0.problem = "the disk does not finish a write to the record" }
                return nil
            case .occupied: do { try await Task.sleep(for: .milliseconds(20)) } catch { return nil }
            }
        }
        return nil
    }

    private func work<Value: Sendable>(_ body: @Sendable (inout RecordFile) -> Value) -> Value {
        let taken: State = state.withLock { exchange(&$0, with: State(problem: $0.problem, toldThrough: $0.toldThrough)) }
        let dates: EventDates = EventDates(agreed: agreedTime())
        let moment: Moment = SystemClock.moment()
        let loss: String = "node \(member) could not record \(Words.number(taken.lost)) of its earlier events"
        let gap: [RecordedEvent] = taken.lost == 0 ? [] : dates.dated([RecordedEvent(.gap, loss, at: moment.wall.milliseconds)], at: moment)
        func correctDates(in file: inout RecordFile) {
            if let agreed = dates.agreed { file.correctDates(bootTime: dates.bootTime(at: moment), isGuess: agreed.isGuess) }
        }
        let (isWritten, value, problem): (Bool, Value, String?) = file.withLock { file in
            // Writing also deletes the events that seem too old.
            correctDates(in: &file)
            let rows: [EventRow] = taken.rows + EventRow.rows(of: gap)
            let isWritten: Bool = file.write(rows, toldThrough: taken.toldThrough, now: dates.time(at: moment), by: dates.source)
            correctDates(in: &file)
            return (isWritten, body(&file), file.problem)
        }
        state.withLock { state in
            state.problem = problem
            if !isWritten { state.lost += taken.lost + Self.events(in: taken.rows) }
        }
        return value
    }

    private static func events(in rows: [EventRow]) -> Int { rows.reduce(0) { $0 + max(1, $1.event.count) } }
}
