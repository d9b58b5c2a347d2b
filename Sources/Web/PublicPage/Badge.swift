import StatusDocuments

/// An SVG image with a title and one value.
public struct Badge: Equatable, Sendable {
    private let title: String
    private let value: String
    private let colour: String

    /// The targets that a badge is about.
    public enum Subject: Sendable {
        case title(String)
        case key(String)

        fileprivate func includes(_ target: PublicDocument.Target) -> Bool {
            switch self {
            case .title(let title): target.title == title
            case .key(let key): target.key == key
            }
        }
    }

    private static let grey: String = "#59626d"
    private static let maximumTitleScalars: Int = 40

    /// Creates a badge with the worst state of the subject's targets. Returns nil if no target matches.
    public init?(stateOf subject: Subject, in document: PublicDocument) {
        let targets: [PublicDocument.Target] = document.targets.filter(subject.includes)
        guard let state = PublicDocument.State.allCases.first(where: targets.map(\.state).contains) else { return nil }
        title = targets[0].title
        value = state.rawValue
        colour =
            switch state {
            case .down: "#c62828"
            case .unknown: Self.grey
            case .maintenance: "#1d5fbf"
            case .up: "#18794e"
            }
    }

    /// Creates a badge with the lowest uptime of the subject's targets. Returns nil if no target matches.
    ///
    /// - Parameters:
    ///   - period: a key of `PublicDocument.Target.uptime`.
    ///   - days: the period's length. If the history is shorter, the badge shows the history's length instead.
    public init?(uptimeOf subject: Subject, for period: String, days: Int, in document: PublicDocument) {
        let targets: [PublicDocument.Target] = document.targets.filter(subject.includes)
        guard let first = targets.first else { return nil }
        title = first.title
        guard !document.isStale, let ratio = targets.compactMap({ $0.uptime[period] }).min() else {
            value = "unknown"
            colour = Self.grey
            return
        }
        // Round down, so that a period with downtime never shows 100%.
        let hundredths: Int = ratio >= 1 ? 10_000 : min(9_999, Int(max(0, ratio) * 10_000 + 1e-9))
        let covered: Int = targets.map(\.coveredDays).max() ?? 0
        let time: String = covered <= 1 ? "today" : covered < days ? "in \(covered)d" : "in \(period)"
        value = "\(hundredths / 100).\(String(100 + hundredths % 100).dropFirst())% \(time)"
        colour = "#1d5fbf"
    }

    /// Creates a badge with the worst p50 and the worst p95 of the subject's targets. Returns nil if no target matches.
    public init?(latencyOf subject: Subject, in document: PublicDocument) {
        let targets: [PublicDocument.Target] = document.targets.filter(subject.includes)
        guard let first = targets.first else { return nil }
        title = first.title
        let latencies: [PublicLatency] = targets.compactMap(\.latency)
        guard let p50 = latencies.compactMap(\.p50).max(), let p95 = latencies.compactMap(\.p95).max() else {
            value = "unknown"
            colour = Self.grey
            return
        }
        let isExample: Bool = latencies.contains { $0.isExample == true }
        value = "24h: p50 \(p50.text), p95 \(p95.text)" + (isExample ? " (example data)" : "")
        colour = "#1d5fbf"
    }

    public var svg: String {
        let scalars: String.UnicodeScalarView = title.printable.unicodeScalars
        let name: String = String(scalars.prefix(Self.maximumTitleScalars)) + (scalars.count > Self.maximumTitleScalars ? "…" : "")
        let left: Int = Self.width(of: name)
        let right: Int = Self.width(of: value)
        return """
            <svg xmlns="http://www.w3.org/2000/svg" width="\(left + right)" height="20" role="img">\
            <title>\(name.xmlText): \(value.xmlText)</title>\
            <rect width="\(left)" height="20" fill="#333"/><rect x="\(left)" width="\(right)" height="20" fill="\(colour)"/>\
            <g fill="#fff" font-family="monospace" font-size="11" text-anchor="middle">\
            <text x="\(left / 2)" y="14">\(name.xmlText)</text><text x="\(left + right / 2)" y="14">\(value.xmlText)</text>\
            </g></svg>
            """
    }

    /// Estimates the text's width in pixels. East Asian characters and emoji are about twice as wide.
    private static func width(of text: String) -> Int { text.unicodeScalars.reduce(12) { $0 + ($1.value < 0x2E80 ? 7 : 13) } }
}
