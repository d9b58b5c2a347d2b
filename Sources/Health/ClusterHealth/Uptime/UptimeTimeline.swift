/// A clock that runs only while the cluster has data, and a list of the gaps in which the clock stood still. A "position" is a reading of
/// this clock, in milliseconds.
///
/// A gap is stored once for all targets. Nothing expires during a gap, so a wrong wall clock cannot erase the history.
struct UptimeTimeline: Equatable, Sendable {
    private(set) var now: Int64 = 0
    /// The periods without data, sorted by position.
    private(set) var gaps: [Gap] = []

    struct Gap: Equatable, Sendable {
        var position: Int64
        var length: Int64
    }

    static let maximumGaps = 512
    static let retention = UptimeWindow.quarter.milliseconds
    static let hour: Int64 = 3_600_000

    init() {}

    init(from reader: inout PackedReader) {
        now = reader.number()
        for _ in 0..<reader.count(atMost: UptimeTimeline.maximumGaps) {
            gaps.append(Gap(position: max(gaps.last?.position ?? 0, reader.number(atMost: now)), length: reader.number()))
        }
    }

    func pack(into bytes: inout [UInt8]) {
        bytes.pack(now)
        bytes.pack(Int64(gaps.count))
        for gap in gaps {
            bytes.pack(gap.position)
            bytes.pack(gap.length)
        }
    }

    mutating func advance(by milliseconds: Int64) { now = (now + milliseconds).packable }

    mutating func addGap(_ milliseconds: Int64) {
        guard milliseconds > 0 else { return }
        guard gaps.last?.position != now else { return resizeGap(at: now, by: milliseconds) }
        gaps.removeAll { [now] in $0.position < now - UptimeTimeline.retention }
        gaps.append(Gap(position: now, length: milliseconds))
        limitGaps()
    }

    private mutating func limitGaps() {
        guard gaps.count > UptimeTimeline.maximumGaps else { return }
        // Merge the two gaps that are closest together relative to their age. The total length of all gaps stays the same.
        let closeness = zip(gaps, gaps.dropFirst()).map { (now - $1.position) / ($1.position - $0.position + 1) }
        let merged = gaps.remove(at: closeness.indices.max { closeness[$0] < closeness[$1] } ?? 0)
        resizeGap(at: merged.position, by: merged.length)
    }

    /// Changes the length of the first gap at or after `position`.
    mutating func resizeGap(at position: Int64, by milliseconds: Int64) {
        guard let index = gaps.firstIndex(where: { $0.position >= position }) else { return }
        gaps[index].length = (gaps[index].length + milliseconds).packable
    }

    /// Changes the length of the gap at `position`, which may have had no length so far.
    mutating func correctGap(at position: Int64, by milliseconds: Int64) {
        let index: Int = gaps.firstIndex { $0.position >= position } ?? gaps.endIndex
        guard milliseconds > 0, index == gaps.endIndex || gaps[index].position != position else {
            return resizeGap(at: position, by: milliseconds)
        }
        gaps.insert(Gap(position: position, length: milliseconds), at: index)
        limitGaps()
    }

    /// The clock's position at a past time. `ago` is in real milliseconds, which include the gaps. The result is negative for a time before
    /// the clock started.
    func position(ago: Int64) -> Int64 {
        var position = now
        var left = ago
        for gap in gaps.reversed() {
            guard left > position - gap.position else { break }
            left = max(0, left - (position - gap.position) - gap.length)
            position = gap.position
        }
        return position - left
    }

    /// The real milliseconds since the clock was at `position`, including the gaps after it.
    func age(of position: Int64) -> Int64 { gaps.reduce(now - position) { $0 + ($1.position > position ? $1.length : 0) } }

    /// The positions that a merged span must not cross, ascending: the starts of the last 25 clock hours, and the UTC midnights of the 90
    /// days before today.
    func boundaries(wall: Int64) -> [Int64] {
        let hour = UptimeTimeline.hour
        let day = UptimeWindow.day.milliseconds
        let hours: [Int64] = (0...24).map { wall % hour + $0 * hour }
        let days: [Int64] = (1...UptimeWindow.quarter.days).map { wall % day + $0 * day }
        return (hours + days).reversed().map(position(ago:))
    }
}
