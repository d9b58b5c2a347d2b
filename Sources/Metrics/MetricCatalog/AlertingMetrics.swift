import Exposition

/// How a node's alerts reach Alertmanager.
public struct AlertingFacts: Equatable, Sendable {
    let alertmanagers: [Alertmanager]
    let settingsDiffer: Bool
    public var doPagesFail: Bool = false

    public struct Alertmanager: Equatable, Sendable {
        let url: String
        public var isUp: Bool = true
        public var isConfirmed: Bool = true
        public var errors: UInt64 = 0
        public var sent: UInt64 = 0
        public var queued: UInt64 = 0
        /// The integrations that this Alertmanager's receivers use. `failingIntegrations` lists the ones that fail.
        public var integrations: [String] = []
        public var failingIntegrations: [String] = []

        public init(url: String) { self.url = url }
    }

    public init(alertmanagers: [Alertmanager], settingsDiffer: Bool) {
        self.alertmanagers = alertmanagers
        self.settingsDiffer = settingsDiffer
    }

    public var delivers: Bool { alertmanagers.contains(where: \.isUp) }
}

extension Catalog {
    /// The metrics about alert delivery. They have no series without `--alert.alertmanager`.
    static let alerting: [Metric<NodeFacts>] = [
        .gauge(
            "quorum_alerts_delivering",
            help: "Whether this node can post to any Alertmanager; if so, the bundled rules leave QuorumNoLeader to it",
            .value { $0.alerting?.delivers }),
        .gauge(
            "quorum_alert_settings_differ", help: "Whether the leader posts no alerts, or has other alert settings than this node",
            .value { $0.alerting?.settingsDiffer }),
        .gauge(
            "quorum_alert_warnings_enabled",
            help: "Whether --alert.warnings is in effect; if so, the bundled rules leave its warnings to the leader",
            .value { $0.postsWarnings }),
        .gauge(
            "quorum_alertmanager_up",
            help: "0 once the Alertmanager has refused the heartbeat or a critical alert for 15 seconds, or omitted it from two reads",
            byAlertmanager { $0.isUp }),
        .gauge(
            "quorum_alertmanager_confirmed",
            help: "0 while the Alertmanager is not up, cannot be read, or lacks warnings or resolved alerts that this node posted",
            byAlertmanager { $0.isConfirmed }),
        .counter("quorum_alertmanager_errors_total", help: "Failed requests to the Alertmanager", byAlertmanager { $0.errors }),
        .counter(
            "quorum_alertmanager_alerts_sent_total",
            help: "New, repeated and resolved alerts that the Alertmanager accepted, without heartbeats",
            byAlertmanager { $0.sent }),
        .gauge(
            "quorum_alertmanager_alerts_queued", help: "Firing and resolved alerts that the Alertmanager has yet to accept",
            byAlertmanager { $0.queued }),
        .gauge(
            "quorum_alertmanager_receiver_failing", help: "Whether the Alertmanager's notifications by this integration fail",
            .by("alertmanager", "integration") { facts in
                (facts.alerting?.alertmanagers ?? []).flatMap { one in
                    one.integrations.map { ([one.url, $0], one.failingIntegrations.contains($0)) }
                }
            }),
        .gauge(
            "quorum_alert_pages_failing", help: "Whether every page fails at the receivers of every Alertmanager",
            .value { $0.alerting?.doPagesFail }),
    ]

    private static func byAlertmanager(_ read: @escaping @Sendable (AlertingFacts.Alertmanager) -> some SampleValue) -> Series<NodeFacts> {
        .by("alertmanager") { ($0.alerting?.alertmanagers ?? []).map { ([$0.url], read($0)) } }
    }
}
