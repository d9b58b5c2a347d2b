/// How many targets of one `ProberSet` a prober reaches.
///
/// Any response from the target counts, even a refused connection, because it shows that the prober's network works.
public struct ProberReach: Equatable, Sendable {
    private(set) var reached = 0
    private(set) var missed = 0
    /// Whether the prober skips some of the set's targets, because it has not learnt yet that it is one of their probers.
    private(set) var skipsSome: Bool = false

    /// How many targets a prober must miss to count as isolated. One or two targets say nothing about its network.
    static let fewestTargets = 3

    /// - Complexity: O(targets)
    init(_ report: TargetReport, of rows: [TargetRow], at positions: [Int]) {
        var next = TargetReport.Cursor()
        for position in positions where rows[position].id <= report.knownThrough {
            let exception = report.exception(for: rows[position].id, from: &next)
            skipsSome = skipsSome || report.skips(rows[position].id, from: &next)
            if exception?.stage == .unprobed { continue }
            if exception?.isMiss == true { missed += 1 } else { reached += 1 }
        }
    }

    /// How long ago any of the missed targets last responded, in tenths of a second. If the prober has lost its uplink, this is how long
    /// ago the uplink failed.
    ///
    /// - Complexity: O(targets)
    static func silenceTenths(in report: TargetReport, of rows: [TargetRow], at positions: [Int]) -> UInt32 {
        var next = TargetReport.Cursor()
        var shortest: UInt32 = .max
        for position in positions where rows[position].id <= report.knownThrough {
            guard let exception = report.exception(for: rows[position].id, from: &next), exception.isMiss else { continue }
            shortest = min(shortest, exception.silenceTenths)
        }
        return shortest
    }

    /// The reach that a prober would have if it agreed with the view. It is assumed for a prober that has not reported results yet.
    init(presumedFrom rows: [TargetRow], at positions: [Int]) {
        missed = positions.count { rows[$0].problem?.isResponse == false }
        reached = positions.count - missed
    }

    /// Whether the prober reaches less than a tenth of its targets.
    var isIsolated: Bool { ProberReach.isIsolated(reached: reached, missed: missed) }

    public static func isIsolated(reached: Int, missed: Int) -> Bool { missed >= fewestTargets && reached * 10 < reached + missed }

    /// Whether this prober reaches clearly more targets than `other`. Without the margin, a prober just above the threshold of `isIsolated`
    /// would overrule a prober just below it.
    func isClearlyMore(than other: ProberReach) -> Bool { !isIsolated && reached >= 2 * other.reached + 2 }
}

extension TargetException {
    fileprivate var isMiss: Bool { stage != .unprobed && !problem.isResponse }
}
