import ClusterHealth

/// Targets that die together are never split. At intervals up to 5 s they go down in one round. At longer ones they go down as they are
/// probed, in one incident until that closes.
enum WholeRack {
    /// An incident closes after a minute without a new target, and after five minutes in all.
    private static let quietMilliseconds: UInt64 = 60_000
    private static let longestMilliseconds: Int64 = 300_000

    /// - Parameters:
    ///   - rows: of targets that died together and are down.
    ///   - timing: of all of them, on all probers.
    static func check(_ rows: [TargetRow], _ timing: TargetTiming) throws(Violation) {
        let ordered: [TargetRow] = rows.sorted { $0.since < $1.since }
        for (earlier, later) in zip(ordered, ordered.dropFirst()) {
            let gap: UInt64 = later.since.milliseconds - earlier.since.milliseconds
            guard gap == 0 || timing.interval > timing.pace else {
                throw Violation("target-rack", "\(earlier.id) and \(later.id) died together, and went down \(gap) ms apart")
            }
            let age: Int64 = later.sinceWall.milliseconds - (earlier.incident ?? later.sinceWall).milliseconds
            guard earlier.incident == later.incident || gap > quietMilliseconds || age > longestMilliseconds else {
                throw Violation("target-rack", "\(earlier.id) and \(later.id) died together, and are in two incidents")
            }
        }
    }
}
