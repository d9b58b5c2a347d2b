/// The minimal configuration to add to an existing Alertmanager, if its own routes should decide who is paged. The addition is extracted
/// from the generated routes.
struct RouteAddition {
    /// The routes of the alerts that notify no person, such as the heartbeat.
    private let routes: [YAMLValue]
    private let receivers: [YAMLValue]
    /// The inhibit rules that pause the heartbeat.
    private let inhibitRules: [YAMLValue]
    private let targetWait: String

    static let path: String = "alertmanager/addition.yml"
    private static let unheard: [String] = ["QuorumPagesAtRisk", "QuorumWatchdog", "QuorumLeaderAlive"]

    init(from generated: AlertmanagerRoutes) throws(SetupError) {
        let whole: YAMLValue = Self.withoutQuotes(try YAMLValue.read(Array(generated.toMerge.utf8), path: "the generated routes"))
        let all: [YAMLValue] = whole["route"]?["routes"]?.items.first?["routes"]?.items ?? []
        let routes: [YAMLValue] = all.filter { route in Self.unheard.contains { route["matchers"] == .texts(["alertname=" + $0]) } }
        guard routes.count == Self.unheard.count, let wait = all.first?["group_wait"]?.text else {
            throw SetupError("the bundled routes lack those of the heartbeats")
        }
        self.routes = routes
        targetWait = wait
        receivers = (whole["receivers"]?.items ?? []).filter { receiver in routes.contains { $0["receiver"] == receiver["name"] } }
        inhibitRules = (whole["inhibit_rules"]?.items ?? []).filter { $0["target_matchers"] == .texts(["alertname=QuorumLeaderAlive"]) }
    }

    var text: String {
        """
        # Add this to your Alertmanager's configuration, so that your own routes decide who is paged. Leave routes.yml aside then.
        # The heartbeat's URL is a secret.

        route:
          # This list replaces yours, whose routes move below &teams. Keep the other keys of your top route.
          routes:
            # These alerts are not for people.
        \(Self.list(routes, indent: "    "))
            - matchers: [alertname!~"Quorum.+"]
              routes: &teams
                # Your routes go here.
            # The same routes decide about the cluster's alerts, and targets that die together are one notification.
            # A route with a group_by, group_wait or group_interval of its own keeps that.
            - matchers: [alertname=~"Quorum.+"]
              group_by: [cluster, job, quorum_cluster_id, alertname, incident]
              group_wait: \(targetWait)
              group_interval: 1m
              routes: *teams

        # Add these to your receivers.
        receivers:
        \(Self.list(receivers, indent: "  "))

        # Add these to your rules. They pause the heartbeat while pages fail, so that the dead man's switch tells you.
        inhibit_rules:
        \(Self.list(inhibitRules, indent: "  "))
        """
    }

    private static func list(_ items: [YAMLValue], indent: String) -> String {
        items.map { "\(indent)- \($0.flow)" }.joined(separator: "\n")
    }

    /// Removes the quotes from `alertname="…"` matchers. A one-word value needs none, and they would have to be escaped in YAML.
    private static func withoutQuotes(_ value: YAMLValue) -> YAMLValue {
        switch value.content {
        case .nothing: value
        case .text(let text): text.hasPrefix("alertname=\"") ? .text(text.filter { $0 != "\"" }) : value
        case .list(let items): .list(items.map(withoutQuotes))
        case .map(let entries): .map(entries.map { YAMLValue.Entry(key: $0.key, value: withoutQuotes($0.value)) })
        }
    }
}
