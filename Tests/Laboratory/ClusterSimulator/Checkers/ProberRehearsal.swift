import ClusterHealth
import HealthTwin
import ProbeScheduling
import RaftCore

/// A prober probes three servers for longer than a run lasts, and says of each what its outcomes mean.
///
/// In a run, a server hardly ever comes back three times and is steady afterwards.
enum ProberRehearsal {
    private static let servers = [TargetID(1), TargetID(2), TargetID(3)]

    static func check(_ timing: TargetSetTiming, _ random: inout RandomSource) throws(Violation) {
        let interval = timing.interval.wholeNanoseconds
        var now = MonotonicInstant(nanoseconds: 1 << 40)
        func wall() -> WallTime { WallTime(milliseconds: now.nanoseconds / RunPlan.millisecond) }
        var prober = Prober(timing: timing, startedAt: now)
        prober.watch(servers, knownThrough: TargetID(3), turn: 0, of: 3, at: now, wall: wall())
        var twins = servers.map { _ in HistoryTwin() }
        // Of a hundred probes, so many fail. It changes now and then.
        var failing = servers.map { _ in 0 as UInt64 }
        var maintained: [TargetID] = []
        for step in 0..<1_500 {
            now = max(now, prober.nextDue)
            if step % 100 == 99 {
                maintained = maintained.isEmpty ? [servers[2]] : []
                prober.watch(servers, maintained: maintained, knownThrough: TargetID(3), turn: 0, of: 3, at: now, wall: wall())
                if !maintained.isEmpty { twins[2].maintenanceBegins() }
            }
            for target in prober.takeDue(at: now, wall: wall()) {
                let position = Int(target.rawValue) - 1
                if random.number(below: 60) == 0 { failing[position] = random.element(of: [0, 0, 0, 10, 50, 90, 100]) }
                let isAnswered = random.number(below: 100) >= failing[position]
                prober.ended(target, isAnswered ? nil : .silent, at: now.moved(byNanoseconds: interval / 100))
                twins[position].ended(isAnswered: isAnswered, isInMaintenance: maintained.contains(target))
            }
            let report = prober.report(observer: NodeID(1), at: now.moved(byNanoseconds: interval / 100))
            guard report.isFit else { continue }
            for (target, twin) in zip(servers, twins) {
                let stage = report.exceptions.first { $0.target == target }?.stage
                guard stage != twin.stage else { continue }
                let words = [stage, twin.stage].map { $0.map { "\($0)" } ?? "reached" }
                throw Violation(
                    "prober-history", "after \(step) steps, a prober calls a server \(words[0]), and its probes say \(words[1])")
            }
        }
    }
}
