public import ClusterHealth
import Diagnostics
import Findings
import RaftCore
import StatusDocuments

/// The sending node's identity and alert settings. Except in the test alert, the node's identity appears only in annotations, so an alert
/// keeps its labels when the leader changes.
public struct AlertSender: Equatable, Sendable {
    /// How long a target or a member is usually down before it alerts. Some pages wait longer, such as that of a flapping target.
    public var hold: Duration = .seconds(30)
    /// The operator's fixed labels for all alerts. None of their names is in `reservedLabels`.
    public var labels: [Target.Label] = []
    public var alertmanagers: [String] = []
    /// Whether the cluster posts warnings as well as pages (`--alert.warnings`).
    public var sendsWarnings: Bool = false
    /// The name of each node's Docker container, in which `{member}` stands for the member's name (`--setup.container`).
    public var container: String?
    /// Whether `AlertRules` skips all waits, and so lists every alert that a view could lead to.
    var isImmediate: Bool = false
    let clusterName: String
    let clusterID: String
    let member: String
    /// The URL of this node's status page, without a trailing slash.
    let url: String

    /// The label names that the operator's fixed labels must not use, because the cluster sets them. Some alerts also have labels of their
    /// own that are not listed here, such as `probers`.
    public static let reservedLabels: [String] = [
        "alertname", "member", "address", "reason", "since", "incident", "severity", "sender", clusterIDLabel,
    ]
    fileprivate static let clusterIDLabel: String = "quorum_cluster_id"

    public init(clusterName: String, clusterID: String, member: String, url: String) {
        self.clusterName = clusterName
        self.clusterID = clusterID
        self.member = member
        self.url = url.hasSuffix("/") ? String(url.dropLast()) : url
    }

    /// Matchers that select this cluster's own alerts in Alertmanager's API.
    public var matchers: [String] { [#"sender="cluster""#, #"\#(Self.clusterIDLabel)="\#(clusterID)""#] }

    /// The label name and the pattern of a matcher for this cluster's ID. The pattern also accepts an empty value, so that it also selects
    /// the alerts of the Prometheus rules, which lack that label.
    var ownOrRules: Target.Label { Target.Label(name: Self.clusterIDLabel, value: clusterID + "|") }

    /// Whether the leader that sent `heartbeat` has the same alert settings as this node.
    public func hasSettings(of heartbeat: Alert) -> Bool {
        // `--alert.warnings` must stay out of the checksum, because nodes of the last release compare that with their own.
        heartbeat.annotations.value(of: "settings") == checksum && heartbeat.annotations.value(of: "sends_warnings") == "\(sendsWarnings)"
    }

    private var checksum: String {
        var sum: WordChecksum = WordChecksum(purpose: 0x61_6c65_7274)
        let pairs: [String] = labels.map { "\($0.name)=\($0.value)" }
        for text in ["\(hold.wholeNanoseconds)"] + pairs.sorted() + alertmanagers.sorted() { sum.add(Array(text.utf8)) }
        return String(sum.value, radix: 16)
    }

    /// The cluster's name in texts. As in the Prometheus rules, the label `cluster` or `job` is preferred.
    var title: String { labels.value(of: "cluster") ?? labels.value(of: "job") ?? clusterName }

    func container(of member: String) -> String? { container?.replacing("{member}", with: member) }

    /// - Parameter listed: a target's labels. They override the operator's fixed labels. A target's label gets the prefix `exported_` if
    ///   the alert sets a label of the same name, or if it is named `cluster`, `job` or `instance`. The target's `severity` is left out.
    func alert(
        _ name: Alert.Name, _ own: KeyValuePairs<String, String?>, listed: [Target.Label] = [],
        texts: KeyValuePairs<String, String?> = KeyValuePairs()
    ) -> Alert {
        alert(named: name.rawValue, runbook: name == .test ? nil : name.rawValue, [Target.Label](own), listed: listed, texts: texts)
    }

    /// - Parameters:
    ///   - held: the alert that already fires. The labels in `due.own` and the target's `quorum_` labels keep the values that they have in
    ///     that alert. The target's other labels, by which Alertmanager routes, are the current ones.
    ///   - settings: the target's `quorum_` labels, which `due` leaves out.
    func alert(
        _ due: DueAlert, settings: [Target.Label] = [], continuing held: Alert? = nil, texts: KeyValuePairs<String, String?>
    ) -> Alert {
        let own: [Target.Label] = held.map { held in due.own.map { Target.Label(name: $0.name, value: held.labels[$0.name]) } } ?? due.own
        return alert(
            named: due.name, runbook: due.name, own + [Target.Label](["member": due.member, "severity": due.severity]),
            listed: (due.listed + settings.filter(\.isKept)).continuing(held), texts: texts)
    }

    /// - Parameter texts: the annotations. Pass only the advice as `description`, because this method puts the summary in front of it.
    func alert(
        named name: String, runbook: String?, _ own: [Target.Label], listed: [Target.Label] = [], texts: KeyValuePairs<String, String?>
    ) -> Alert {
        var all: [Target.Label] = own + [Target.Label](["alertname": name, "sender": "cluster", Self.clusterIDLabel: clusterID])
        let taken: [String] = all.map(\.name) + ["cluster", "job", "instance"]
        for var label in listed where label.name != "severity" {
            if taken.contains(label.name) {
                repeat { label.name = "exported_" + label.name } while listed.value(of: label.name) != nil
            }
            all.append(label)
        }
        let fixed: [Target.Label] = labels.filter { all.value(of: $0.name) == nil }
        let common: [Target.Label] = [Target.Label]([
            "runbook_url": runbook.map { "\(url)/runbooks#\($0.lowercased())" },
            // alertmanager.tmpl leaves the labels named here out of a notification's title.
            "external_labels": name == Alert.Name.serverDown.rawValue ? (fixed.map(\.name) + ["sender "]).joined(separator: " ") : nil,
        ])
        var given: [Target.Label] = [Target.Label](texts)
        // The test alert names a command, but asks for nothing.
        let advised: String? = name == Alert.Name.test.rawValue ? nil : container(of: member)
        let advice: String = ProcessAdvice.explainingCommands(in: given["description"], container: advised)
        let description: String = Alert.description(given["summary"], advice: advice)
        given.removeAll { $0.name == "description" }
        return Alert(labels: all + fixed, annotations: given + [Target.Label(name: "description", value: description)] + common)
    }
}

extension [Target.Label] {
    /// Replaces the `quorum_` settings among these labels by those of `alert`, which already fires. An edit of a setting must not change
    /// the alert's labels, because Alertmanager would see a new alert.
    fileprivate func continuing(_ alert: Alert?) -> [Target.Label] {
        guard let alert else { return self }
        return filter { !$0.isKept } + alert.labels.filter(\.isKept)
    }
}

extension Target.Label {
    /// Whether the label is one of a target's `quorum_` settings. `clusterIDLabel` and `outageSeverityLabel` have the same prefix, but do
    /// not count, because the cluster sets them.
    fileprivate var isKept: Bool { isSetting && name != AlertSender.clusterIDLabel && name != DueAlert.outageSeverityLabel }
}

// MARK: Alerts that do not come from the view

extension AlertSender {
    public var heartbeat: Alert {
        alert(
            .heartbeat, ["severity": "none"],
            texts: [
                "summary": "Cluster \(title) has a leader that delivers alerts", "settings": checksum,
                "sends_warnings": "\(sendsWarnings)",
                "description": "This alert always fires. If it stops arriving, the cluster or its Alertmanagers are down.",
            ])
    }

    /// The alert `QuorumNoLeader`. The caller adds the label `since`, which must have the same value on all surviving nodes.
    func noLeader(unreached: [String], reachesMajority: Bool, healing: HealingDocument?, canRead: Bool) -> Alert {
        let effect: String =
            canRead
            ? "No leader posts to its Alertmanagers, so no new outage is reported, unless only \(member) is cut off."
            : "It cannot read this Alertmanager, so it does not know whether the others have a leader."
        let found: String =
            unreached.isEmpty
            ? "\(member) reaches all members, but nothing is committed: see their logs and disks."
            : "\(member) does not reach \(Words.list(unreached))."
        let cause: String = reachesMajority ? "\(member) reaches a majority, but nothing is committed" : "\(member) reaches no majority"
        let step: String =
            reachesMajority ? "Run `quorum-exporter status` on each node." : "Start the missing nodes, or restore the network."
        return alert(
            .noLeader, ["severity": "critical"],
            texts: [
                "summary": "Cluster \(title) \(canRead ? "has" : "may have") no leader: \(healing?.cause ?? cause)",
                "page_url": url + "/",
                "description": """
                \(found) \(effect)
                \(healing?.advice ?? "\(step) Do not empty a storage path.")
                """,
            ])
    }

    /// A rebuilt `QuorumNoLeader`. A leader uses it to resolve the original alert when the node that sent the original no longer has it.
    var formerNoLeader: Alert {
        alert(.noLeader, ["severity": "critical"], texts: ["summary": "Cluster \(title) has no leader", "page_url": url + "/"])
    }

    /// The alert `QuorumPagesAtRisk`. The bundled routes send it to nobody, and use it to inhibit the heartbeat.
    var pagesAtRisk: Alert {
        alert(
            .pagesAtRisk, ["severity": "warning"],
            texts: [
                "summary": "A receiver that may get the pages of cluster \(title) fails at every Alertmanager", "page_url": url + "/",
                "description": "QuorumReceiverFailing names it. With the bundled routes, the heartbeat pauses.",
            ])
    }

    /// The alert `QuorumPagesFailing`, to which the caller adds the label `since`. Its notification arrives once the pager works again.
    public var pagesFailing: Alert {
        alert(
            .pagesFailing, ["severity": "critical"],
            texts: [
                "summary": "Notifications of cluster \(title) have failed at every Alertmanager", "page_url": url + "/",
                "description": """
                Pages may have been lost, so look at the status page. The log of Alertmanager has the receiver's response.
                """,
            ])
    }

    func receiverFailing(_ failure: ReceiverFailure) -> Alert {
        let urls: [String] = failure.alertmanagers.filter(alertmanagers.indices.contains).map { Redaction.address(alertmanagers[$0]) }
        return alert(
            .receiverFailing, ["severity": "warning", "integration": failure.receiver.integration],
            texts: [
                "summary": "Notifications of cluster \(title) \(failure.receiver.words) fail".plain, "page_url": url + "/",
                "description": """
                They fail or hang at \(Words.list(urls)). The log of Alertmanager has the receiver's response.
                This warning ends after ten minutes without a failure.
                """,
            ])
    }

    /// The test alert. Its label `since` makes each test a new alert, so that each test notifies.
    public func test(at time: WallTime) -> Alert {
        alert(
            .test, ["severity": "critical", "member": member, "since": time.alertLabel],
            texts: [
                "summary": "Test alert from \(member) of cluster \(title)", "page_url": url + "/",
                "description": "Nothing is wrong. Somebody has run `quorum-exporter alerts test`.",
            ])
    }
}

extension WallTime {
    /// The milliseconds from this time to `now`. The result is clamped between 0 and a year, so that a wrong clock cannot cause an
    /// overflow.
    func age(at now: WallTime) -> Int64 { min(max(0, now.milliseconds &- milliseconds), 365 * 86_400_000) }

    var alertLabel: String { DueAlert.label(self) }
}
