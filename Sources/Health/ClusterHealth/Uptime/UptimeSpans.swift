/// One target's past as consecutive spans on an `UptimeTimeline`, oldest first. A span in one state takes about five bytes.
struct UptimeSpans: Equatable, Sendable {
    private(set) var start: Int64
    private(set) var end: Int64
    private(set) var count = 0
    /// The packed spans. Each is a bit mask that says which of its totals are not 0, followed by those totals.
    private var bytes: [UInt8] = []

    /// The number of spans that `merge` reduces the list to. That is always possible, although no merge may cross any of the 115
    /// `UptimeTimeline.boundaries`. At most 116 merged spans lie between boundaries, and at most 115 unmerged spans cross a boundary.
    static let mergedCount = 240
    static let maximumCount = 336
    private static let maximumSpanBytes = 36

    init(at position: Int64) {
        start = position
        end = position
    }

    init(from reader: inout PackedReader, now: Int64) {
        end = reader.number(atMost: now)
        start = reader.number(atMost: end)
        count = reader.count(atMost: UptimeSpans.maximumCount)
        bytes = Array(reader.block(atMost: count * UptimeSpans.maximumSpanBytes))
    }

    func pack(into packed: inout [UInt8]) {
        packed.pack(end)
        packed.pack(start)
        packed.pack(Int64(count))
        packed.pack(block: bytes)
    }

    mutating func append(_ span: UptimeTotals) {
        guard span != UptimeTotals() else { return }
        let maskIndex = bytes.count
        bytes.append(0)
        func put(_ value: Int64, _ bit: UInt8) {
            guard value > 0 else { return }
            bytes[maskIndex] |= bit
            bytes.pack(value)
        }
        put(span.up, 1)
        put(span.down, 2)
        put(span.maintenance, 4)
        put(span.noData, 8)
        put(span.outages, 16)
        end += span.length
        count += 1
    }

    mutating func removeExpired() {
        var reader = PackedReader(bytes)
        var expiredBytes = 0
        while count > 0 {
            let next = start + reader.span().length
            guard next < end - UptimeTimeline.retention else { break }
            start = next
            count -= 1
            expiredBytes = reader.position
        }
        if expiredBytes > 0 { bytes = Array(bytes[expiredBytes...]) }
    }

    /// Merges neighbouring spans, oldest first, but never across a position in `boundaries`. The totals between any two boundaries stay
    /// exact.
    mutating func merge(within boundaries: [Int64]) {
        var reader = PackedReader(bytes)
        var merged = UptimeSpans(at: start)
        var pending = reader.span()
        var excess = count - UptimeSpans.mergedCount
        var next = 0
        for _ in 1..<max(1, count) {
            let span = reader.span()
            while next < boundaries.count, boundaries[next] <= merged.end { next += 1 }
            if excess > 0, next == boundaries.count || merged.end + pending.length + span.length <= boundaries[next] {
                pending += span
                excess -= 1
            } else {
                merged.append(pending)
                pending = span
            }
        }
        merged.append(pending)
        count = merged.count
        bytes = merged.bytes
    }

    /// The totals from a position to `end`.
    func totals(since position: Int64) -> UptimeTotals {
        var reader = PackedReader(bytes)
        var sum = UptimeTotals()
        var at = start
        while !reader.isAtEnd {
            let span = reader.span()
            guard at + span.length <= end else { break }
            if at + span.length >= position {
                sum += span
                if at < position { sum -= span.prefix(position - at) }
            }
            at += span.length
        }
        return sum
    }
}

extension PackedReader {
    fileprivate mutating func span() -> UptimeTotals {
        let mask = number()
        var span = UptimeTotals()
        if mask & 1 != 0 { span.up = number() }
        if mask & 2 != 0 { span.down = number() }
        if mask & 4 != 0 { span.maintenance = number() }
        if mask & 8 != 0 { span.noData = number() }
        if mask & 16 != 0 { span.outages = number(atMost: 0xFFFF_FFFF) }
        return span
    }
}
