/// One destination of notifications, as an item of a list such as Alertmanager's `slack_configs`.
///
///     let chat = try Receiver("https://hooks.slack.com/services/T0/B0/secret")
///     let own = try Receiver("ntfy+https://ntfy.example/pages")
struct Receiver: Equatable, Sendable {
    /// The text from which `init` makes the same receiver again. Nil for a receiver in Alertmanager's own syntax.
    let text: String?
    private let format: Format?
    private let service: ServiceSettings
    /// The receiver's name if the user's own Alertmanager already has it, or else nil.
    private(set) var existingName: String?

    /// The message format that a receiver accepts.
    enum Format: String, CaseIterable, Sendable {
        case slack, webhook, mail, discord, telegram, pagerduty, ntfy, teams
    }

    /// Parses a receiver's URL, or `pagerduty:KEY`.
    ///
    /// - Parameters:
    ///   - format: the message format. By default it follows from a prefix such as `slack+`, or else from the scheme or the host.
    ///   - flag: the name of the text's source in error messages.
    init(_ text: String, format: Format? = nil, flag: String = "--notify") throws(SetupError) {
        let (prefix, rest): (Format?, String) = Format.split(text)
        guard format == nil || prefix == nil || format == prefix else { throw SetupError("\(flag) is given two different formats") }
        let told: Format? = Format(toldBy: rest)
        guard let chosen = format ?? prefix ?? told ?? (rest.hasPrefix("http") ? .webhook : nil) else {
            throw SetupError("\(flag) is not a URL; allowed: https://…, http://…, smtp://…, smtps://… or pagerduty:KEY")
        }
        service = try ServiceSettings(rest, format: chosen, flag: flag)
        self.text = chosen == told ?? .webhook ? rest : "\(chosen.rawValue)+\(rest)"
        self.format = chosen
    }

    /// Makes a receiver from settings in Alertmanager's own syntax. Their validation is left to `amtool check-config`.
    ///
    /// - Parameter settings: a YAML mapping on one line, such as `{api_key: "…"}`.
    init(integration: String, settings: String, flag: String) throws(SetupError) {
        guard !integration.isEmpty, integration.unicodeScalars.allSatisfy({ ("a"..."z").contains($0) || ("0"..."9").contains($0) }) else {
            throw SetupError("\(flag) names no integration of Alertmanager; allowed: a name such as opsgenie")
        }
        guard settings.hasPrefix("{"), settings.hasSuffix("}"), !settings.contains(where: \.isNewline) else {
            throw SetupError("\(flag) has no settings of a receiver; allowed: a mapping")
        }
        text = nil
        format = nil
        service = ServiceSettings(integration: integration, lines: [settings])
    }

    init(existing name: String) {
        text = nil
        format = nil
        service = ServiceSettings(integration: "", lines: [])
        existingName = name
    }

    /// Makes the receivers from the values of the repeated `--notify` and `--notify-format`.
    ///
    /// If there are as many formats as texts, they are paired in order. Otherwise the formats apply only to the URLs that imply no format:
    /// either one format for all of them, or one for each.
    static func all(_ texts: [String], formats names: [String]) throws(SetupError) -> [Receiver] {
        let formats: [Format] = names.compactMap { Format(rawValue: $0) }
        guard formats.count == names.count else {
            throw SetupError("--notify-format is unknown; allowed: \(Format.allCases.map(\.rawValue).joined(separator: ", "))")
        }
        guard formats.isEmpty || !texts.isEmpty else { throw SetupError("--notify-format has no effect without --notify") }
        let open: [Int] = texts.indices.filter {
            formats.count == texts.count || (Format.split(texts[$0]).prefix ?? Format(toldBy: texts[$0])) == nil
        }
        guard formats.isEmpty || formats.count == open.count || (formats.count == 1 && !open.isEmpty) else {
            throw SetupError("it is unclear which --notify each --notify-format is for. Put the format before its URL: slack+https://…")
        }
        var receivers: [Receiver] = []
        for (position, text) in texts.enumerated() {
            let format: Format? = formats.isEmpty ? nil : open.firstIndex(of: position).map { formats[min($0, formats.count - 1)] }
            receivers.append(try Receiver(text, format: format, flag: texts.count == 1 ? "--notify" : "--notify number \(position + 1)"))
        }
        return receivers
    }

    /// Alertmanager's name for the integration, as in `NAME_configs` and in the label of its counters.
    var integration: String { service.integration }
    var requirement: AlertmanagerRequirement { service.requirement }

    /// A description without secrets, such as `slack at hooks.slack.com`.
    var summary: String {
        if let existingName { return "your receiver " + existingName }
        return (format?.rawValue ?? integration + "_configs") + (url.map { " at " + $0.host } ?? "")
    }

    /// A warning for the user if the URL is unlikely to accept this format, or if the nodes could not detect that the receiver hangs.
    var warning: String? {
        if format == nil, hidesHangs {
            return "Warning: if a server of \(integration)_configs hangs, nobody is told. Give it send_resolved: true."
        }
        guard let url, let format, let advice = format.doubt(about: url) else { return nil }
        return "Warning: \(url.host) is unlikely to take the format \(format.rawValue). \(advice)"
    }

    func posts(to url: ReceiverURL) -> Bool { text.map { Format.split($0).rest == url.text } ?? false }

    /// The receiver's items in its `NAME_configs` list, without indentation.
    func lines(isUrgent: Bool, _ defaults: ReceiverDefaults) -> [String] {
        func item(_ further: String?...) -> [String] {
            (service.lines + further.compactMap(\.self)).enumerated().map { ($0.offset == 0 ? "- " : "  ") + $0.element }
        }
        guard let format else { return item() }
        // PagerDuty can derive an incident's urgency from the severity.
        let severity: String? = format == .pagerduty ? "severity: \(isUrgent ? "critical" : "warning")" : nil
        guard let domain = service.senderDomain else { return item(defaults.http, severity) }
        // Write one item for each recipient, because Alertmanager abandons a mail if the server refuses any of its recipients.
        return service.recipients.flatMap { item(defaults.hello(senderDomain: domain), "to: " + yamlText($0)) }
    }

    /// Whether a hang of this receiver would go unnoticed, which is the case for mail and Telegram without `send_resolved`. Those two have
    /// no timeout, so a hang never counts as a failure. And in Alertmanager's counters, a hanging notification looks the same as a resolved
    /// notification that was skipped.
    private var hidesHangs: Bool {
        let settings: String = service.lines.joined()
        return integration == "email"
            ? !settings.contains("send_resolved: true") : integration == "telegram" && settings.contains("send_resolved: false")
    }

    /// The receiver's URL. Nil for a PagerDuty key, and for a receiver in Alertmanager's own syntax.
    private var url: ReceiverURL? {
        do throws(SetupError) {
            return try ReceiverURL(Format.split(text ?? "").rest, flag: "", schemes: ["https", "http", "smtp", "smtps"])
        } catch {
            return nil
        }
    }
}

extension Receiver.Format {
    /// Infers the format from the scheme or the host. Returns nil if the URL belongs to no known service.
    fileprivate init?(toldBy text: String) {
        if text.hasPrefix("smtp://") || text.hasPrefix("smtps://") {
            self = .mail
        } else if text.hasPrefix(ServiceSettings.pagerDutyPrefix) {
            self = .pagerduty
        } else {
            do throws(SetupError) {
                self.init(toldBy: try ReceiverURL(text, flag: ""))
            } catch {
                // `Receiver.init` reports what is wrong with the URL.
                return nil
            }
        }
    }

    private init?(toldBy url: ReceiverURL) {
        if url.isIn("hooks.slack.com", "hooks.slack-gov.com") {
            self = .slack
        } else if url.isIn("discord.com", "discordapp.com") {
            self = url.path.last == "slack" ? .slack : .discord
        } else if url.isIn("api.telegram.org") {
            self = .telegram
        } else if url.isIn("events.pagerduty.com", "events.eu.pagerduty.com") {
            self = .pagerduty
        } else if url.isIn("ntfy.sh"), !url.parameterNames.contains(where: ServiceSettings.ntfyTemplateNames.contains) {
            self = .ntfy
        } else if url.isIn("api.powerplatform.com", "webhook.office.com") {
            self = .teams
        } else {
            return nil
        }
    }

    /// Advice for a URL that seems to belong to another service.
    /// These hints never choose the format, because the URL may be a real webhook.
    fileprivate func doubt(about url: ReceiverURL) -> String? {
        if url.isIn("hooks.slack.com"), ["triggers", "workflows"].contains(url.path.first) {
            return "That is a workflow of Slack. Use the URL of an incoming webhook."
        }
        if url.isPageForPeople { return "That is a link for a browser. Use the URL that docs/receivers.md shows for this service." }
        if url.isIn("chat.googleapis.com", "api.pushover.net", "opsgenie.com", "webexapis.com", "victorops.com") {
            return "Write its receiver in Alertmanager's own syntax, or use a bridge."
        }
        guard let likely = Self(toldBy: url) ?? (self == .webhook ? Self(suggestedBy: url) : nil), likely != self else { return nil }
        return "It looks like \(likely.rawValue). If so, write \(likely.rawValue)+ before the URL."
    }

    private init?(suggestedBy url: ReceiverURL) {
        let isMattermost: Bool = url.path.count == 2 && url.path[0] == "hooks" && url.path[1].count == 26
        if url.isIn("logic.azure.com", "logic.azure.us") {
            self = .teams
        } else if isMattermost {
            self = .slack
        } else if url.host.hasPrefix("ntfy."), !url.parameterNames.contains(where: ServiceSettings.ntfyTemplateNames.contains) {
            self = .ntfy
        } else {
            return nil
        }
    }

    /// Takes `slack+` off `slack+https://chat.example/`.
    fileprivate static func split(_ text: String) -> (prefix: Receiver.Format?, rest: String) {
        guard let format = allCases.first(where: { text.hasPrefix($0.rawValue + "+") }) else { return (nil, text) }
        return (format, String(text.dropFirst(format.rawValue.count + 1)))
    }
}
