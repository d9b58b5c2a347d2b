import ClusterHealth
import Exposition
import MetricCatalog
import RaftCore
import Zlib

/// The families of one state of the view, rendered in one format.
struct RenderedView {
    let state: State
    /// All families in their order.
    private let pieces: [Piece]
    /// The compressed form of `pieces`; nil until a client asks for gzip.
    private(set) var deflated: [DeflatedBlock]?

    /// The cache key of a rendered view. `ViewFacts.isProbed` is not in the key, so its changes show only once the key changes too.
    struct State: Equatable {
        let format: TextFormat
        let term: Term
        let index: LogIndex
        let lostTargets: [LostByProber]
        let targetCertificates: [ViewFacts.TargetCertificate]
        let decisions: DecisionFacts

        init(_ view: ViewFacts, _ format: TextFormat) {
            self.format = format
            term = view.term
            index = view.index
            lostTargets = view.targetReports.filter(\.isReady).map(LostByProber.init)
            targetCertificates = view.targetCertificates
            decisions = view.decisions
        }
    }

    /// The part of a prober's report that the scrape shows. A target's time without a response is left out, because it changes constantly.
    struct LostByProber: Equatable {
        let prober: NodeID
        let targets: [TargetID]

        init(_ report: TargetReport) {
            prober = report.observer
            targets = report.exceptions.filter { $0.stage == .lost }.map(\.target)
        }
    }

    /// The text of some families, followed by the per-target series of the last of those families.
    private struct Piece {
        let text: [UInt8]
        let targets: [DeflatedBlock]
    }

    init(_ state: State, _ families: [MetricFamily], _ targets: RenderedTargets) {
        self.state = state
        var pieces: [Piece] = []
        var waiting: [MetricFamily] = []
        for family in families {
            let more = targets.series(of: family.name)
            if more.isEmpty {
                waiting.append(family)
            } else {
                let text = state.format.block(of: waiting).bytes + state.format.beginning(of: family).bytes
                pieces.append(Piece(text: text, targets: more))
                waiting = []
            }
        }
        pieces.append(Piece(text: state.format.block(of: waiting).bytes, targets: []))
        self.pieces = pieces
    }

    /// Returns the uncompressed text. The targets' series are decompressed for each call, because their text is large and few clients ask
    /// for it.
    func text() throws(ZlibError) -> [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity(pieces.reduce(0) { $1.targets.reduce($0 + $1.text.count) { $0 + $1.uncompressedCount } })
        for piece in pieces {
            text += piece.text
            let count = piece.targets.reduce(0) { $0 + $1.uncompressedCount }
            if count > 0 { text += try gunzip(gzip(joining: piece.targets), maximumCount: count) }
        }
        return text
    }

    mutating func deflate(_ deflater: inout Deflater) throws(ZlibError) -> [DeflatedBlock] {
        var blocks: [DeflatedBlock] = []
        for piece in pieces {
            blocks.append(try deflater.deflate(piece.text))
            blocks += piece.targets
        }
        deflated = blocks
        return blocks
    }
}
