import RaftCore

@testable import ClusterHealth

/// One target that is up at a UTC midnight.
struct UptimeWorld {
    var view = TargetSetFixture(targets: 1).view
    var time: Int64 = 1_000
    var wall: Int64 = 20_000 * UptimeWindow.day.milliseconds

    init() {
        pass(0)
        decide(isUp: true, after: 0)
    }

    var id: UInt64 { UInt64(view.targetSet.lastID.rawValue) }
    var ledger: UptimeLedger { view.uptime?.targets ?? UptimeLedger() }

    func totals(_ window: UptimeWindow = .quarter) -> UptimeTotals { ledger.totals(of: id, last: window.milliseconds) }

    mutating func pass(_ milliseconds: Int64, _ fill: (inout HealthRound) -> Void = { _ in }) {
        time += milliseconds
        wall += milliseconds
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: UInt64(time)), wallTime: WallTime(milliseconds: wall), ruleVersion: 0,
            settings: VerdictSettings())
        fill(&round)
        _ = view.apply(round)
    }

    mutating func decide(isUp: Bool, after milliseconds: Int64) {
        let verdict = TargetVerdict(target: view.targetSet.lastID, problem: isUp ? nil : .refused, probers: 7)
        pass(milliseconds) { $0.targetSet = TargetSetRound(fit: 7, verdicts: [verdict]) }
    }

    mutating func change(after milliseconds: Int64, _ fill: (inout TargetSetChange, TargetID) -> Void) {
        var change = TargetSetChange()
        fill(&change, view.targetSet.lastID)
        pass(milliseconds) { $0.targetSet = TargetSetRound(change: change) }
    }

    /// All nodes were down, so cluster time stood still.
    mutating func restart(after milliseconds: Int64) {
        let gap = Unwatched(from: WallTime(milliseconds: wall), to: WallTime(milliseconds: wall + milliseconds))
        wall += milliseconds
        pass(0) { $0.unwatched = gap }
    }
}
