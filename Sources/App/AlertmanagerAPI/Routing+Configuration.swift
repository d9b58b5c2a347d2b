package import Alerting
import DocumentFiles
import RegularExpressions

extension Routing {
    /// Parses the YAML configuration that Alertmanager's status contains. Returns nil if the text is not a valid configuration, or if a
    /// route's matcher cannot be parsed. The text is Alertmanager's own serialisation, not the user's file, so each item of a `matchers`
    /// list holds exactly one matcher.
    init?(configuration: String) {
        let root: DocumentNode
        do {
            root = try YAMLReader.read(Array(configuration.utf8)).root
        } catch {
            return nil
        }
        guard let route = root["route"].flatMap({ Route($0, inheriting: Route()) }), let listed = root["receivers"] else { return nil }
        let suffix: String = "_configs"
        let receivers: [Receiver] = listed.items.map { receiver in
            let used: [DocumentEntry] = receiver.entries.filter { $0.key.hasSuffix(suffix) && !$0.value.items.isEmpty }
            let skipping: [DocumentEntry] = used.filter { $0.value.items.contains { $0["send_resolved"]?.boolean != true } }
            func names(_ entries: [DocumentEntry]) -> [String] { entries.map { String($0.key.dropLast(suffix.count)) } }
            let items: [DocumentEntry] = used.flatMap { repeatElement($0, count: $0.value.items.count) }
            return Receiver(
                name: receiver["name"]?.word ?? "", integrations: names(used), skippingResolves: names(skipping), items: names(items))
        }
        self.init(root: route, receivers: receivers)
        // Stop at the first inhibit rule that cannot be parsed. Rules are numbered by position, so skipping one would give the later rules
        // wrong numbers.
        for rule in root["inhibit_rules"]?.items ?? [] {
            guard let source = LabelFilter(rule, prefix: "source_"), let target = LabelFilter(rule, prefix: "target_") else { break }
            inhibitRules.append(InhibitRule(source: source, target: target, equal: rule["equal"]?.items.map(\.word) ?? []))
        }
    }
}

extension Routing.Route {
    /// Parses a route and its child routes. Returns nil if a matcher cannot be parsed, because a guess could name the wrong receiver.
    fileprivate init?(_ node: DocumentNode, inheriting parent: Routing.Route) {
        self = parent
        guard let own = LabelFilter(node) else { return nil }
        filter = own
        receiver = node["receiver"]?.word ?? receiver
        continues = node["continue"]?.boolean ?? false
        groupWait = node["group_wait"]?.duration ?? groupWait
        repeatInterval = node["repeat_interval"]?.duration ?? repeatInterval
        groupInterval = node["group_interval"]?.duration ?? groupInterval
        children = []
        groupBy = node["group_by"]?.items.map(\.word) ?? groupBy
        let inherited: Routing.Route = self
        for item in node["routes"]?.items ?? [] {
            guard let child = Routing.Route(item, inheriting: inherited) else { return nil }
            children.append(child)
        }
    }
}

extension Silence.Matcher {
    /// Parses a matcher as Alertmanager prints it, such as `severity="critical"`.
    /// Source: Alertmanager, `Matcher.String` in pkg/labels/matcher.go.
    fileprivate init?(written text: String) {
        var rest: Substring.UnicodeScalarView = text[...].unicodeScalars
        func quoted() -> String? {
            guard rest.popFirst() == "\"" else { return nil }
            var value: String = ""
            while let next = rest.popFirst() {
                if next == "\"" { return value }
                value.unicodeScalars.append(next != "\\" ? next : rest.popFirst().map { $0 == "n" ? "\n" : $0 } ?? next)
            }
            return nil
        }
        func taken(while fits: (Unicode.Scalar) -> Bool) -> String {
            let part: Substring.UnicodeScalarView = rest.prefix(while: fits)
            rest = rest[part.endIndex...]
            return String(part)
        }
        let name: String? = text.hasPrefix("\"") ? quoted() : taken { $0 != "=" && $0 != "!" }
        let kind: String = taken { $0 != "\"" }
        guard let name, ["=", "!=", "=~", "!~"].contains(kind), let value = quoted() else { return nil }
        self.init(name: name, value: value, isRegex: kind.hasSuffix("~"), isEqual: kind.hasPrefix("="))
    }
}

extension LabelFilter {
    /// The matchers of a route, or of one side of an inhibit rule. Nil if one cannot be read.
    fileprivate init?(_ node: DocumentNode, prefix: String = "") {
        var matchers: [Silence.Matcher] = ["match", "match_re"].flatMap { key in
            (node[prefix + key]?.entries ?? []).map { Silence.Matcher(name: $0.key, value: $0.value.word, isRegex: key == "match_re") }
        }
        for item in node[prefix + "matchers"]?.items ?? [] {
            guard let matcher = Silence.Matcher(written: item.word) else { return nil }
            matchers.append(matcher)
        }
        self.init(matchers, compile: LabelFilter.re2)
    }

    package static let re2: Compiler = { pattern in
        do {
            let expression: RegularExpression = try RegularExpression(pattern)
            return { expression.matches($0) }
        } catch {
            return nil
        }
    }
}

extension DocumentNode {
    fileprivate var entries: [DocumentEntry] { if case .map(let entries) = content { entries } else { [] } }
    fileprivate var items: [DocumentNode] { if case .list(let items) = content { items } else { [] } }
    fileprivate var word: String { if case .text(let text) = content { text } else { "" } }

    fileprivate subscript(key: String) -> DocumentNode? { entries.last { $0.key == key }?.value }

    /// The value as a duration, such as `1d12h`. Milliseconds are ignored.
    fileprivate var duration: Duration {
        let units: [Character: Int] = ["y": 365 * 86_400, "w": 7 * 86_400, "d": 86_400, "h": 3_600, "m": 60, "s": 1]
        let parts: [Substring] = word.split(whereSeparator: \.isNumber)
        return zip(word.split(whereSeparator: \.isLetter), parts).reduce(.zero) { sum, part in
            sum + .seconds(Int(Int32(part.0) ?? 0) * (part.1.count == 1 ? part.1.first.flatMap { units[$0] } ?? 0 : 0))
        }
    }
}
