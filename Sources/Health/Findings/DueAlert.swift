public import ClusterHealth
import RaftCore
public import StatusDocuments

/// The content of an alert, which both the cluster's posts and the metric `quorum_alert_due` use. Each of the two adds some labels. If a
/// finding has an alert of its own, the cluster posts that alert's name and subject label instead of those of `QuorumFinding`.
public struct DueAlert: Sendable {
    public let name: String
    public let severity: String
    public var member: String = ""
    /// The labels that the alert itself defines, such as `reason`. A target's label of the same name never replaces one of these.
    public var own: [Target.Label] = []
    /// The labels of the alert's target.
    public var listed: [Target.Label] = []
    /// The title of the alert's target.
    public var title: String = ""
    /// Why a target or member is down now. The label `reason` keeps the first cause.
    public var cause: String = ""
    /// The alert's summary. It has no measured figures, because it is also a metric label, and each new value would begin another time
    /// series. It is a sentence for a target, and a phrase otherwise.
    public let summary: String
    public var posting: Posting = Posting()

    /// The conditions under which a cluster that delivers alerts posts this alert.
    public struct Posting: Sendable {
        /// Whether the alert is posted only with `--alert.warnings`.
        var isOptional: Bool = false
        /// The lowest `FeatureLevel` at which a new leader can take over this alert, keep it firing and resolve it. The alert is posted
        /// only if all members have that level.
        var level: UInt32 = FeatureLevel.oldestPeer

        public func applies(in view: ClusterHealthView, sendsWarnings: Bool) -> Bool {
            (sendsWarnings || !isOptional) && view.member(below: level) == nil
        }
    }

    public static let nodeDown: String = "QuorumNodeDown"
    public static let serverDown: String = "QuorumServerDown"
    /// The name of a label on a warning that is sent instead of a page (`WarningRow.standsInForPage`). The value is the severity that the
    /// page would have, so that Alertmanager's routes can keep the warning as quiet as that page. The label is left out if the severity is
    /// critical.
    public static let outageSeverityLabel: String = "quorum_outage_severity"
    static let unwatched: DueAlert = DueAlert(name: "QuorumServersUnwatched", severity: "critical", summary: "no data about its targets")

    /// - Parameter address: the target's current published address. It can differ from the alert's label `address`, which is fixed when
    ///   the page becomes due.
    public static func summary(_ title: String, at address: String, cause: String) -> String {
        let isAddress: Bool = title.contains("://") || MaskedName.hasMask(title) || title == address || title.hasPrefix(address + " (")
        return "\(isAddress ? title : "\(title) at \(address)") is down: \(cause)"
    }

    /// Formats a time as a label value, such as `2026-03-01 12:30:05 UTC`. These texts sort in chronological order.
    public static func label(_ time: WallTime) -> String { Timestamp(milliseconds: time.milliseconds).utcText }
}

extension DueAlert {
    /// - Parameter isBack: whether the member is flapping and responds again.
    public init(member: String, _ outage: Outage.Details, isBack: Bool) {
        let failure: String = CauseRow.ofMembers.first { $0.reason == outage.lastReason ?? outage.reason }?.clause ?? ""
        let cause: String = isBack ? CauseRow.ofReturn(isFlapping: true) : failure
        self.init(
            name: Self.nodeDown, severity: "critical", member: member, cause: cause,
            summary: "member \(member) is down\(cause.isEmpty ? "" : ": ")\(cause)")
    }

    public init(_ down: DueList.TargetDown) { self.init(down.target, down.title, down.item.details, down.page) }

    /// - Parameter target: the target as it is now. Only the summary uses it. The labels come from `page` and `outage`.
    public init(_ target: PublishedTarget, _ title: String, _ outage: Outage.Details, _ page: Outage.Page) {
        let present: PresentCause? = PresentCause(agreed: outage.lastReason, respondsAgain: outage.respondsAgain, own: nil)
        let cause: String = present?.text(first: outage.reason) ?? CauseRow.ofTarget(outage.reason).clause
        let own: [Target.Label] = [
            Target.Label(name: "address", value: page.address), Target.Label(name: "reason", value: outage.reason),
            Target.Label(name: "since", value: Self.label(page.since)), Target.Label(name: "incident", value: Self.label(outage.incident)),
        ]
        // A page that version 2.0 has opened may have an imported header as a label.
        let listed: [Target.Label] = page.subject.labels.filter { $0.check?.isSecret != true }
        self.init(
            name: Self.serverDown, severity: page.subject.labels.severity, member: page.subject.name, own: own, listed: listed,
            title: title, cause: cause, summary: Self.summary(title, at: target.address, cause: cause))
    }

    /// Creates `QuorumMostServersDown`. It has the label `incident`, so that it shares a notification with the alerts of those targets.
    public init(_ mass: MassFailure) {
        self.init(
            name: "QuorumMostServersDown", severity: mass.isCritical ? "critical" : "warning",
            own: [Target.Label(name: "incident", value: Self.label(mass.incident))], summary: "most targets are down")
    }

    /// Creates `QuorumProbersMissing`. It has no label `member`, so that the alerts about one site share a notification.
    init(_ loss: ProberLoss, in reading: ViewReading) {
        self.init(
            name: "QuorumProbersMissing", severity: "critical", own: [Target.Label(name: "probers", value: loss.probers)],
            summary: "no data on \(loss.titles { reading[$0].title }): \(loss.missing)")
    }

    /// Creates the alert of a warning. The target's `quorum_` labels are left out, because editing one would change the alert's labels, and
    /// so begin a new alert. Their values from the start of the warning cannot be used either, because the view does not keep them.
    public init(_ warning: DueList.Warning, figures: WarningFigures? = nil) {
        let severity: String = warning.target.labels.severity
        let summary: String = figures?.summary(ofKind: warning.row.kind, title: warning.title) ?? warning.row.summary(of: warning.title)
        self.init(
            name: warning.row.alert, severity: ["info", "none"].contains(severity) ? severity : "warning", member: warning.target.name,
            listed: warning.target.labels.filter { !$0.isSetting }, title: warning.title,
            summary: summary + (warning.parent.map { " " + $0 } ?? ""), posting: warning.row.posting)
        if warning.row.standsInForPage, severity != "critical" {
            listed.append(Target.Label(name: Self.outageSeverityLabel, value: severity))
        }
    }

    /// Creates the alert of a finding, always with the name `QuorumFinding`. Returns nil for a finding that is only shown and never alerts.
    public init?(_ finding: Finding) {
        let row: FindingRow = finding.row
        guard row.alert != nil else { return nil }
        let own: [Target.Label] = [
            Target.Label(name: "kind", value: finding.kind.rawValue), Target.Label(name: "subject", value: finding.subject),
            Target.Label(name: "finding", value: finding.key),
        ]
        self.init(
            name: FindingRow.sharedAlert, severity: "warning", member: finding.member, own: own, summary: finding.phrase,
            posting: Posting(isOptional: true, level: row.postedFrom))
    }
}

extension WarningRow {
    public var posting: DueAlert.Posting { DueAlert.Posting(isOptional: !standsInForPage) }
}

extension [Target.Label] {
    fileprivate var severity: String { first { $0.name == "severity" && !$0.value.isEmpty }?.value ?? "critical" }
}
