public import ClusterHealth

/// What a reader asks of one prober: the figures of some targets for some periods. The query and its reply each fit into one frame.
public struct ResponseQuery: Equatable, Sendable {
    public let targets: [TargetID]
    public let ranges: [Hours]

    /// The limit on targets times ranges.
    private static let maximumCells: Int = 16_000 / ResponseFigures.maximumBytes
    /// The limit on the hours of all ranges together.
    private static let maximumHours: Int = 4 * Int(Hours.days) * 24

    /// Splits a question about any number of targets into queries.
    ///
    /// - Parameter ranges: at most a thousand.
    public static func pages(of targets: [TargetID], ranges: [Hours]) -> [ResponseQuery] {
        let size: Int = max(1, maximumCells / max(1, ranges.count))
        return stride(from: 0, to: targets.count, by: size).map {
            ResponseQuery(targets: Array(targets[$0...].prefix(size)), ranges: ranges)
        }
    }

    public init(targets: [TargetID], ranges: [Hours]) {
        self.targets = targets
        self.ranges = ranges
    }

    /// Returns nil unless the bytes are a query within the limits.
    public init?(packed: [UInt8]) {
        var reader: PackedReader = PackedReader(packed)
        ranges = (0..<reader.count(atMost: Self.maximumCells)).map { _ in
            let start: Int64 = reader.number(atMost: Hours.last + 1)
            return Hours(start..<start + reader.number(atMost: Int64(Self.maximumHours)))
        }
        var previous: UInt32 = 0
        targets = (0..<reader.count(atMost: Self.maximumCells / max(1, ranges.count))).map { _ in
            previous &+= UInt32(reader.number(atMost: Int64(UInt32.max)))
            return TargetID(previous)
        }
        guard !reader.isDamaged, reader.isAtEnd, ranges.reduce(0, { $0 + $1.range.count }) <= Self.maximumHours else { return nil }
    }

    /// Each ID is written as the difference to the one before it, which takes one byte if they ascend.
    public var packed: [UInt8] {
        var bytes: [UInt8] = []
        bytes.pack(Int64(ranges.count))
        for hours in ranges {
            bytes.pack(hours.range.lowerBound)
            bytes.pack(Int64(hours.range.count))
        }
        bytes.pack(Int64(targets.count))
        var previous: UInt32 = 0
        for target in targets { bytes.pack(Int64(target.rawValue &- exchange(&previous, with: target.rawValue))) }
        return bytes
    }
}

/// One prober's reply to a `ResponseQuery`.
public struct ResponseReply: Equatable, Sendable {
    /// For each target in turn, one item for each range. It is nil if no probe has counted. The array is nil if the prober cannot read its
    /// history.
    public var figures: [ResponseFigures?]?
    /// Whether a range has the demo's example data.
    public var isExample: Bool = false
    /// The first UTC day that the prober has stored, counted since 1970. Nil if it has stored none yet.
    public var firstDay: Int64?

    init(figures: [ResponseFigures?]?) { self.figures = figures }

    /// Returns nil unless the bytes are a reply to `query`.
    public init?(packed: [UInt8], to query: ResponseQuery) {
        var reader: PackedReader = PackedReader(packed)
        let hasFigures: Bool = reader.number(atMost: 1) == 1
        isExample = reader.number(atMost: 1) == 1
        let day: Int64 = reader.number(atMost: Hours.last)
        firstDay = day == 0 ? nil : day
        figures = hasFigures ? (0..<query.targets.count * query.ranges.count).map { _ in ResponseFigures.read(from: &reader) } : nil
        guard !reader.isDamaged, reader.isAtEnd else { return nil }
    }

    public var packed: [UInt8] {
        var bytes: [UInt8] = [figures == nil ? 0 : 1, isExample ? 1 : 0]
        bytes.pack(firstDay ?? 0)
        for cell in figures ?? [] { ResponseFigures.pack(cell, into: &bytes) }
        return bytes
    }
}
