import DocumentFiles
import ExporterConfiguration

/// Reads the parts of setup.yml. Each error has its line.
struct SetupReader {
    let path: String
    var secrets: SecretFiles = SecretFiles()

    func error(_ value: YAMLValue, _ text: String) -> SetupError { SetupError("\(path):\(max(1, value.line)): \(text)\(value.hint)") }

    func check(_ value: YAMLValue, hasOnly keys: [String]) throws(SetupError) {
        guard value.isMap || value.isEmpty else { throw error(value, "holds a value; allowed: the keys \(keys.joined(separator: ", "))") }
        guard let unknown = value.entries.first(where: { !keys.contains($0.key) }) else { return }
        // Quote the key only if it is a plain word, because a missing dash or space can turn a secret into a key.
        let isWord: Bool = unknown.key.allSatisfy { $0.isLetter || $0.isNumber || "._-".contains($0) }
        let guess: String = NearestName.suggestion(unknown.key, among: keys)
        throw error(
            unknown.value,
            "\(isWord ? unknown.key.quoted : "this") is not a known key"
                + (guess.isEmpty ? "; allowed: \(keys.joined(separator: ", "))" : guess))
    }

    /// Refuses an unknown key only if it resembles a known one, because a later Alertmanager may have more keys.
    /// The installer checks the rest.
    func checkSpelling(_ value: YAMLValue, of keys: [String]) throws(SetupError) {
        let distant: [String] = value.entries.map(\.key).filter { key in !keys.contains { NearestName.edits(from: key, to: $0) <= 2 } }
        try check(.map(value.entries.filter { !distant.contains($0.key) }), hasOnly: keys)
    }

    func text(_ value: YAMLValue, _ key: String) throws(SetupError) -> String {
        guard let text = value.text else { throw error(value, "\(key) is not one value; allowed: a text, in quotes if it has brackets") }
        return text
    }

    func boolean(_ value: YAMLValue, _ key: String) throws(SetupError) -> Bool {
        guard let flag = Bool(value.text ?? "") else { throw error(value, "\(key) is not a boolean; allowed: true or false") }
        return flag
    }

    func texts(_ value: YAMLValue?, _ key: String) throws(SetupError) -> [String] {
        try (value?.items ?? []).map { item throws(SetupError) in try text(item, "an element of \(key)") }
    }

    func machines(_ value: YAMLValue) throws(SetupError) -> [Machine] {
        guard value.isMap, value["machines"] == nil, value["cluster"] == nil, !value.isEmpty else {
            throw error(value, "machines is missing or no mapping; allowed: a line NAME: HOST for each machine")
        }
        let arguments: [String] = try value.entries.map { entry throws(SetupError) in
            "\(entry.key)=\(try text(entry.value, "the host of \(entry.key.quoted)"))"
        }
        return try located(value) { () throws(SetupError) in try Machine.all(arguments) }
    }

    /// Builds Alertmanager's routes from the keys `notify`, `warnings`, `owners` and `heartbeat`.
    ///
    /// - Parameter fixedLabels: the labels that all alerts have, each as `NAME=VALUE`.
    func routes(_ document: YAMLValue, defaults: ReceiverDefaults, fixedLabels: [String]) throws(SetupError) -> AlertmanagerRoutes {
        let pages: [Receiver] = try receivers(document["notify"], "notify")
        let warnings: [Receiver]? = document["warnings"] == nil ? nil : try receivers(document["warnings"], "warnings")
        let owners: [OwnerRoute] = try (document["owners"]?.items ?? []).map { item throws(SetupError) in try owner(item, fixedLabels) }
        let existingSwitch: String? = try document["heartbeat"].flatMap { value throws(SetupError) in try existingName(value) }
        let heartbeat: ReceiverURL? = existingSwitch == nil ? try self.heartbeat(document["heartbeat"] ?? .nothing) : nil
        do throws(SetupError) {
            return try AlertmanagerRoutes(
                pages: pages, warnings: warnings, owners: owners, heartbeat: heartbeat, existingSwitch: existingSwitch, defaults: defaults)
        } catch {
            throw SetupError("\(path): " + error.description.replacing("--", with: ""))
        }
    }

    func flags(_ value: YAMLValue?) throws(SetupError) -> [String] {
        try (value?.items ?? []).map { item throws(SetupError) in
            let flag: String = try text(item, "a flag")
            guard flag.wholeMatch(of: /--[a-z][a-z0-9.\-]*(=[A-Za-z0-9._\-:\/,=\[\]@%+]*)?/.matchingSemantics(.unicodeScalar)) != nil else {
                throw error(item, "this is not a flag; allowed: --name or --name=value, without spaces or quotes")
            }
            return flag
        }
    }

    func settings(_ document: YAMLValue, of machines: [Machine]) throws(SetupError) -> [String: NodeSettings] {
        let common: NodeSettings = try settings(document["settings"])
        let own: YAMLValue = document["machine-settings"] ?? .nothing
        try check(own, hasOnly: machines.map(\.name))
        var all: [String: NodeSettings] = [:]
        for machine in machines { all[machine.name] = common.overridden(by: try settings(own[machine.name])) }
        return all
    }

    private func settings(_ value: YAMLValue?) throws(SetupError) -> NodeSettings {
        let settings: NodeSettings = try NodeSettings(value ?? .nothing, path: path)
        if let entry = settings.entries.first(where: { NodeSettings.generatedKeys.contains($0.key) }) {
            let advice: String = entry.key == "storage.path" ? ". " + InstalledService.otherDiskAdvice : ""
            throw error(entry.value, "\(entry.key) cannot be set, because init chooses it" + advice)
        }
        return settings
    }

    private func owner(_ value: YAMLValue, _ fixedLabels: [String]) throws(SetupError) -> OwnerRoute {
        try check(value, hasOnly: ["name", "matchers", "notify", "warnings"])
        guard let name = value["name"]?.text, value["notify"] != nil else {
            throw error(value, "an owner needs name, matchers and notify. To tell nobody, write notify: []")
        }
        let matchers: [String] = try texts(value["matchers"], "matchers")
        let warnings: [Receiver]? = value["warnings"] == nil ? nil : try self.receivers(value["warnings"], "warnings")
        let receivers: [Receiver] = try receivers(value["notify"], "notify")
        return try located(value) { () throws(SetupError) in
            try OwnerRoute(name: name, matchers: matchers, receivers: receivers, warnings: warnings, fixedLabels: fixedLabels)
        }
    }

    private func heartbeat(_ value: YAMLValue) throws(SetupError) -> ReceiverURL? {
        let (content, flag): (YAMLValue, String) = secrets.content(of: value) ?? (value, "\(path):\(value.line): heartbeat")
        guard !content.isEmpty else { return nil }
        guard let text = content.text else { throw SetupError("\(flag) is not one URL; allowed: a URL, or {file: PATH} with one") }
        return try ReceiverURL(text, flag: flag)
    }

    private func receivers(_ value: YAMLValue?, _ key: String) throws(SetupError) -> [Receiver] {
        var all: [Receiver] = []
        for item in value?.items ?? [] {
            if let (content, shown) = secrets.content(of: item) {
                for inner in content.items { all += try receivers(of: inner, flag: shown) }
            } else if let name = try existingName(item) {
                guard value?.items.count == 1 else {
                    throw error(item, "an existing receiver must be the only entry of \(key), because a route has one receiver")
                }
                all.append(Receiver(existing: name))
            } else {
                all += try receivers(of: item, flag: "\(path):\(item.line): \(key)")
            }
        }
        return all
    }

    /// The name in an item `{receiver: NAME}`, or nil for any other item.
    private func existingName(_ item: YAMLValue) throws(SetupError) -> String? {
        guard let value = item["receiver"] else { return nil }
        try check(item, hasOnly: ["receiver"])
        guard let name = value.text, !name.isEmpty else { throw error(item, "receiver has no name; allowed: a receiver that you have") }
        return name
    }

    private func receivers(of item: YAMLValue, flag: String) throws(SetupError) -> [Receiver] {
        if let text = item.text { return [try Receiver(text, flag: flag)] }
        guard !item.entries.isEmpty, item.entries.allSatisfy({ $0.key.hasSuffix("_configs") }) else {
            throw SetupError(
                "\(flag): this is not a receiver; allowed: a URL, {file: PATH}, {receiver: NAME}, "
                    + "or a key of Alertmanager's such as opsgenie_configs")
        }
        var all: [Receiver] = []
        for entry in item.entries {
            for settings in entry.value.items {
                all.append(try Receiver(integration: String(entry.key.dropLast(8)), settings: settings.flow, flag: flag))
            }
        }
        return all
    }

    private func located<Value>(_ value: YAMLValue, _ read: () throws(SetupError) -> Value) throws(SetupError) -> Value {
        do throws(SetupError) {
            return try read()
        } catch {
            throw self.error(value, error.description)
        }
    }
}
