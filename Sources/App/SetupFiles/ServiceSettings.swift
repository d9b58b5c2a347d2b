import Addresses

/// Alertmanager's settings for each receiver format. The templates are those of `rules/alertmanager.tmpl`.
struct ServiceSettings: Equatable, Sendable {
    let integration: String
    /// The settings, as the lines of a YAML mapping.
    let lines: [String]
    var requirement: AlertmanagerRequirement = .base
    /// Only mail has `recipients` and a `senderDomain`.
    var recipients: [String] = []
    var senderDomain: String?

    static let pagerDutyPrefix: String = "pagerduty:"
    /// The parameters with which a URL tells ntfy how to read the body.
    static let ntfyTemplateNames: [String] = ["template", "tpl", "title", "t", "message", "m"]

    static let title: String = #"{{ template "quorum.title" . }}"#
    static let text: String = #"{{ template "quorum.text" . }}"#
    private static let link: String = #"{{ template "quorum.link" . }}"#
    private static let color: String = #"{{ template "quorum.color" . }}"#
    /// A prefix that makes the following template escape Markdown.
    private static let markdown: String = #"{{ define "quorum.escape" }}{{ template "quorum.markdown" . }}{{ end }}"#
    /// The limit on alerts in one webhook request. An alert has about 1 kB, and many servers take 100 kB.
    /// `truncatedAlerts` counts the rest.
    private static let maximumWebhookAlerts: Int = 50
}

extension ServiceSettings {
    init(_ text: String, format: Receiver.Format, flag: String) throws(SetupError) {
        func url() throws(SetupError) -> ReceiverURL { try ReceiverURL(text, flag: flag) }
        switch format {
        case .slack: self = .slack(try url())
        case .webhook: self = .webhook(try url())
        case .mail: self = try .mail(try ReceiverURL(text, flag: flag, schemes: ["smtp", "smtps"]), flag: flag)
        case .discord: self = .discord(try url().text, escape: Self.markdown)
        case .telegram: self = try .telegram(try url(), flag: flag)
        case .pagerduty where text.hasPrefix(Self.pagerDutyPrefix):
            self = try .pagerDuty(key: String(text.dropFirst(Self.pagerDutyPrefix.count)), endpoint: nil, flag: flag)
        case .pagerduty: self = try .pagerDuty(try url(), flag: flag)
        case .ntfy: self = try .ntfy(try url(), flag: flag)
        case .teams: self = try .teams(try url(), flag: flag)
        }
    }

    /// The settings for Slack. The URL determines the channel, and phones show the `fallback` text. `mrkdwn_in` names only the empty
    /// `pretext`, so that Slack reads none of the message as markup.
    private static func slack(_ url: ReceiverURL) -> ServiceSettings {
        ServiceSettings(
            integration: "slack",
            lines: [
                "api_url: \(yamlText(url.text))", "send_resolved: true", "title: '\(title)'", "title_link: '\(link)'", "text: '\(text)'",
                "fallback: '\(title)'", "color: '\(color)'", "mrkdwn_in: [pretext]",
            ])
    }

    private static func webhook(_ url: ReceiverURL) -> ServiceSettings {
        ServiceSettings(integration: "webhook", lines: ["url: \(yamlText(url.text))", "max_alerts: \(maximumWebhookAlerts)"])
    }

    private static func discord(_ url: String, escape: String) -> ServiceSettings {
        ServiceSettings(
            integration: "discord",
            lines: ["webhook_url: \(yamlText(url))", "title: '\(escape)\(title)'", "message: '\(escape)\(text)'"])
    }

    private static func telegram(_ url: ReceiverURL, flag: String) throws(SetupError) -> ServiceSettings {
        func number(_ name: String) -> Int64? {
            let values: [String] = url.values(of: name)
            return values.count == 1 && Int64(values[0]) != 0 ? Int64(values[0]) : nil
        }
        let thread: Int64? = number("message_thread_id")
        guard let match = url.withoutQuery.wholeMatch(of: /(https?:\/\/.+)\/bot([0-9]+:[A-Za-z0-9_\-]+)\/sendMessage/),
            let chat = number("chat_id"), url.parameterNames.count == (thread == nil ? 1 : 2)
        else {
            throw SetupError(
                "\(flag) is not a chat of Telegram; allowed: https://api.telegram.org/botTOKEN/sendMessage?chat_id=NUMBER, "
                    + "optionally with &message_thread_id=NUMBER")
        }
        var lines: [String] = ["api_url: \(yamlText(String(match.1)))", "bot_token: \(yamlText(String(match.2)))", "chat_id: \(chat)"]
        if let thread { lines.append("message_thread_id: \(thread)") }
        lines += [#"parse_mode: """#, #"message: '\#(title){{ "\n" }}\#(text)'"#]
        return ServiceSettings(integration: "telegram", lines: lines, requirement: thread == nil ? .base : .telegramTopic)
    }

    /// Parses the "Integration URL" that PagerDuty shows, or the endpoint of its Events API with `routing_key`.
    private static func pagerDuty(_ url: ReceiverURL, flag: String) throws(SetupError) -> ServiceSettings {
        if let match = url.text.wholeMatch(of: /(https?:\/\/.+)\/integration\/([^\/]+)\/enqueue/) {
            return try pagerDuty(key: String(match.2), endpoint: match.1 + "/v2/enqueue", flag: flag)
        }
        let key: String = url.parameterNames == ["routing_key"] ? url.values(of: "routing_key")[0] : ""
        return try pagerDuty(key: key, endpoint: url.withoutQuery, flag: flag)
    }

    private static func pagerDuty(key: String, endpoint: String?, flag: String) throws(SetupError) -> ServiceSettings {
        guard (1...64).contains(key.utf8.count), key.utf8.allSatisfy({ $0.isLetter || $0.isDigit || "-_".utf8.contains($0) }) else {
            throw SetupError(
                "\(flag) has no integration key of PagerDuty; allowed: pagerduty:KEY, or "
                    + "https://events.eu.pagerduty.com/v2/enqueue?routing_key=KEY")
        }
        var lines: [String] = ["routing_key: \(yamlText(key))"]
        if let endpoint { lines.append("url: \(yamlText(endpoint))") }
        // Begin the `firing` detail with a tab, so that it is not valid YAML. Newer Alertmanagers expand a detail as a template a second
        // time if it parses as YAML.
        lines += [
            "description: '\(title)'", "client: quorum-exporter", "client_url: '\(link)'",
            #"details: {firing: '{{ "\t" }}\#(text)', resolved: ""}"#,
        ]
        return ServiceSettings(integration: "pagerduty", lines: lines)
    }

    /// The settings for ntfy. Alertmanager has no integration for it, so it posts in Discord's format, and ntfy's own templates extract the
    /// title and the text.
    private static func ntfy(_ url: ReceiverURL, flag: String) throws(SetupError) -> ServiceSettings {
        guard !url.path.isEmpty, !url.parameterNames.contains(where: ntfyTemplateNames.contains) else {
            throw SetupError("\(flag) is not a topic of ntfy; allowed: https://HOST/TOPIC, without a template, a title or a message")
        }
        func field(_ name: String) -> String {
            Array("{{(index .embeds 0).\(name)}}".utf8)[...].percentEncoded { $0.isLetter || $0.isDigit || $0 == UInt8(ascii: ".") }
        }
        let query: [String] = [String(url.query), "tpl=1", "t=" + field("title"), "m=" + field("description")].filter { !$0.isEmpty }
        let topic: Substring = url.withoutQuery.dropLast(url.withoutQuery.hasSuffix("/") ? 1 : 0)
        return discord(topic + "?" + query.joined(separator: "&"), escape: "")
    }

    private static func teams(_ url: ReceiverURL, flag: String) throws(SetupError) -> ServiceSettings {
        guard !url.host.hasSuffix("webhook.office.com") else {
            throw SetupError(
                "\(flag) is a connector of Teams, which Microsoft retires. Use the URL of a workflow, with Alertmanager 0.28 or later, "
                    + "or mail to the address of the channel")
        }
        return ServiceSettings(
            integration: "msteamsv2",
            lines: ["webhook_url: \(yamlText(url.text))", "title: '\(markdown)\(title)'", "text: '\(markdown)\(text)'"],
            requirement: .teams)
    }
}
