public import Exposition
public import MetricCatalog
import Zlib

/// Renders scrapes.
///
///     let body = try await renderer.body(node: facts, view: nil, format: .text, coding: .gzip)
///
/// The families of the view are rendered and compressed once for each state, so that ten scrapes of one state cost one rendering. The
/// series of targets are kept for longer: until something about those targets changes. Being an actor, it renders one scrape at a time.
public actor ScrapeRenderer {
    /// The newest state's rendering, at most one for each format.
    private var views: [RenderedView] = []
    private var targets: RenderedTargets
    private var due: DueLabels = DueLabels()

    /// How many targets' details are rendered at a time. They change with every probe, so no cache would help. But their whole text takes
    /// megabytes, which a compressed scrape never needs to hold at once.
    private static let detailsPerPart: Int = 512

    public init() { targets = RenderedTargets() }

    init(_ targets: RenderedTargets) { self.targets = targets }

    /// Renders the body of a scrape: first the view's families, then the node's own. A part whose facts are nil is left out.
    ///
    /// - Throws: `ZlibError` when the system's zlib fails.
    public func body(node: NodeFacts?, view: ViewFacts?, format: TextFormat, coding: ContentCoding) throws -> [UInt8] {
        var deflater = try Deflater()
        switch coding {
        case .identity:
            var text: [UInt8] = []
            if let view { text = try rendered(view, format, &deflater).text() }
            try renderUncached(node, view, format) { text += $0 }
            return text
        case .gzip:
            var blocks: [DeflatedBlock] = []
            if let view { blocks = try deflated(view, format, &deflater) }
            try renderUncached(node, view, format) { blocks.append(try deflater.deflate($0)) }
            return try gzip(joining: blocks)
        }
    }

    /// Renders the rest of the scrape, which differs each time, and passes its text to `write` in parts.
    private func renderUncached(_ node: NodeFacts?, _ view: ViewFacts?, _ format: TextFormat, write: ([UInt8]) throws -> Void) throws {
        var others: NodeFacts? = node
        others?.targetDetails = []
        others?.targetHistograms = []
        var text: [UInt8] = format.block(of: (view.map(Catalog.trackedFamilies) ?? []) + (others.map(Catalog.nodeFamilies) ?? [])).bytes
        for makeFamily in Catalog.detailFamilies { try renderInParts(node?.targetDetails ?? [], makeFamily, format, &text, write: write) }
        try renderInParts(node?.targetHistograms ?? [], Catalog.responseFamily, format, &text, write: write)
        try write(text + format.terminator)
    }

    /// Renders one family for `detailsPerPart` targets at a time.
    ///
    /// - Parameter text: the latest part, which has not been written yet.
    private func renderInParts<Item>(
        _ items: [Item], _ makeFamily: (ArraySlice<Item>) -> MetricFamily, _ format: TextFormat, _ text: inout [UInt8],
        write: ([UInt8]) throws -> Void
    ) throws {
        var hasHeader: Bool = false
        for start in stride(from: 0, to: items.count, by: Self.detailsPerPart) {
            let family: MetricFamily = makeFamily(items[start...].prefix(Self.detailsPerPart))
            guard family.points.seriesCount > 0 else { continue }
            try write(text)
            text = hasHeader ? format.lines(of: family) : format.block(of: [family]).bytes
            hasHeader = true
        }
    }

    private func rendered(_ view: ViewFacts, _ format: TextFormat, _ deflater: inout Deflater) throws(ZlibError) -> RenderedView {
        let state = RenderedView.State(view, format)
        if let known = views.first(where: { $0.state == state }) { return known }
        try targets.update(to: view, &deflater)
        let rendered = RenderedView(state, Catalog.committedFamilies(view, targets.targets, &due), targets)
        keep(rendered)
        return rendered
    }

    private func deflated(_ view: ViewFacts, _ format: TextFormat, _ deflater: inout Deflater) throws(ZlibError) -> [DeflatedBlock] {
        var rendered = try rendered(view, format, &deflater)
        if let known = rendered.deflated { return known }
        let deflated = try rendered.deflate(&deflater)
        keep(rendered)
        return deflated
    }

    private func keep(_ rendered: RenderedView) {
        views.removeAll { $0.state.format == rendered.state.format }
        views.append(rendered)
    }
}
