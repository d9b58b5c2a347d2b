import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

// Prometheus servers list some of the same servers as the files do, so that names clash.

extension Simulator {
    /// A machine polls one of two sources, or an operator drops one.
    mutating func troubleSource(at slot: Int) throws(Violation) {
        report.faults.count(.sourcePolled)
        let source = targets.random.element(of: ["p1", "p1", "p2"])
        let interval = Duration.nanoseconds(targets.plan.interval)
        switch targets.random.number(below: 16) {
        case 0: try dropSource(source, at: slot)
        case 1: try poll(source, finding: nil, every: interval, at: slot)
        default:
            let list = targets.drawTargets().filter { _ in targets.random.number(below: 3) > 0 }
            try poll(source, finding: list, every: interval, at: slot)
        }
    }

    /// - Parameter found: nil for an error. Each rack is a job.
    mutating func poll(_ source: String, finding found: [Target]?, every interval: Duration, at slot: Int) throws(Violation) {
        guard machines[slot].isRunning else { return }
        let imported = found?.map { target in
            var target = target
            target.source = target.labels.last?.value ?? "other"
            return target
        }
        let poll = SourcePoll(source: source, interval: interval, result: imported.map { .listed(TargetList($0)) } ?? .failed("refused"))
        checkers.targets.imports.polled(poll)
        tell(slot, "polls \(source): \(found?.map(\.name) ?? [])")
        try feed(.polled(poll), to: slot)
    }

    mutating func dropSource(_ source: String, at slot: Int) throws(Violation) {
        guard machines[slot].isRunning else { return }
        targets.lastTicket += 1
        checkers.targets.lists.askedToDropSource(ticket: targets.lastTicket)
        tell(slot, "is told to drop \(source)")
        try feed(.command(.changeTargetSet(.dropSource(source)), ticket: targets.lastTicket, within: .seconds(10)), to: slot)
    }
}
