public import ClusterHealth

/// All that the log, `status`, the page, the API, `check-config`, the metrics and the alerts need to know of a finding.
public struct FindingRow: Sendable {
    public let scope: Scope
    public var level: Level = .warning
    /// One sentence. The subjects of several members may be joined, so it has to read well with `a and b` too.
    public let title: String
    /// What follows from it, or what to do.
    var advice: String = ""
    /// Where to learn the cause, for a reader who lacks the finding's lines.
    var inquiry: String = ""
    /// Nil for a finding that is only shown.
    public var alert: String? = FindingRow.sharedAlert
    /// The `FeatureLevel` from which a leader continues the alert. The cluster posts it once all members have that level.
    var postedFrom: UInt32 = FeatureLevel.findings
    /// How long it lasts before anybody is told, for what is normal for a moment.
    var settlingSeconds: UInt64 = 0
    /// How long it lasts before it alerts. An `--alert.for` below 30 s shortens this and the next in proportion.
    public var holdSeconds: UInt64 = 300
    /// How long it is gone before its alert resolves, for what comes and goes.
    var lingeringSeconds: UInt64 = 0
    /// It does not begin to alert beside one of these, about the same subject if they have the same scope.
    var explainedBy: [FindingKind] = []
    /// Whether an edit of a target, module or maintenance file cures it. Then it fails `check-config --strict`.
    public var isAboutFiles: Bool = false
    /// Whether it is still shown while its member is down, because it may be the reason.
    var outlastsMember: Bool = false

    /// The alert of all kinds that have none of their own.
    public static let sharedAlert: String = "QuorumFinding"

    /// What the subject of a finding is. A kind's own alert has it in the label of this name.
    public enum Scope: String, Sendable {
        /// The subject is empty.
        case cluster
        case member
        /// Two members, which are also the finding's names.
        case link
        /// The URL of a Prometheus server, or of an Alertmanager.
        case source, alertmanager
        /// An `UnknownCause`.
        case cause
    }

    public enum Level: String, Sendable {
        /// It may be deliberate. Only the node's log and the commands that read files have it.
        case advice
        case notice, warning
        /// A warning that the log has as an error.
        case error
    }

    public func isPosted(in view: ClusterHealthView) -> Bool { alert != nil && view.member(below: postedFrom) == nil }
}

extension FindingKind {
    /// For what does not depend on the subject.
    public var row: FindingRow { Finding(self).row }

    /// Its heading in the runbooks.
    public var runbook: String { row.alert.flatMap { $0 == FindingRow.sharedAlert ? nil : $0 } ?? rawValue }

    /// The kinds that have an alert of their own.
    public static let ownAlerts: [(name: String, kind: FindingKind, scope: FindingRow.Scope)] =
        allCases.filter { $0.runbook != $0.rawValue }.map { ($0.runbook, $0, $0.row.scope) }
}
