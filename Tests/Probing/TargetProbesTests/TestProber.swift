import ClusterHealth
import RaftCore
import Synchronization
import TargetProbes
import Testing

/// A running `ProbeLoop` whose reports a test can wait for.
final class TestProber: Sendable {
    let loop: ProbeLoop
    private let reports: AsyncStream<TargetReport>
    private let noticed: NoticeBox

    /// The callbacks outlive the initialiser of their owner.
    private final class NoticeBox: Sendable {
        let notices = Mutex<[ProbeNotice]>([])
    }

    var notices: [ProbeNotice] { noticed.notices.withLock { $0 } }

    /// - Parameter interval: long enough for a busy machine, because a probe waits for a connection for a quarter of it.
    init(interval: Duration = .seconds(2), certificateAuthorities: String? = nil, nameServer: String? = nil) throws {
        let (reports, continuation) = AsyncStream<TargetReport>.makeStream()
        let noticed = NoticeBox()
        loop = ProbeLoop(
            ProbeLoop.Settings(
                observer: NodeID(7), timing: try TargetSetTiming(interval: interval), certificateAuthorities: certificateAuthorities,
                nameServer: nameServer)
        ) {
            continuation.yield($0)
        } notice: { notice in
            noticed.notices.withLock { $0.append(notice) }
        }
        (self.reports, self.noticed) = (reports, noticed)
        try loop.start()
    }

    deinit { loop.stop() }

    /// Watches targets with the numbers from 1 on.
    func watch(_ targets: [(Target.Probe, String)]) {
        let numbered = targets.enumerated().map { number, target in
            (TargetID(UInt32(number + 1)), Target(name: "\(number + 1)", address: target.1, probe: target.0))
        }
        loop.watch(numbered, knownThrough: TargetID(UInt32(targets.count)), turn: 0, of: 1)
    }

    /// Waits for a report. The test's time limit ends the wait.
    func report(where holds: (TargetReport) -> Bool) async throws -> TargetReport {
        for await report in reports where holds(report) { return report }
        throw CancellationError()
    }

    /// Waits until the prober has lost a target or reaches it.
    ///
    /// - Returns: the problem; nil when the target is reached.
    func verdict(_ target: UInt32 = 1) async throws -> TargetProblem? {
        let report = try await report { report in
            guard report.isFit, report.knownThrough >= TargetID(target) else { return false }
            let exception = report.exceptions.first { $0.target == TargetID(target) }
            return exception == nil || exception?.stage == .lost
        }
        return report.exceptions.first { $0.target == TargetID(target) }?.problem
    }
}
