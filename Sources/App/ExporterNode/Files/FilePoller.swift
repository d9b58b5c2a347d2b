import Findings
import HostCollectors
import Lifecycle

/// Reads files at an interval until shutdown. The reads run on a separate thread, so that a hung disk blocks only that thread.
struct FilePoller {
    /// The name of the files in messages, such as `the target list`.
    let name: String
    let findings: FindingBoard
    var interval: Duration = .seconds(1)
    /// How long a read may wait for the disk before a finding is reported.
    var timeout: Duration = .seconds(5)

    /// Calls `read` once per interval until shutdown, and reports a finding while the disk does not respond.
    ///
    /// - Parameters:
    ///   - state: what `then` keeps from one poll to the next.
    ///   - then: called after each poll with the result of `read`, or with nil while the read is overdue.
    func run<Value: Sendable, State: Sendable>(
        _ state: State, read: @escaping @Sendable () -> Value, then: @escaping @Sendable (Value?, inout State) async -> Void
    ) async {
        await cancelWhenGracefulShutdown {
            let lane: BlockingLane = BlockingLane(name: "files", timeout: timeout)
            let thread = ReadingThread()
            var state: State = state
            await repeatUntilCancelled(pause: interval) {
                let value: Value? = if case .returned(let value, _) = await lane.run({ thread.run(read) }) { value } else { nil }
                if Task.isCancelled { return }
                let hangs: Bool
                do { hangs = try await value == nil ? thread.isBlocked() : false } catch { return }
                let lines: [String] = hangs ? ["\(name) cannot be read: the disk does not respond"] : []
                findings.report([Finding(.fileUnreadable, of: findings.member, lines: lines)], from: "disk of \(name)")
                await then(value, &state)
            }
        }
    }
}
