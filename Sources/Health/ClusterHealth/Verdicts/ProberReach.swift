/// How many targets of one `ProberSet` a prober reaches.
///
/// Any response of the target itself counts, also a refused connection, because it shows that the prober's network works.
public struct ProberReach: Equatable, Sendable {
    private(set) var reached = 0
    private(set) var missed = 0
    /// The shortest silence among the missed targets. If the prober has lost its uplink, that is when.
    private(set) var silenceTenths = UInt32.max
    /// The prober has not heard yet that it is named for some of them.
    private(set) var skipsSome: Bool = false

    /// One or two targets say nothing about a prober's network.
    static let fewestTargets = 3

    /// - Complexity: O(targets)
    init(_ report: TargetReport, of rows: [TargetRow], at positions: [Int]) {
        var next = TargetReport.Cursor()
        for position in positions where rows[position].id <= report.knownThrough {
            let exception = report.exception(for: rows[position].id, from: &next)
            skipsSome = skipsSome || report.skips(rows[position].id, from: &next)
            if exception?.stage == .unprobed { continue }
            if let exception, !exception.problem.isAnswer {
                missed += 1
                silenceTenths = min(silenceTenths, exception.silenceTenths)
            } else {
                reached += 1
            }
        }
    }

    /// The reach of a prober that agrees with the view.
    init(presumedFrom rows: [TargetRow], at positions: [Int]) {
        missed = positions.count { rows[$0].problem?.isAnswer == false }
        reached = positions.count - missed
    }

    /// Whether the prober reaches almost nothing: less than a tenth.
    var isIsolated: Bool { ProberReach.isIsolated(reached: reached, missed: missed) }

    public static func isIsolated(reached: Int, missed: Int) -> Bool { missed >= fewestTargets && reached * 10 < reached + missed }

    /// The margin keeps probers that are just on either side of a tenth from overruling each other.
    func isClearlyMore(than other: ProberReach) -> Bool { !isIsolated && reached >= 2 * other.reached + 2 }
}
