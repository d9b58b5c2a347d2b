/// Gives each server of mail or Telegram a receiver and routes of its own, such as `pager-email` beside `pager`.
///
/// Alertmanager has no timeout for mail and Telegram, and a group's next notification waits for all integrations of its receiver. So a
/// server that hangs would block the receiver's other pages.
///
/// A route's copy goes before the original, with `continue`.
/// The original thus keeps its group keys, by which a pager identifies its open incidents.
struct SeparateReceivers {
    private var receivers: [YAMLValue] = []
    /// The names of the new receivers, by the name of the receiver that they were split from.
    private var parts: [String: [String]] = [:]
    private let nobody: String

    /// The integrations without a timeout, each with the setting that names its server.
    /// Source: Alertmanager 0.25 to 0.34, notify/email and notify/telegram.
    private static let withoutDeadline: [(integration: String, server: String)] = [("email", "smarthost"), ("telegram", "api_url")]

    /// Returns the configuration with separate receivers and routes for mail and Telegram.
    ///
    /// - Parameter prefix: the prefix of the generated receivers' names. It is set only for `AlertmanagerRoutes.toMerge`, whose routes are
    ///   nested one level deeper.
    static func applied(to configuration: String, prefix: String = "") throws(SetupError) -> String {
        var whole: YAMLValue = try YAMLValue.read(Array(configuration.utf8), path: "the generated routes")
        let separate: SeparateReceivers = SeparateReceivers(whole["receivers"]?.items ?? [], nobody: prefix + "nobody")
        guard !separate.parts.isEmpty, let root = whole["route"] else { return configuration }
        if prefix.isEmpty {
            whole["route"] = separate.top(root)
        } else {
            whole["route"]?["routes"] = .list(root.children.map(separate.top))
        }
        whole["receivers"] = .list(separate.receivers)
        let heading: [String] = configuration.split(separator: "\n").prefix { $0.hasPrefix("#") }.map(String.init)
        let reason: String = "# Mail and Telegram have receivers and routes of their own, so that a server that hangs holds up nobody else."
        return (heading + [reason] + whole.lines).joined(separator: "\n")
    }

    private init(_ all: [YAMLValue], nobody: String) {
        self.nobody = nobody
        var taken: Set<String> = Set(all.compactMap { $0["name"]?.text })
        for receiver in all {
            var rest: YAMLValue = receiver
            var servers: [(integration: String, items: [YAMLValue])] = Self.servers(of: receiver)
            for one in servers { rest[one.integration + "_configs"] = nil }
            if !servers.isEmpty, !rest.entries.contains(where: { $0.key.hasSuffix("_configs") && !$0.value.isEmpty }) {
                let first: (integration: String, items: [YAMLValue]) = servers.removeFirst()
                rest[first.integration + "_configs"] = .list(first.items)
            }
            receivers.append(rest)
            let name: String = receiver["name"]?.text ?? ""
            for (integration, items) in servers {
                var own: String = "\(name)-\(integration)"
                var number: Int = 2
                while !taken.insert(own).inserted {
                    own = "\(name)-\(integration)-\(number)"
                    number += 1
                }
                var part: YAMLValue = .nothing
                part["name"] = .text(own)
                part[integration + "_configs"] = .list(items)
                receivers.append(part)
                parts[name, default: []].append(own)
            }
        }
    }

    private static func servers(of receiver: YAMLValue) -> [(integration: String, items: [YAMLValue])] {
        withoutDeadline.flatMap { integration, key -> [(integration: String, items: [YAMLValue])] in
            let items: [YAMLValue] = receiver[integration + "_configs"]?.items ?? []
            var seen: Set<String?> = []
            return items.map { $0[key]?.text }.filter { seen.insert($0).inserted }.map { server in
                (integration, items.filter { $0[key]?.text == server })
            }
        }
    }

    /// Adds the routes for the split-off receivers below the root route. A route is normally copied as its own sibling, but the root cannot
    /// have siblings. So if the root's receiver was split, a catch-all child is appended and copied instead.
    private func top(_ route: YAMLValue) -> YAMLValue {
        let name: String = route["receiver"]?.text ?? ""
        var result: YAMLValue = route
        var last: YAMLValue = .nothing
        last["receiver"] = .text(name)
        last.children = route.children.filter { $0["continue"] != nil }.map(discarding)
        result.children = (route.children + (parts[name] == nil ? [] : [last])).flatMap { withCopies($0, inheriting: name) }
        return result
    }

    private func withCopies(_ route: YAMLValue, inheriting inherited: String) -> [YAMLValue] {
        let name: String = route["receiver"]?.text.flatMap { $0.isEmpty ? nil : $0 } ?? inherited
        var original: YAMLValue = route
        var copy: YAMLValue = route
        original.children = route.children.flatMap { withCopies($0, inheriting: name) }
        copy["continue"] = .text("true")
        copy.children = route.children.map(discarding)
        return parts[name, default: []].map { part -> YAMLValue in
            copy["receiver"] = .text(part)
            return copy
        } + [original]
    }

    /// Returns a route with the same matchers as `route`, whose receiver discards the alerts.
    private func discarding(_ route: YAMLValue) -> YAMLValue {
        .map(route.entries.filter { ["matchers", "match", "match_re"].contains($0.key) } + [.init(key: "receiver", value: .text(nobody))])
    }
}

extension YAMLValue {
    /// The child routes, if this value is a route.
    fileprivate var children: [YAMLValue] {
        get { self["routes"]?.items ?? [] }
        set { self["routes"] = newValue.isEmpty ? nil : .list(newValue) }
    }
}
