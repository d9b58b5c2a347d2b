/// The alert and the texts of one kind of warning about a target. `WordsTests` checks that the rules and the dashboards have each kind.
public struct WarningRow: Equatable, Sendable {
    /// The kind of warning. For a warning that the probers vote on, this is the value of the label `kind`.
    public let kind: String
    public let alert: String
    /// The warning as a phrase, which follows "TITLE is" or stands alone in a list.
    public let phrase: String
    public let advice: String
    /// The text that follows the target's title when the warning has ended, such as `is no longer slow`.
    public var relief: String?
    /// Builds the summary, for a warning that does not fit the pattern "TITLE is PHRASE".
    var sentence: (@Sendable (_ title: String) -> String)?
    /// Whether the warning is about an outage whose page is held back. The cluster posts such a warning at once, even without
    /// `--alert.warnings`.
    public var standsInForPage: Bool = false

    public static let flapping: WarningRow = WarningRow(
        kind: "flapping", alert: "QuorumServerFlapping", phrase: "flapping",
        advice: """
            Does its service exit again and again, or does its network lose packets?
            QuorumServerDown waits until it has been down for five minutes.
            """)

    /// The warning for a down target whose page is held back because of its parent. `rules/alertmanager.tmpl` searches the summary for this
    /// row's `phrase` to find the parent's name.
    public static let waiting: WarningRow = WarningRow(
        kind: "waiting", alert: "QuorumServerWaiting", phrase: "down behind",
        advice: "A target does not page while it waits for its parent. Make sure that somebody is restoring the parent.",
        standsInForPage: true)

    public static let all: [WarningRow] = [
        flapping, waiting,
        WarningRow(
            kind: "unreliable", alert: "QuorumServerUnreliable", phrase: "unreliable",
            advice: "Its probes fail again and again, from most probers. The status page has the last failures.",
            relief: "is no longer unreliable"),
        WarningRow(
            kind: "slow", alert: "QuorumServerSlow", phrase: "slow",
            advice: "Most of its responses take too long, from most probers. The status page shows which phase is slow.",
            relief: "is no longer slow"),
        WarningRow(
            kind: "partial", alert: "QuorumServerPartial", phrase: "lost by some probers",
            advice: "The others reach it, so check the network between them. The status page shows what each prober gets.",
            relief: "is no longer lost by some probers"),
        WarningRow(
            kind: "certificate", alert: "QuorumServerCertificateEnds", phrase: "certificate expiring",
            advice: "Clients that verify it refuse an expired certificate. Renew it.", relief: "no longer has a certificate warning",
            sentence: { "The certificate of \($0) expires soon, or has expired" }),
        WarningRow(
            kind: "fallback", alert: "QuorumServerFallback", phrase: "up only through a fallback",
            advice: "Some of its users may get errors. The status page has the last result of each address.",
            relief: "no longer has a fallback warning"),
    ]

    public static func == (one: WarningRow, other: WarningRow) -> Bool { one.kind == other.kind }

    public static func of(kind: String) -> WarningRow? { all.first { $0.kind == kind } }

    /// The warning's summary for a target, without any measured figures.
    public func summary(of title: String) -> String { sentence?(title) ?? "\(title) is \(phrase)" }
}
