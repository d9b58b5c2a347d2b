import DocumentFiles
import StatusDocuments

/// `rules/alertmanager.example.yml` with its receivers and owners filled in. It is edited as lines, so that its comments stay.
///
///     let routes = try AlertmanagerRoutes(pages: [try Receiver("pagerduty:KEY")], heartbeat: url)
///     print(routes.whole)
struct AlertmanagerRoutes: Sendable {
    /// The oldest Alertmanager that supports all receivers.
    let requirement: AlertmanagerRequirement
    /// Notes for the user about each receiver's format, and about what is unlikely to work.
    let notes: [String]
    /// The notes about owners who will not get the pages meant for them.
    let ineffective: [String]
    /// Whether a receiver is written in Alertmanager's own syntax.
    let hasOwnSyntax: Bool
    private var route: [String]
    private let owners: [OwnerRoute]
    /// Each receiver's name, and the YAML lines below that name.
    private let receivers: [(name: String, lines: [String])]
    private let inhibitRules: [String]
    /// Maps a generated receiver's name to the receiver in the user's own Alertmanager that replaces it.
    private let existing: [String: String]

    /// The template's file name for an existing Alertmanager, which may already have an `alertmanager.tmpl`.
    static let mergedTemplateName: String = "quorum.tmpl"
    /// The flags for an Alertmanager with peers.
    ///
    /// Before a peer notifies, it waits `peer-timeout` for each peer ahead of it. It then sends the alerts as they were before the wait.
    /// Even the last of seven peers must finish within the routes' `group_interval`. Otherwise it would report an alert as firing after the
    /// first peer has reported it as resolved.
    ///
    /// After a power cut, gossip over TLS is sent into dead connections for minutes. A push/pull of the whole state still works, because it
    /// opens a new connection. So `pushpull-interval` has to be shorter than `peer-timeout`.
    static let peerFlags: [String] = ["--cluster.peer-timeout=5s", "--cluster.pushpull-interval=2s"]
    /// Alertmanager saves its log of sent notifications only at this interval, and at a clean shutdown. If an alert is missing from that
    /// log, Alertmanager sends no resolved notification for it.
    static let savingFlag: String = "--data.maintenance-interval=15s"

    private static let targetWarnings: String =
        #"alertname=~"QuorumServer(\#(WarningRow.all.map { $0.alert.trimmingPrefix("QuorumServer") }.joined(separator: "|")))""#
    private static let waiting: String = #"alertname="\#(WarningRow.waiting.alert)""#
    /// A comment in the bundled routes. It marks the end of the route for targets with a lower severity, where owners' routes are inserted.
    private static let ownersHeading: String = "# Add a route for each owner"
    /// A comment in the bundled routes. It marks the end of the route for lower-severity targets that wait for a parent.
    private static let waitingHeading: String = "# Other targets that have waited"
    private static let maximumDestinations: Int = 16
    private static let ownersExample: String = #"# - {matchers: [team="db"], receiver: db-pager}"#

    /// Fills in the bundled routes with the receivers, the owners and the heartbeat.
    ///
    /// - Parameter warnings: the receivers of warnings, by default the same as `pages`.
    init(
        pages: [Receiver], warnings: [Receiver]? = nil, owners: [OwnerRoute] = [], heartbeat: ReceiverURL? = nil,
        existingSwitch: String? = nil, defaults: ReceiverDefaults = ReceiverDefaults()
    ) throws(SetupError) {
        let example: [String] = Bundled.routes.split(separator: "\n").map(String.init)
        route = try Self.block(under: "route:", in: example)
        inhibitRules = try Self.block(under: "inhibit_rules:", in: example)
        guard route.contains(where: { $0.hasSuffix(Self.ownersExample) }) else { throw SetupError("the bundled routes lack the owners") }
        // `QuorumServerWaiting` is a warning that is sent in place of a page. So route it to the pager if warnings have no receiver.
        if warnings?.isEmpty == true, let waiting = route.firstIndex(where: { $0.contains(Self.waiting) }) {
            route[waiting + 1].replace("receiver: tickets", with: "receiver: pager")
        }
        self.owners = owners
        let people: [Receiver] = pages + (warnings ?? []) + owners.flatMap { $0.receivers + ($0.warnings ?? []) }
        if let heartbeat, people.contains(where: { $0.posts(to: heartbeat) }) {
            throw SetupError("--heartbeat is the same as --notify; it gets a request every minute, so give it a dead man's switch")
        }
        hasOwnSyntax = people.contains { $0.text == nil && $0.existingName == nil }
        requirement = people.map(\.requirement).max() ?? .base
        var receivers: [(name: String, lines: [String])] = [
            ("pager", try Self.lines(pages, isUrgent: true, defaults)),
            ("tickets", try Self.lines(warnings ?? pages, isUrgent: false, defaults)),
            ("watchdog", []), ("heartbeat", Self.lines(heartbeat: heartbeat, apartFrom: people, defaults)), ("nobody", []),
        ]
        let builtIn: Int = receivers.count
        var existing: [String: String] = [:]
        existing["pager"] = pages.first?.existingName
        existing["tickets"] = (warnings ?? pages).first?.existingName
        existing["heartbeat"] = existingSwitch
        var audiences: [(title: String, receivers: [Receiver])] = [
            (warnings == nil ? "Pages and warnings" : "Pages", pages), ("Warnings", warnings ?? []),
        ]
        for owner in owners {
            for (name, list, isUrgent) in [(owner.name, Optional(owner.receivers), true), (owner.warningsReceiver, owner.warnings, false)] {
                guard let list else { continue }
                let lines: [String] = try Self.lines(list, isUrgent: isUrgent, defaults)
                // An owner can be listed again, with other matchers.
                if receivers[builtIn...].contains(where: { $0 == (name, lines) }), existing[name] == list.first?.existingName { continue }
                guard !receivers.contains(where: { $0.name == name }) else {
                    throw SetupError("\(name.quoted) cannot name this owner, because another receiver has that name")
                }
                receivers.append((name, lines))
                existing[name] = list.first?.existingName
                audiences.append(("\(isUrgent ? "Pages" : "Warnings") for \(owner.name)", list))
            }
        }
        guard existing.isEmpty || defaults.global == nil else {
            throw SetupError("{receiver: NAME} needs existing-alertmanagers, because the generated ones have no other receivers")
        }
        guard existingSwitch == nil || !people.contains(where: { $0.existingName == existingSwitch }) else {
            throw SetupError("heartbeat names a receiver of people; it gets a request every minute, so give it a dead man's switch")
        }
        self.receivers = receivers.filter { existing[$0.name] == nil }
        self.existing = existing
        let formats: [String] = audiences.filter { !$0.receivers.isEmpty }.map {
            "\($0.title) go to: \($0.receivers.map(\.summary).joined(separator: ", "))"
        }
        ineffective = owners.indices.flatMap { owners[$0].ineffective(after: owners[..<$0]) }
        notes = formats + Set(people.compactMap(\.warning)).sorted() + owners.flatMap(\.notes) + ineffective.map { "Warning: " + $0 }
    }

    /// Increases `group_wait` in the routes for targets, so that targets that go down later in an incident join the same notification.
    mutating func lengthenTargetWait(bySeconds seconds: Int) {
        route = route.map { $0.replacing("group_wait: 7s", with: "group_wait: \(7 + seconds)s") }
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

    /// The configuration to merge into an existing Alertmanager. One route takes only this program's alerts, and the receivers' names have
    /// a prefix, so that they clash with no others.
    var toMerge: String {
        """
        # Add each of these four lists to the same list in your Alertmanager's configuration, and copy the template beside it.
        # The receivers' URLs are secrets. Their http_config replaces your global one, so copy a proxy or a CA into it.
        # Put the route first, because the first one that matches wins. For mail, set a full name as the global smtp_hello.

        templates:
          - \(Self.mergedTemplateName)

        route:
          routes:
            - matchers: [alertname=~"Quorum.+"]
        \(routeLines(prefix: "quorum-").map { "    " + $0 }.joined(separator: "\n"))

        receivers:
        \(receiverLines(prefix: "quorum-").joined(separator: "\n"))

        inhibit_rules:
        \(inhibitRules.joined(separator: "\n"))
        """
    }

    private func routeLines(prefix: String) -> [String] {
        // Give a route for warnings to every owner up to the last one that has `warnings`. The first matching owner must win, so an earlier
        // owner without a route would lose its targets' warnings to a later owner.
        let warned: ArraySlice<OwnerRoute> = owners.prefix(owners.lastIndex { $0.warnings != nil }.map { $0 + 1 } ?? 0)
        let named: (String) -> String = { existing[$0] ?? prefix + $0 }
        let lines: [String] = route.flatMap { line -> [String] in
            let indent: String = String(line.prefix { $0 == " " })
            let start: String = indent + "receiver: "
            if line.hasPrefix(start) { return [start + YAMLValue.text(named(String(line.dropFirst(start.count)))).flow] }
            if line.hasSuffix(Self.ownersExample) {
                return [line.replacing(" receiver: ", with: " receiver: " + prefix)]
                    + owners.flatMap { $0.pageLines(waiting: Self.waiting, named: named) }.map { indent + $0 }
            }
            let followsTickets: Bool = [Self.ownersHeading, Self.waitingHeading].contains { line.hasPrefix(indent + $0) }
            guard followsTickets, !warned.isEmpty else { return [line] }
            let children: [String] = warned.map { "\(indent)    " + $0.line(receiver: named($0.warningsReceiver)) }
            return ["\(indent)  routes:"] + children + [line]
        }
        return lines + warned.map { "    " + $0.line(receiver: named($0.warningsReceiver), alsoMatching: [Self.targetWarnings]) }
    }

    private func receiverLines(prefix: String) -> [String] {
        receivers.flatMap { name, lines -> [String] in
            // Quote an owner's name, because YAML would not read `no` or `007` as a string.
            let isOwner: Bool = owners.contains { $0.name == name }
            return ["  - name: " + (isOwner ? yamlText(prefix + name) : prefix + name)] + lines.map { "    " + $0 }
        }
    }

    /// The receivers as YAML lines, with one `NAME_configs` list for each integration.
    private static func lines(_ receivers: [Receiver], isUrgent: Bool, _ defaults: ReceiverDefaults) throws(SetupError) -> [String] {
        guard receivers.count <= maximumDestinations else {
            throw SetupError("\(receivers.count) receivers get the same notifications; allowed: at most \(maximumDestinations)")
        }
        var lines: [String] = []
        for (position, receiver) in receivers.enumerated() where receiver.existingName == nil {
            guard !receivers[..<position].contains(receiver) else { throw SetupError("receiver number \(position + 1) is given twice") }
            guard !receivers[..<position].contains(where: { $0.integration == receiver.integration }) else { continue }
            lines.append("\(receiver.integration)_configs:")
            lines += receivers.filter { $0.integration == receiver.integration }.flatMap { $0.lines(isUrgent: isUrgent, defaults) }.map {
                "  " + $0
            }
        }
        return lines
    }

    /// The YAML lines of the heartbeat's receiver, if possible with an integration that no other receiver uses. Alertmanager counts
    /// failures by integration, so only then can a node tell a failing dead man's switch from a failing pager. Each of the `choices` posts
    /// JSON to any URL, and accepts any 2xx response.
    private static func lines(heartbeat: ReceiverURL?, apartFrom people: [Receiver], _ defaults: ReceiverDefaults) -> [String] {
        let url: String = yamlText(heartbeat?.text ?? "https://switch.example/quorum")
        let choices: [(integration: String, settings: String)] = [
            ("webhook", "url: \(url)"), ("discord", "webhook_url: \(url)"), ("pagerduty", "url: \(url), routing_key: none"),
            ("webex", "api_url: \(url), room_id: none, \(defaults.webexHTTP)"),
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
