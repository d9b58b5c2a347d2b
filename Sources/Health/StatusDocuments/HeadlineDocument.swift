/// The cluster's state in one sentence. The page at `/` and `quorum-exporter status` begin with it.
///
///     let headline = Headline(status, view, isStarting: false).document(adding: [])
///     headline.title    // "1 of 3 members is down: c."
///     headline.detail   // "No failure tolerance left."
public struct HeadlineDocument: Codable, Equatable, Sendable {
    /// The level of the worst finding: `ok`, `notice` (such as maintenance), `warning`, `critical`, or `unknown` while this node cannot
    /// tell.
    public var level: String
    /// One sentence, about the worst finding.
    public var title: String
    /// What the worst finding means or what to do about it, followed by the `line` of each finding in `others`. `withWholeDetail` may leave
    /// out the line that says that all targets are up. Absent if there is nothing to add.
    public var detail: String?
    /// The members that have a problem or are in maintenance, worst first.
    public var concerns: [ConcernDocument]
    /// The alert or the kind of finding whose section in the runbooks says what to do; absent when there is none.
    public var runbook: String?
    /// The other findings, worst first. Absent if there are none, or if `level` is `ok`.
    public var others: [FindingDocument]?

    enum CodingKeys: String, CodingKey { case level, title, detail, concerns, runbook, others }

    public init(level: String, title: String, detail: String? = nil, concerns: [ConcernDocument] = [], runbook: String? = nil) {
        self.level = level
        self.title = title
        self.detail = detail
        self.concerns = concerns
        self.runbook = runbook
    }

    /// The worst finding in one line, without the others.
    public var line: String { worst.line }
}

/// A member that has a problem or is in maintenance.
public struct ConcernDocument: Codable, Equatable, Sendable {
    public var member: String
    public var id: String
    /// The severity, with the values of `HeadlineDocument.level`.
    public var level: String
    /// A short explanation. Empty if the state needs none.
    public var text: String

    enum CodingKeys: String, CodingKey { case member, id, level, text }

    public init(member: String, id: String, level: String, text: String) {
        self.member = member
        self.id = id
        self.level = level
        self.text = text
    }
}
