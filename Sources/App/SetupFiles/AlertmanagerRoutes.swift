/// `rules/alertmanager.example.yml` with its receivers filled in. It is edited as lines, so that its comments stay.
struct AlertmanagerRoutes {
    private let route: [String]
    private let receivers: [String]
    private let inhibitRules: [String]

    /// An existing Alertmanager may have an `alertmanager.tmpl` of its own.
    static let mergedTemplateName: String = "quorum.tmpl"

    init(example: String, plan: SetupPlan) throws(SetupError) {
        let lines: [String] = example.split(separator: "\n").map(String.init)
        route = try AlertmanagerRoutes.block(under: "route:", indent: " ", in: lines)
        inhibitRules = try AlertmanagerRoutes.block(under: "inhibit_rules:", indent: " ", in: lines)
        let chat: [String] = try AlertmanagerRoutes.block(under: "    # slack_configs:", indent: "    #  ", in: lines)
        let people: [String] = AlertmanagerRoutes.people(plan, chatExample: chat)
        let heartbeat: String =
            "webhook_configs: [{url: \"\(plan.heartbeat?.text ?? "https://switch.example/quorum")\", send_resolved: false}]"
        receivers = try AlertmanagerRoutes.block(under: "receivers:", indent: " ", in: lines).flatMap { line -> [String] in
            switch line {
            case "  - name: pager": [AlertmanagerRoutes.otherReceivers, line] + people
            case "  - name: tickets": [line] + people
            case "  - name: heartbeat": [line, (plan.heartbeat == nil ? "    # " : "    ") + heartbeat]
            default: line.hasPrefix("    #") ? [] : [line]
            }
        }
    }

    /// The whole configuration of an Alertmanager that serves only this cluster.
    var whole: String {
        """
        # Written by `quorum-exporter init`. The receivers' URLs are secrets. Keep this file the same on all machines.
        # After a change: amtool check-config /etc/prometheus/alertmanager.yml && systemctl reload prometheus-alertmanager

        templates:
          - alertmanager.tmpl

        route:
        \(route.joined(separator: "\n"))

        receivers:
        \(receivers.joined(separator: "\n"))

        inhibit_rules:
        \(inhibitRules.joined(separator: "\n"))
        """
    }

    /// The same as one route that takes only this program's alerts, with receivers whose names clash with no others.
    var toMerge: String {
        let subtree: [String] = route.map { "    " + $0.replacing(" receiver: ", with: " receiver: quorum-") }
        return """
            # Add each of these four lists to the same list in your Alertmanager's configuration, and copy the template beside it.
            # The receivers' URLs are secrets.

            templates:
              - \(AlertmanagerRoutes.mergedTemplateName)

            route:
              routes:
                # Put it first, because the first route that matches wins.
                - matchers: [alertname=~"Quorum.+"]
            \(subtree.joined(separator: "\n"))

            receivers:
            \(receivers.map { $0.replacing("  - name: ", with: "  - name: quorum-") }.joined(separator: "\n"))

            inhibit_rules:
            \(inhibitRules.joined(separator: "\n"))
            """
    }

    private static let otherReceivers: String = """
          # For pages. Other receivers, such as email_configs or pagerduty_configs, go below the name, beside or instead of what is there:
          #   pagerduty_configs: [{routing_key: "…"}]
          # All of them: https://prometheus.io/docs/alerting/latest/configuration/
        """

    /// The settings of a receiver that people read.
    private static func people(_ plan: SetupPlan, chatExample: [String]) -> [String] {
        guard let url = plan.notify?.text else { return [] }
        guard plan.notifiesSlack else { return ["    webhook_configs:", "      - url: \"\(url)\""] }
        // Slack's URL determines the channel.
        let layout: [String] = chatExample.filter { !$0.contains("api_url:") && !$0.contains("channel:") }
        return ["    slack_configs:", "      - api_url: \"\(url)\""]
            + layout.map { $0.replacing("    # ", with: "    ", maxReplacements: 1) }
    }

    private static func block(under heading: String, indent: String, in lines: [String]) throws(SetupError) -> [String] {
        guard let start = lines.firstIndex(of: heading) else { throw SetupError("the bundled routes lack the line '\(heading)'") }
        return Array(lines[(start + 1)...].prefix { $0.hasPrefix(indent) })
    }
}
