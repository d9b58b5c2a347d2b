/// A text form of a scrape.
public enum TextFormat: String, Sendable, Equatable, CaseIterable {
    /// The Prometheus text format, version 0.0.4.
    case text
    /// OpenMetrics, version 1.0.0.
    case openMetrics

    /// The value of `Content-Type`. Prometheus 3 fails a scrape whose content type it does not know.
    public var contentType: String {
        switch self {
        case .text: "text/plain; version=0.0.4; charset=utf-8"
        case .openMetrics: "application/openmetrics-text; version=1.0.0; charset=utf-8"
        }
    }

    /// The bytes after a scrape's last family. OpenMetrics has `# EOF`, which shows that the text is complete. Text 0.0.4 has none.
    public var terminator: [UInt8] {
        switch self {
        case .text: []
        case .openMetrics: Array("# EOF\n".utf8)
        }
    }

    /// Renders families, in the given order, without the terminator. Families without series leave no trace.
    public func block(of families: [MetricFamily]) -> ExpositionBlock {
        var writer = ExpositionWriter(format: self, families: families)
        for family in families { writer.write(family) }
        return ExpositionBlock(format: self, bytes: writer.bytes)
    }

    /// Renders the start of a family. The caller appends more series, from `MetricFamily.lines` of a family with the same name.
    ///
    /// The header is written even if `family` has no series itself.
    public func beginning(of family: MetricFamily) -> ExpositionBlock {
        var writer = ExpositionWriter(format: self, families: [family])
        writer.write(family, continues: true)
        return ExpositionBlock(format: self, bytes: writer.bytes)
    }

    /// Renders a family's series without the header.
    public func lines(of family: MetricFamily) -> [UInt8] {
        var writer = ExpositionWriter(format: self, families: [family])
        writer.writeSeries(of: family)
        return writer.bytes
    }

    /// Renders families as a whole scrape, terminator included.
    public func render(_ families: [MetricFamily]) -> [UInt8] {
        block(of: families).bytes + terminator
    }

    /// Joins blocks to a whole scrape, in the given order, with the terminator at the end.
    ///
    /// No family may be in two blocks: its series would not be contiguous.
    /// - Throws: `ExpositionError.mixedFormats` when a block is of another format.
    public func join(_ blocks: [ExpositionBlock]) throws(ExpositionError) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(blocks.reduce(terminator.count) { $0 + $1.bytes.count })
        for block in blocks {
            guard block.format == self else { throw .mixedFormats(expected: self, found: block.format) }
            bytes.append(contentsOf: block.bytes)
        }
        bytes.append(contentsOf: terminator)
        return bytes
    }
}

extension MetricFamily {
    /// The rendered series without the header, valid in both formats. Empty for a histogram, whose lines differ between the formats.
    public var lines: [UInt8] {
        if case .histogram = points { return [] }
        return TextFormat.text.lines(of: self)
    }
}

/// Some families of a scrape, rendered, to be kept and joined with others later.
public struct ExpositionBlock: Sendable, Equatable {
    public let format: TextFormat
    /// The text; whole lines, never the terminator.
    public let bytes: [UInt8]
}
