/// One statement about the cluster's state. The worst one becomes the headline, and the others are rows below it.
public struct FindingDocument: Codable, Equatable, Sendable {
    /// `level`, `title`, `detail` and `runbook` mean the same as in `HeadlineDocument`.
    public var level: String
    public var title: String
    public var detail: String?
    public var runbook: String?
    /// `kind`, `subject`, `count` and `position` mean the same as in `Finding`. They are present only for a problem of the monitoring
    /// itself.
    public var kind: String?
    public var subject: String?
    public var count: Int?
    public var position: String?

    public init(level: String, title: String, detail: String? = nil, runbook: String? = nil) {
        self.level = level
        self.title = title
        self.detail = detail
        self.runbook = runbook
    }

    /// Title and detail in one line.
    public var line: String { detail.map { "\(title) \($0)" } ?? title }

    fileprivate var rank: Int { ["ok", "notice", "unknown", "warning", "critical"].firstIndex(of: level) ?? 0 }
}

extension HeadlineDocument {
    init(_ finding: FindingDocument, concerns: [ConcernDocument]) {
        self.init(level: finding.level, title: finding.title, detail: finding.detail, concerns: concerns, runbook: finding.runbook)
    }

    /// The finding that the headline's title reports. Its `detail` is the headline's, without the lines that were appended for `others`.
    var worst: FindingDocument {
        var own: Substring = " \(detail ?? "")"
        for other in (others ?? []).reversed() where own.hasSuffix(" \(other.line)") { own.removeLast(" \(other.line)".count) }
        return FindingDocument(level: level, title: title, detail: own.count > 1 ? String(own.dropFirst()) : nil, runbook: runbook)
    }

    /// Adds findings to the headline. The worst of all findings provides the title. Findings of the same level keep their order.
    func adding(_ findings: [FindingDocument]) -> HeadlineDocument {
        let all: [FindingDocument] = ([worst] + (others ?? []) + findings).sorted { $0.rank > $1.rank }
        var headline: HeadlineDocument = HeadlineDocument(all[0], concerns: concerns)
        if all.count > 1 { headline.others = Array(all.dropFirst()) }
        return headline
    }

    func warning(_ title: String, cause: String, runbook: String) -> HeadlineDocument {
        adding([FindingDocument(level: "warning", title: title, detail: cause, runbook: runbook)])
    }

    /// Appends the lines of `others` to `detail`, because scripts search there. If the headline's level is `ok`, this also removes
    /// `others`.
    ///
    /// - Parameter targets: the findings about targets. If they only say that all targets are up, they are not appended, unless `others`
    ///   has a second finding of level `ok`.
    func withWholeDetail(targets: [FindingDocument]) -> HeadlineDocument {
        guard var appended: [FindingDocument] = others else { return self }
        if appended.filter({ $0.level == "ok" }) == targets { appended.removeAll { $0.level == "ok" } }
        let parts: [String] = [detail].compactMap { $0 } + appended.map(\.line)
        var whole: HeadlineDocument = self
        if !parts.isEmpty { whole.detail = parts.joined(separator: " ") }
        if level == "ok" { whole.others = nil }
        return whole
    }
}
