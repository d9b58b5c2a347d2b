/// What setup.yml adds to the generated configuration of Alertmanager, in Alertmanager's own syntax.
///
/// A receiver is identified by its name, and a route by its matchers. If it matches a generated one, its keys replace the generated keys. A
/// new route is inserted after its predecessor in setup.yml, or else first. Other lists are appended to the generated ones.
struct RouteChanges: Sendable {
    let document: YAMLValue

    static let keys: [String] = ["global", "templates", "route", "receivers", "inhibit_rules", "time_intervals", "mute_time_intervals"]

    /// The keys of a route. Source: Alertmanager 0.25 to 0.34, config/config.go.
    private static let routeKeys: [String] = [
        "receiver", "group_by", "match", "match_re", "matchers", "mute_time_intervals", "active_time_intervals", "continue", "routes",
        "group_wait", "group_interval", "repeat_interval", "labels",
    ]
    private static let ruleKeys: [String] =
        ["name", "equal"] + ["source", "target"].flatMap { ["\($0)_match", "\($0)_match_re", "\($0)_matchers"] }
    private static let receiverKeys: [String] =
        ["name", "labels"]
        + [
            "discord", "email", "incidentio", "jira", "mattermost", "msteams", "msteamsv2", "opsgenie", "pagerduty", "pushover",
            "rocketchat", "slack", "sns", "telegram", "victorops", "webex", "webhook", "wechat",
        ].map { $0 + "_configs" }

    /// Merges the changes into the generated configuration, and returns the resulting YAML.
    ///
    /// - Parameter path: the path of setup.yml, for error messages.
    func applied(to generated: String, path: String) throws(SetupError) -> String {
        guard !document.isEmpty else { return generated }
        var whole: YAMLValue = try YAMLValue.read(Array(generated.utf8), path: "the generated routes")
        for entry in document.entries where !entry.value.isEmpty {
            let former: YAMLValue = whole[entry.key] ?? .nothing
            guard entry.value.isMap == ["global", "route"].contains(entry.key) else {
                throw SetupError("\(path):\(entry.value.line): \(entry.key) does not have the form that it has in alertmanager.yml")
            }
            switch entry.key {
            case "global": whole[entry.key] = entry.value
            case "route": whole[entry.key] = try RouteChanges.route(former, with: entry.value, path: path)
            case "receivers": whole[entry.key] = .list(RouteChanges.receivers(former.items, with: entry.value.items))
            default: whole[entry.key] = .list(former.items + entry.value.items)
            }
        }
        let reader: SetupReader = SetupReader(path: path)
        for receiver in document["receivers"]?.items ?? [] { try reader.checkSpelling(receiver, of: RouteChanges.receiverKeys) }
        for rule in document["inhibit_rules"]?.items ?? [] { try reader.checkSpelling(rule, of: RouteChanges.ruleKeys) }
        let names: [String] = whole["receivers"]?.items.compactMap { $0["name"]?.text } ?? []
        try RouteChanges.check(document["route"] ?? .nothing, receivers: names, reader)
        let heading: [String] = generated.split(separator: "\n").prefix { $0.hasPrefix("#") }.map(String.init)
        return (heading + whole.lines).joined(separator: "\n")
    }

    /// Returns the changes that turn the route `original` into `edited`.
    ///
    /// - Parameter lost: collects the parts of `edited` in which a key or a route was removed or moved. setup.yml cannot express such
    ///   edits.
    static func difference(ofRoute edited: YAMLValue, from original: YAMLValue, lost: inout [YAMLValue]) -> YAMLValue {
        var changes: YAMLValue = .map(edited.entries.filter { $0.key != "routes" && original[$0.key] != $0.value })
        let before: [YAMLValue] = original["routes"]?.items ?? []
        let after: [YAMLValue] = edited["routes"]?.items ?? []
        let kept: [[String]?] = after.map(identity).filter(before.map(identity).contains)
        if kept != before.map(identity) { lost.append(edited["routes"] ?? edited) }
        if original.entries.contains(where: { edited[$0.key] == nil }) { lost.append(edited) }
        var routes: [YAMLValue] = []
        for (position, route) in after.enumerated() {
            guard let known = before.first(where: { identity($0) == identity(route) }) else {
                var added: YAMLValue = route
                added["receiver"] = route["receiver"] ?? edited["receiver"] ?? .text("tickets")
                routes.append(added)
                continue
            }
            let inner: YAMLValue = difference(ofRoute: route, from: known, lost: &lost)
            let precedesNew: Bool = after[(position + 1)...].prefix(1).contains { !before.map(identity).contains(identity($0)) }
            guard !inner.isEmpty || precedesNew else { continue }
            routes.append(.map(known.entries.filter { $0.key == "matchers" } + inner.entries.filter { $0.key != "matchers" }))
        }
        if !routes.isEmpty { changes["routes"] = .list(routes) }
        return changes
    }

    private static func route(_ generated: YAMLValue, with changes: YAMLValue, path: String) throws(SetupError) -> YAMLValue {
        var result: YAMLValue = generated
        for entry in changes.entries where entry.key != "routes" { result[entry.key] = entry.value }
        var routes: [YAMLValue] = generated["routes"]?.items ?? []
        // Match changes only against generated routes. Several of the user's routes may have the same matchers, with `continue`, and must
        // not be merged.
        var known: [[String]?] = routes.map(identity)
        var next: Int = 0
        for change in changes["routes"]?.items ?? [] {
            if let matchers = identity(change), let position = known.firstIndex(of: matchers) {
                routes[position] = try route(routes[position], with: change, path: path)
                next = position + 1
                continue
            }
            guard change["receiver"] != nil else {
                throw SetupError("\(path):\(change.line): no generated route has these matchers, and a new route needs a receiver")
            }
            routes.insert(change, at: next)
            known.insert(nil, at: next)
            next += 1
        }
        if !routes.isEmpty { result["routes"] = .list(routes) }
        return result
    }

    private static func check(_ route: YAMLValue, receivers: [String], _ reader: SetupReader) throws(SetupError) {
        try reader.checkSpelling(route, of: routeKeys)
        if let value = route["receiver"], let name = value.text, !name.isEmpty, !receivers.contains(name) {
            throw reader.error(value, "no receiver has this name; allowed: \(receivers.joined(separator: ", "))")
        }
        for child in route["routes"]?.items ?? [] { try check(child, receivers: receivers, reader) }
    }

    private static func receivers(_ generated: [YAMLValue], with changes: [YAMLValue]) -> [YAMLValue] {
        var result: [YAMLValue] = generated
        for change in changes {
            guard let position = result.firstIndex(where: { $0["name"] == change["name"] }) else {
                result.append(change)
                continue
            }
            for entry in change.entries { result[position][entry.key] = entry.value }
        }
        return result
    }

    private static func identity(_ route: YAMLValue) -> [String]? {
        route["matchers"]?.items.compactMap { $0.text?.filter { $0 != " " && $0 != "\"" } }.sorted()
    }
}
