extension Takeover {
    private static let routesPath: String = "/etc/prometheus/alertmanager.yml"
    private static let mergedPath: String = "alertmanager/routes.yml"

    /// Carries over the receivers, the routes and Alertmanager's flags.
    mutating func carryRoutes() throws(SetupError) {
        let paths: [String] = plain.runsAlertmanager ? present.map { $0.name + Takeover.routesPath } : [Takeover.mergedPath]
        guard let path = paths.first(where: directory.has), var edited = try directory.yaml(path) else { return }
        for other in paths where directory.has(other) {
            guard try directory.yaml(other) != edited else { continue }
            try edits.compare(other, with: try directory.text(path) ?? "")
            edits.add(other, "differs from \(directory.shown(path))")
        }
        let original: YAMLValue = try YAMLValue.read(Array(Bundled.formerRoutes.utf8), path: "the routes of 0.3")
        if !plain.runsAlertmanager {
            edited = Takeover.unmerged(edited)
            try edits.compare("alertmanager/" + AlertmanagerRoutes.mergedTemplateName, with: Bundled.formerTemplate)
        }
        var receivers: [YAMLValue] = edited["receivers"]?.items ?? []
        var route: YAMLValue = edited["route"] ?? .nothing
        carryPeople(from: &receivers)
        carryOwners(from: &route, &receivers, original: original["route"] ?? .nothing)
        var lost: [YAMLValue] = edited.entries.filter { !RouteChanges.keys.contains($0.key) }.map(\.value)
        var changes: YAMLValue = edited
        changes["route"] = RouteChanges.difference(ofRoute: route, from: original["route"] ?? .nothing, lost: &lost)
        changes["receivers"] = .list(receivers.filter { original["receivers"]?.items.contains($0) != true })
        for key in ["templates", "inhibit_rules"] {
            let (before, after): ([YAMLValue], [YAMLValue]) = (original[key]?.items ?? [], edited[key]?.items ?? [])
            if !before.allSatisfy(after.contains) { lost.append(edited[key] ?? .nothing) }
            changes[key] = .list(after.filter { !before.contains($0) })
        }
        if plain.runsAlertmanager { changes["flags"] = .texts(try addedFlags()) }
        let kept: [YAMLValue.Entry] = changes.entries.filter { !$0.value.isEmpty }
        if plain.runsAlertmanager {
            description.parts["alertmanager"] = .map(kept)
        } else {
            for line in kept.flatMap({ Takeover.lines(of: $0.value) }).sorted() { edits.add(path, line: line) }
        }
        for value in lost {
            edits.add(path, line: value.line)
            edits.add(path, "a generated route, rule or key was removed or moved there, or an unknown one added")
        }
    }

    private mutating func carryPeople(from receivers: inout [YAMLValue]) {
        // If another receiver is a webhook, do not convert the heartbeat's receiver to setup.yml's key `heartbeat`. That key would then
        // generate a different integration, and so change the request's body.
        let hasWebhook: Bool = receivers.contains { $0["name"]?.text != "heartbeat" && $0["webhook_configs"] != nil }
        let pages: YAMLValue = Takeover.destinations(Takeover.take("pager", from: &receivers))
        let warnings: YAMLValue = Takeover.destinations(Takeover.take("tickets", from: &receivers))
        description.parts["notify"] = pages
        if warnings != pages { description.parts["warnings"] = warnings }
        guard !hasWebhook || !plain.runsAlertmanager else { return }
        guard let heartbeat = receivers.first(where: { $0["name"]?.text == "heartbeat" }), heartbeat.entries.count == 2,
            let hooks = heartbeat["webhook_configs"]?.items, hooks.count == 1, let url = hooks[0]["url"]?.text,
            hooks[0].entries.count == 2, hooks[0]["send_resolved"]?.text == "false",
            case .success = Result(catching: { try ReceiverURL(url, flag: "") })
        else { return }
        description.parts["heartbeat"] = .text(url)
        _ = Takeover.take("heartbeat", from: &receivers)
    }

    /// Converts the user's own routes into `owners` of setup.yml. Version 0.3 has two routes for targets, and the user must have appended
    /// the same child routes to both. Does nothing if any child has more than matchers and a receiver.
    private mutating func carryOwners(from route: inout YAMLValue, _ receivers: inout [YAMLValue], original: YAMLValue) {
        var routes: [YAMLValue] = route["routes"]?.items ?? []
        let parents: [YAMLValue] = original["routes"]?.items.filter { $0["routes"] != nil } ?? []
        let positions: [Int] = parents.compactMap { parent in routes.firstIndex { $0["matchers"] == parent["matchers"] } }
        guard positions.count == 2, let generated = parents[0]["routes"]?.items, let all = routes[positions[0]]["routes"]?.items,
            routes[positions[1]]["routes"]?.items == all, all.starts(with: generated)
        else { return }
        var owners: [YAMLValue] = []
        for child in all.dropFirst(generated.count) {
            guard child.entries.count == 2, let matchers = child["matchers"], let name = child["receiver"]?.text,
                !["watchdog", "heartbeat", "nobody"].contains(name), let receiver = receivers.first(where: { $0["name"]?.text == name }),
                case .success = Result(catching: {
                    try OwnerRoute(name: name, matchers: matchers.items.map { $0.text ?? "" }, receivers: [])
                })
            else { return }
            var owner: YAMLValue = .nothing
            (owner["name"], owner["matchers"], owner["notify"]) = (.text(name), matchers, Takeover.destinations(receiver))
            owners.append(owner)
        }
        receivers.removeAll { receiver in owners.contains { $0["name"] == receiver["name"] } }
        for position in positions { routes[position]["routes"] = .list(generated) }
        route["routes"] = .list(routes)
        description.parts["owners"] = .list(owners)
    }

    /// The Alertmanager flags that the user has added on all machines. `--cluster.advertise-address` is left out, because the installer
    /// finds that address on the machine.
    private mutating func addedFlags() throws(SetupError) -> [String] {
        var all: [(path: String, flags: [String])] = []
        for machine in present {
            let path: String = machine.name + "/etc/default/prometheus-alertmanager"
            guard let text = try directory.text(path) else { continue }
            let code: String = text.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("#") }.joined(separator: " ")
            let words: [String] = code.replacing("ARGS=", with: "").split { " \t\\\"".contains($0) }.map(String.init)
            let generated: [String] = SetupGenerator.flags(machine, among: plain.machines)
            let flags: [String] = words.filter { !generated.contains($0) && !$0.hasPrefix("--cluster.advertise-address=") }
            for word in flags where !word.hasPrefix("--") { edits.add(path, "has more than flags of the form --name=value in ARGS") }
            for flag in generated
            where !flag.hasPrefix("--cluster.peer=") && !words.contains(where: { $0.hasPrefix(flag.prefix { $0 != "=" }) }) {
                edits.add(path, "lacks: " + flag)
            }
            all.append((path, flags))
        }
        for (path, flags) in all {
            for flag in flags where !all.allSatisfy({ $0.flags.contains(flag) }) { edits.add(path, "not all machines have " + flag) }
        }
        return all.first?.flags ?? []
    }

    private static func take(_ name: String, from receivers: inout [YAMLValue]) -> YAMLValue {
        receivers.firstIndex { $0["name"]?.text == name }.map { receivers.remove(at: $0) } ?? .nothing
    }

    /// Converts a receiver into entries for setup.yml. An unedited receiver with a URL of Slack's own becomes just that URL, so that it
    /// gets the current default settings. Any other receiver stays in Alertmanager's syntax, because the defaults turn off redirects and
    /// limit the alerts per request, which could break it.
    private static func destinations(_ receiver: YAMLValue) -> YAMLValue {
        .list(
            receiver.entries.filter { $0.key != "name" }.flatMap { entry in
                entry.value.items.map { item in
                    url(of: item, under: entry.key).map(YAMLValue.text) ?? .map([YAMLValue.Entry(key: entry.key, value: .list([item]))])
                }
            })
    }

    private static func url(of item: YAMLValue, under key: String) -> String? {
        guard key == "slack_configs", let url = item["api_url"]?.text else { return nil }
        var generated: YAMLValue = .nothing
        generated["api_url"] = .text(url)
        generated["send_resolved"] = .text("true")
        for (key, name) in [("title", "title"), ("title_link", "link"), ("text", "text")] {
            generated[key] = .text("{{ template \"quorum.\(name)\" . }}")
        }
        guard item == generated, case .success(let receiver) = Result(catching: { try Receiver(url, format: .slack) }) else { return nil }
        return receiver.text == url ? url : nil
    }

    /// Converts the routes to merge, from `alertmanager/routes.yml`, into the form of a whole configuration.
    private static func unmerged(_ merged: YAMLValue) -> YAMLValue {
        func unprefixed(_ value: YAMLValue) -> YAMLValue {
            var result: YAMLValue = value
            if value.isList { result.content = .list(value.items.map(unprefixed)) }
            for entry in value.entries {
                var inner: YAMLValue = unprefixed(entry.value)
                if ["name", "receiver"].contains(entry.key), let name = inner.text {
                    inner.content = .text(String(name.trimmingPrefix("quorum-")))
                }
                result[entry.key] = inner
            }
            return result
        }
        var whole: YAMLValue = unprefixed(merged)
        if var route = whole["route"]?["routes"]?.items.first, whole["route"]?["routes"]?.items.count == 1 {
            route["matchers"] = nil
            whole["route"] = route
        }
        let templates: [YAMLValue] = whole["templates"]?.items ?? []
        whole["templates"] = .list(templates.map { $0.text == AlertmanagerRoutes.mergedTemplateName ? .text("alertmanager.tmpl") : $0 })
        return whole
    }

    /// The line numbers of all scalars in a value.
    private static func lines(of value: YAMLValue) -> [Int] {
        if value.isMap { return value.entries.flatMap { lines(of: $0.value) } }
        return value.isList ? value.items.flatMap(lines) : [value.line]
    }
}
