/// The recent gaps in the history whose length only the wall clocks could measure, as after a power cut. Clocks are often wrong after a
/// boot, so a later step of the cluster's time corrects these gaps. The data before a gap then keeps its dates.
///
/// Each gap knows what the time would be now if this gap and the later ones had no length (`wallWithout`). The lengths follow from that and
/// the present time alone, so they return when a wrong clock returns. In days:
///
///     wallWithout   now   lengths
///     100, 465      465   365, 0    the node has booted twice with a clock that is a year ahead
///     100, 465      101   1, 0      the clock was corrected
///     100           3     0         the node has booted without a clock
///     100, 3        103   0, 3      it has booted again, with the right time
struct UncertainGaps: Equatable, Sendable {
    /// Oldest first.
    private(set) var gaps: [Gap] = []

    struct Gap: Equatable, Sendable {
        let nodesPosition: Int64
        let targetsPosition: Int64
        var wallWithout: Int64
        var length: Int64
        /// The greatest length that the rounds' `unwatched` have reported.
        var told: Int64
        /// The position of the nodes' timeline when the gap arose, or was last corrected by more than the clocks' tolerance.
        var changedAt: Int64
    }

    /// A gap's length is final when it has not changed for this much running time.
    static let settlingMilliseconds: Int64 = 7 * 86_400_000
    private static let littleMilliseconds: Int64 = 86_400_000
    private static let maximumCount: Int = 16

    init() {}

    init(from reader: inout PackedReader) {
        for _ in 0..<reader.count(atMost: Self.maximumCount) {
            gaps.append(
                Gap(
                    nodesPosition: reader.number(), targetsPosition: reader.number(), wallWithout: reader.number(), length: reader.number(),
                    told: reader.number(), changedAt: reader.number()))
        }
    }

    func pack(into bytes: inout [UInt8]) {
        bytes.pack(Int64(gaps.count))
        for gap in gaps {
            for number in [gap.nodesPosition, gap.targetsPosition, gap.wallWithout, gap.length, gap.told, gap.changedAt] {
                bytes.pack(number)
            }
        }
    }

    /// Whether a new gap is uncertain. It is not if the clock is far behind an earlier gap both before and after the new one, because that
    /// clock has then measured its true length. A clock that was only a little behind counts as right from now on, because the difference
    /// would otherwise shorten a real gap.
    mutating func admits(from lastWall: Int64, to wall: Int64) -> Bool {
        guard let latest = gaps.map(\.wallWithout).max(), latest > lastWall else { return true }
        guard latest - lastWall <= Self.littleMilliseconds else { return latest - wall <= Self.littleMilliseconds }
        gaps = []
        return true
    }

    /// Adds a gap that the timelines already have with `length`.
    mutating func add(nodesPosition: Int64, targetsPosition: Int64, wallWithout: Int64, length: Int64) {
        gaps = gaps.suffix(Self.maximumCount - 1)
        gaps.append(
            Gap(
                nodesPosition: nodesPosition, targetsPosition: targetsPosition, wallWithout: wallWithout.packable, length: length,
                told: length, changedAt: nodesPosition))
    }

    /// Counts time that has certainly passed, and forgets the gaps that have become final.
    mutating func advance(by milliseconds: Int64, to position: Int64) {
        gaps = Array(gaps.drop { position - $0.changedAt > Self.settlingMilliseconds })
        for index in gaps.indices { gaps[index].wallWithout = (gaps[index].wallWithout + milliseconds).packable }
    }

    /// Gives each gap the length that the present time implies, also in the timelines.
    mutating func correct(to wall: Int64, nodes: inout UptimeTimeline, targets: inout UptimeTimeline) {
        var start: Int64 = 0
        for index in gaps.indices {
            start = min(wall, max(start, gaps[index].wallWithout))
            let end: Int64 = index + 1 < gaps.count ? min(wall, max(start, gaps[index + 1].wallWithout)) : wall
            let change: Int64 = end - start - gaps[index].length
            nodes.correctGap(at: gaps[index].nodesPosition, by: change)
            targets.correctGap(at: gaps[index].targetsPosition, by: change)
            gaps[index].length += change
            if abs(change) > MajorityClock.toleranceMilliseconds { gaps[index].changedAt = nodes.now }
        }
    }

    /// The index of the oldest gap that has become clearly longer than the rounds have reported.
    var untold: Int? { gaps.firstIndex { $0.length - $0.told > MajorityClock.toleranceMilliseconds } }

    mutating func markTold() {
        if let index = untold { gaps[index].told = gaps[index].length }
    }
}
