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

    public init() { targets = RenderedTargets() }

    init(_ targets: RenderedTargets) { self.targets = targets }

    /// Renders the body of a scrape: first the view's families, then the node's own. A part whose facts are nil is left out.
    ///
    /// - Throws: `ZlibError` when the system's zlib fails.
    public func body(node: NodeFacts?, view: ViewFacts?, format: TextFormat, coding: ContentCoding) throws -> [UInt8] {
        let changing = (view.map(Catalog.trackedFamilies) ?? []) + (node.map(Catalog.nodeFamilies) ?? [])
        let rest = format.block(of: changing).bytes + format.terminator
        guard let view else { return coding == .gzip ? try gzip(rest) : rest }
        var deflater = try Deflater()
        switch coding {
        case .identity: return try rendered(view, format, &deflater).text() + rest
        case .gzip: return try gzip(joining: try deflated(view, format, &deflater) + [try deflater.deflate(rest)])
        }
    }

    private func rendered(_ view: ViewFacts, _ format: TextFormat, _ deflater: inout Deflater) throws(ZlibError) -> RenderedView {
        let state = RenderedView.State(view, format)
        if let known = views.first(where: { $0.state == state }) { return known }
        try targets.update(to: view, &deflater)
        let rendered = RenderedView(state, Catalog.committedFamilies(view, targets.targets), targets)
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
