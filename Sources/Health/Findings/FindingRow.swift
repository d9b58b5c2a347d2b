public import ClusterHealth

/// Everything that the log, `status`, the status page, the API, `check-config`, the metrics and the alerts need to know about a finding.
public struct FindingRow: Sendable {
    public let scope: Scope
    public var level: Level = .warning
    /// The finding in one sentence. The headline may show several members in one row, so the sentence must also read well if the subject is
    /// `a and b`.
    public let title: String
    /// The finding's consequence, or what to do about it.
    var advice: String = ""
    /// Where a reader can learn the cause. This is shown if `Finding.lines` is empty, as it is when another node detected the finding.
    var inquiry: String = ""
    /// The name of the finding's alert. Nil for a finding that is only shown and never alerts.
    public var alert: String? = FindingRow.sharedAlert
    /// The lowest `FeatureLevel` at which a new leader can take over the alert and keep it firing. The cluster posts the alert only if all
    /// members have that level.
    var postedFrom: UInt32 = FeatureLevel.oldestPeer
    /// How long the finding must last before it is shown or logged. This is for conditions that are normal for a moment.
    var settlingSeconds: UInt64 = 0
    /// How long the finding must last before it alerts. An `--alert.for` below 30 s shortens this and `lingeringSeconds` in proportion. A
    /// finding never alerts before `settlingSeconds` have passed.
    public var holdSeconds: UInt64 = 300
    /// How long the finding must be gone before its alert resolves. This is for conditions that come and go.
    var lingeringSeconds: UInt64 = 0
    /// The kinds of finding that can be the cause of this one. This finding does not begin to alert while such a cause is present, is not
    /// outdated, and can be posted (`isPosted`). A cause with the same `scope` counts only if it also has the same subject. A broken link
    /// explains a finding about a member only if that member is one of the link's ends.
    var explainedBy: [FindingKind] = []
    /// Whether editing a target, module or maintenance file fixes the finding. Such a finding fails `check-config --strict`.
    public var isAboutFiles: Bool = false
    /// Whether the finding is still shown while its member is down, because it may be why the member is down.
    var outlastsMember: Bool = false

    /// The name of the alert for all kinds that have no alert of their own.
    public static let sharedAlert: String = "QuorumFinding"

    /// What kind of thing a finding's subject is. If a finding has a subject, and an alert of its own instead of `QuorumFinding`, the scope
    /// is also the name of the label that holds the subject.
    public enum Scope: String, Sendable {
        /// The finding is about the whole cluster, and its subject is empty.
        case cluster
        case member
        /// The subject is two members, which are also the finding's `names`.
        case link
        /// The subject is the URL of a Prometheus server or of an Alertmanager.
        case source, alertmanager
        /// The subject is an `UnknownCause`.
        case cause
    }

    public enum Level: String, Sendable {
        /// Something that may be deliberate. It appears only in the node's log, and in the output of commands that read files.
        case advice
        case notice, warning
        /// A warning that is logged as an error.
        case error
    }

    public func isPosted(in view: ClusterHealthView) -> Bool { alert != nil && view.member(below: postedFrom) == nil }
}

extension FindingKind {
    /// The kind's row. Use it only for the fields that do not depend on the subject.
    public var row: FindingRow { Finding(self).row }

    /// The kind's heading in the runbooks.
    public var runbook: String { row.alert.flatMap { $0 == FindingRow.sharedAlert ? nil : $0 } ?? rawValue }

    /// The kinds that have an alert of their own.
    public static let ownAlerts: [(name: String, kind: FindingKind, scope: FindingRow.Scope)] =
        allCases.filter { $0.runbook != $0.rawValue }.map { ($0.runbook, $0, $0.row.scope) }
}
