import DocumentFiles

/// `rules/alertmanager.example.yml` with its receivers and owners filled in. It is edited as lines, so that its comments stay.
///
///     let routes = try AlertmanagerRoutes(pages: [try Receiver("pagerduty:KEY")], heartbeat: url)
///     print(routes.whole)
struct AlertmanagerRoutes: Sendable {
    /// The highest of all receivers.
    let requirement: AlertmanagerRequirement
    private let route: [String]
    private let owners: [OwnerRoute]
    /// Each with the indented lines below its name.
    private let receivers: [(name: String, lines: [String])]
    private let inhibitRules: [String]

    /// An existing Alertmanager may have an `alertmanager.tmpl` of its own.
    static let mergedTemplateName: String = "quorum.tmpl"
    /// A peer waits this long for each earlier one, and then sends the alerts as they were before. The last of seven must be done within
    /// the routes' `group_interval`, or it fires again what the first has resolved.
    static let peerFlags: [String] = ["--cluster.peer-timeout=5s"]

    private static let maximumDestinations: Int = 16
    private static let ownersExample: String = #"# - {matchers: [team="db"], receiver: db-pager}"#

    /// - Parameter warnings: by default the same as `pages`.
    init(pages: [Receiver], warnings: [Receiver]? = nil, owners: [OwnerRoute] = [], heartbeat: ReceiverURL? = nil) throws(SetupError) {
        let example: [String] = Bundled.routes.split(separator: "\n").map(String.init)
        route = try Self.block(under: "route:", in: example)
        inhibitRules = try Self.block(under: "inhibit_rules:", in: example)
        guard route.contains(where: { $0.hasSuffix(Self.ownersExample) }) else { throw SetupError("the bundled routes lack the owners") }
        self.owners = owners
        let people: [Receiver] = pages + (warnings ?? []) + owners.flatMap(\.receivers)
        if let heartbeat, people.contains(where: { $0.posts(to: heartbeat) }) {
            throw SetupError("--heartbeat is the same as --notify; it gets a request every minute, so give it a dead man's switch")
        }
        requirement = people.map(\.requirement).max() ?? .base
        var receivers: [(name: String, lines: [String])] = [
            ("pager", try Self.lines(pages, isUrgent: true)), ("tickets", try Self.lines(warnings ?? pages, isUrgent: false)),
            ("watchdog", []), ("heartbeat", Self.lines(heartbeat: heartbeat, apartFrom: people)), ("nobody", []),
        ]
        for (position, owner) in owners.enumerated() where !owners[..<position].contains(where: { Self.sharesReceiver($0, owner) }) {
            guard !receivers.contains(where: { $0.name == owner.name }) else {
                throw SetupError("\(owner.name.quoted) cannot name this owner, because another receiver has that name")
            }
            receivers.append((owner.name, try Self.lines(owner.receivers, isUrgent: true)))
        }
        self.receivers = receivers
    }

    /// The whole configuration of an Alertmanager that serves only this cluster.
    var whole: String {
        """
        # Written by `quorum-exporter init`. The receivers' URLs are secrets. Keep this file the same on all machines.
        # To change it, edit setup.yml, run `quorum-exporter init --update`, and install again.

        templates:
          - alertmanager.tmpl

        route:
        \(routeLines(prefix: "").joined(separator: "\n"))

        receivers:
        \(receiverLines(prefix: "").joined(separator: "\n"))

        inhibit_rules:
        \(inhibitRules.joined(separator: "\n"))
        """
    }

    /// The same as one route that takes only this program's alerts, with receivers whose names clash with no others.
    var toMerge: String {
        """
        # Add each of these four lists to the same list in your Alertmanager's configuration, and copy the template beside it.
        # The receivers' URLs are secrets. Their http_config replaces your global one, so copy a proxy or a CA into it.

        templates:
          - \(Self.mergedTemplateName)

        route:
          routes:
            # Put it first, because the first route that matches wins.
            - matchers: [alertname=~"Quorum.+"]
        \(routeLines(prefix: "quorum-").map { "    " + $0 }.joined(separator: "\n"))

        receivers:
        \(receiverLines(prefix: "quorum-").joined(separator: "\n"))

        inhibit_rules:
        \(inhibitRules.joined(separator: "\n"))
        """
    }

    private func routeLines(prefix: String) -> [String] {
        route.flatMap { line -> [String] in
            let own: String = line.replacing(" receiver: ", with: " receiver: " + prefix)
            guard line.hasSuffix(Self.ownersExample) else { return [own] }
            return [own] + owners.map { line.prefix { $0 == " " } + $0.line(receiverPrefix: prefix) }
        }
    }

    private func receiverLines(prefix: String) -> [String] {
        receivers.flatMap { name, lines -> [String] in
            // YAML would read an owner called `no` or `007` as something else.
            let isOwner: Bool = owners.contains { $0.name == name }
            return ["  - name: " + (isOwner ? yamlText(prefix + name) : prefix + name)] + lines.map { "    " + $0 }
        }
    }

    private static func sharesReceiver(_ one: OwnerRoute, _ other: OwnerRoute) -> Bool {
        one.name == other.name && one.receivers == other.receivers
    }

    /// A list for each integration.
    private static func lines(_ receivers: [Receiver], isUrgent: Bool) throws(SetupError) -> [String] {
        guard receivers.count <= maximumDestinations else {
            throw SetupError("\(receivers.count) receivers get the same notifications; allowed: at most \(maximumDestinations)")
        }
        var lines: [String] = []
        for (position, receiver) in receivers.enumerated() {
            guard !receivers[..<position].contains(receiver) else { throw SetupError("receiver number \(position + 1) is given twice") }
            guard !receivers[..<position].contains(where: { $0.integration == receiver.integration }) else { continue }
            lines.append("\(receiver.integration)_configs:")
            lines += receivers.filter { $0.integration == receiver.integration }.flatMap { $0.lines(isUrgent: isUrgent) }.map { "  " + $0 }
        }
        return lines
    }

    /// Alertmanager counts failures by integration. Only with one of its own can a node tell a dead switch from a dead pager.
    /// Each of these posts JSON to any URL, and takes any response with a status of 2xx.
    private static func lines(heartbeat: ReceiverURL?, apartFrom people: [Receiver]) -> [String] {
        let url: String = yamlText(heartbeat?.text ?? "https://switch.example/quorum")
        let choices: [(integration: String, settings: String)] = [
            ("webhook", "url: \(url)"), ("discord", "webhook_url: \(url)"), ("pagerduty", "url: \(url), routing_key: none"),
            ("webex", "api_url: \(url), room_id: none, http_config: {authorization: {credentials: none}}"),
        ]
        let position: Int = choices.firstIndex { choice in !people.contains { $0.integration == choice.integration } } ?? 0
        let line: String = "\(choices[position].integration)_configs: [{\(choices[position].settings), send_resolved: false}]"
        let reason: [String] = position == 0 ? [] : ["# No webhook, so that Alertmanager counts its failures apart from those of pages."]
        return reason + [heartbeat == nil ? "# " + line : line]
    }

    private static func block(under heading: String, in lines: [String]) throws(SetupError) -> [String] {
        guard let start = lines.firstIndex(of: heading) else { throw SetupError("the bundled routes lack the line '\(heading)'") }
        return Array(lines[(start + 1)...].prefix { $0.hasPrefix(" ") })
    }
}
