public import ClusterHealth
import Findings
public import StatusDocuments

/// An alert as Alertmanager keeps it. Its labels are its identity.
public struct Alert: Equatable, Sendable {
    /// The labels, sorted by name. No value is empty.
    public let labels: [Target.Label]
    public let annotations: [Target.Label]
    /// The alert's name, and the value of its `subjectLabel`. `AlertRules` makes at most one alert for each such pair.
    let subject: Subject

    /// The names of the alerts that the cluster sends, apart from those of `WarningRow` and of findings.
    public enum Name: String, Sendable, CaseIterable {
        case mostServersDown = "QuorumMostServersDown"
        case nodeDown = "QuorumNodeDown"
        case serverDown = "QuorumServerDown"
        case serversUnwatched = "QuorumServersUnwatched"
        case probersMissing = "QuorumProbersMissing"
        case noLeader = "QuorumNoLeader"
        case pagesFailing = "QuorumPagesFailing"
        case pagesAtRisk = "QuorumPagesAtRisk"
        case receiverFailing = "QuorumReceiverFailing"
        case heartbeat = "QuorumLeaderAlive"
        case test = "QuorumTest"
    }

    struct Subject: Comparable, Sendable {
        let name: String
        let member: String

        static func < (lhs: Subject, rhs: Subject) -> Bool { (lhs.name, lhs.member) < (rhs.name, rhs.member) }
    }

    /// Empty values are dropped, as Alertmanager does with labels.
    public init(labels: [Target.Label], annotations: [Target.Label]) {
        self.labels = labels.filter { !$0.value.isEmpty }.sorted { $0.name < $1.name }
        self.annotations = annotations.filter { !$0.value.isEmpty }
        let name: String = labels.value(of: "alertname") ?? ""
        subject = Subject(name: name, member: labels[Alert.subjectLabel(of: name)])
    }

    /// The label that says what an alert is about.
    static func subjectLabel(of name: String) -> String {
        switch name {
        case Name.probersMissing.rawValue: "probers"
        case Name.receiverFailing.rawValue: "integration"
        case Name.serverDown.rawValue: "member"
        case FindingRow.sharedAlert: "finding"
        default: FindingKind.ownAlerts.first { $0.name == name && $0.scope != .cluster }?.scope.rawValue ?? "member"
        }
    }

    /// Builds the annotation `description`. Its first line repeats the summary, because many receivers print only the description.
    /// `rules/alertmanager.tmpl` leaves that line out.
    static func description(_ summary: String, advice: String) -> String { advice.isEmpty ? "\(summary)." : "\(summary).\n\(advice)" }

    var withoutAdvice: Alert { setting(["description": Self.description(annotations["summary"], advice: "")]) }

    public var name: Name? { Name(rawValue: subject.name) }

    /// The warning that this alert is about. Nil unless the alert is a warning about a target.
    public var warning: WarningRow? { WarningRow.all.first { $0.alert == subject.name } }

    /// Whether the alert fires until it is resolved. The heartbeat and the test alert expire instead.
    public var isLasting: Bool { name.map { $0 != .heartbeat && $0 != .test } ?? (warning != nil || finding != nil) }

    /// When the alert's outage began. The annotation `down_since` takes precedence over the label `since`, because in a mass failure that
    /// label has the start of the whole incident.
    var start: String? { annotations.value(of: "down_since") ?? labels.value(of: "since") }

    /// When this alert became due (the annotation `due_since`), by the leader's clock and rounded down to a second.
    public var dueSince: WallTime? { WallTime(alertLabel: annotations["due_since"]) }

    var startWall: WallTime? { start.flatMap(WallTime.init(alertLabel:)) }

    /// A copy of this alert with the label `since` set. Through that label, Alertmanager distinguishes one outage from the next. An empty
    /// `since` adds no label.
    func identified(by since: String) -> Alert {
        Alert(labels: labels.filter { $0.name != "since" } + [Target.Label(name: "since", value: since)], annotations: annotations)
    }

    /// Orders alerts by their labels. `QuorumMostServersDown` sorts before the alerts that it counts.
    func precedes(_ other: Alert) -> Bool {
        guard subject == other.subject else { return subject < other.subject }
        return labels != other.labels && labels.lexicographicallyPrecedes(other.labels) { ($0.name, $0.value) < ($1.name, $1.value) }
    }
}

extension Alert.Name {
    /// Whether the alert says that a target or member is down.
    var isOutage: Bool { self == .serverDown || self == .nodeDown || self == .mostServersDown }

    /// The alerts that every node reads back from Alertmanager, because their labels cannot be derived from a view. There are few of them,
    /// so the reads are cheap.
    static let watched: [Alert.Name] = [
        .heartbeat, .noLeader, .serversUnwatched, .probersMissing, .pagesFailing, .pagesAtRisk, .receiverFailing, .test,
    ]
}

extension WallTime {
    init?(alertLabel text: String) {
        guard let time = Timestamp("\(text.prefix(10))T\(text.dropFirst(11).prefix(8))Z") else { return nil }
        self.init(milliseconds: time.milliseconds)
    }
}

extension [Target.Label] {
    /// A label's value; empty when it is missing.
    public subscript(name: String) -> String { value(of: name) ?? "" }

    init(_ pairs: KeyValuePairs<String, String?>) { self = pairs.map { Target.Label(name: $0.key, value: $0.value ?? "") } }

    func value(of name: String) -> String? { first { $0.name == name }?.value }
}

extension Array where Element: Comparable {
    /// The elements, sorted and without duplicates.
    var distinct: [Element] {
        let all: [Element] = sorted()
        return all.indices.filter { $0 == 0 || all[$0 - 1] != all[$0] }.map { all[$0] }
    }
}
