import Diagnostics
import DocumentFiles

/// Reads one YAML mapping by key and type.
///
///     usesTLS = try section.bool("tls") ?? false
///     tls = try TLSOptions(section.section("tls_config"))
///     if section.has("quic") { section.unsupported("QUIC", key: "quic") }
///
/// An absent key and a null value both read as nil or as empty. A key that nobody has asked for is unknown, so ask for every key.
public final class OptionSection {
    let file: OptionFile
    private let name: String
    private let place: TextPlace
    /// Whether this section's values stay out of `settings`.
    private let isPrivate: Bool
    private var entries: [String: DocumentEntry] = [:]
    private var knownKeys: Set<String> = []
    private var children: [String: [OptionSection]] = [:]
    private var values: [String: String] = [:]
    private var ownObstacle: OptionError?
    private var hasPrivateValue: Bool = false
    var ownSecrets: [Secret] = []

    init(_ node: DocumentNode, name: String, file: OptionFile, isPrivate: Bool) throws(OptionError) {
        self.file = file
        self.name = name
        self.isPrivate = isPrivate
        place = node.place
        file.sectionsLeft -= 1
        guard file.sectionsLeft >= 0 else { throw file.error(nil, "has too many sections, counting those that aliases repeat") }
        switch node.content {
        case .nothing: break
        case .map(let all): for entry in all { entries[entry.key] = entry }
        case .text, .list: throw file.error(node.place, "\(name) is not a mapping; allowed: keys with values, a space after each colon")
        }
    }

    /// Options from a text, for built-in modules and tests.
    public static func parse(_ yaml: String) throws(OptionError) -> OptionSection { try OptionFile(path: "options").root(text: yaml) }

    /// The mapping's keys in ascending order.
    public var keys: [String] { entries.keys.sorted() }

    /// Whether the key has a value other than null.
    public func has(_ key: String) -> Bool { node(key) != nil }

    /// The mapping under a key; an empty one when it is absent.
    public func section(_ key: String) throws(OptionError) -> OptionSection {
        if let known = children[key]?.first { return known }
        let section = try child(node(key) ?? DocumentNode(content: .nothing, place: entries[key]?.place ?? place), key)
        children[key] = [section]
        return section
    }

    /// The list of mappings under a key.
    public func sections(_ key: String) throws(OptionError) -> [OptionSection] {
        if let known = children[key] { return known }
        let sections = try elements(key).map { node throws(OptionError) in try child(node, key) }
        children[key] = sections
        return sections
    }

    // MARK: Findings

    /// Creates an error that makes the whole file invalid. Its message is the key followed by `text`, such as `is missing`. The text must
    /// not quote a value, which may be a secret.
    public func error(_ key: String, _ text: String) -> OptionError {
        file.error(entries[key]?.place ?? place, "\(shown(key)) \(text)")
    }

    /// Advice about an entry that works, but perhaps not as its writer expects.
    public func warn(_ key: String, _ text: String) { file.warn(error(key, text)) }

    /// Says that an entry has no effect.
    public func ignore(_ key: String, _ text: String) { file.warn(error(key, text), as: .ineffective) }

    /// Marks the options as needing a feature that this program lacks, such as `HTTP/3`. The file stays valid.
    public func unsupported(_ feature: String, key: String = "") {
        ownObstacle = ownObstacle ?? file.error(entries[key]?.place ?? place, "\(feature) is not supported")
    }

    /// Marks the options as unusable for a fault that blackbox_exporter finds only when it probes. The file stays valid.
    public func unusable(_ key: String, _ text: String) { ownObstacle = ownObstacle ?? error(key, text) }

    /// Marks the options as unusable because this machine cannot read a file. Another machine may have the file.
    func unreadable(_ key: String, _ text: String) {
        guard ownObstacle == nil else { return }
        unusable(key, text)
        ownObstacle?.isLocal = true
    }

    /// The first reason why the options must not be used, from this section or a nested one.
    public var obstacle: OptionError? { ownObstacle ?? descendants.compactMap(\.obstacle).first }

    /// The secrets that were read from this section and the nested ones.
    public var secrets: [Secret] { ownSecrets + descendants.flatMap(\.secrets) }

    /// Whether a probe with these options may send a credential: a password, a certificate, a body or an unusual header.
    public var maySendCredentials: Bool { hasPrivateValue || !ownSecrets.isEmpty || descendants.contains(where: \.maySendCredentials) }

    /// The options read from this section and the nested ones, independent of order and spelling. Private options appear without values.
    public var settings: [String] {
        var lines = values.map { "\($0)=\($1)" }
        for (key, sections) in children {
            for (index, section) in sections.enumerated() { lines += section.settings.map { "\(key).\(index).\($0)" } }
        }
        return lines.sorted()
    }

    /// Throws for a key that nobody has asked for, also in nested sections. Call this after all options have been read.
    public func rejectUnknownKeys() throws(OptionError) {
        if let key = keys.first(where: { !knownKeys.contains($0) }), let entry = entries[key] {
            // Do not quote a key without a value, because it may be part of a secret: `{password:abc}`, `{password: a,bc}`.
            let what = if case .nothing = entry.value.content { "this" } else { shown(key).quoted }
            let known = knownKeys.sorted()
            var hint = NearestName.of(key, among: known).map { "did you mean \($0)?" } ?? "allowed: \(known.joined(separator: ", "))"
            // The unknown key may only wrap known ones, as Alertmanager's `http_config` wraps the options of a client.
            if case .map(let inner) = entry.value.content, !inner.isEmpty, inner.allSatisfy({ knownKeys.contains($0.key) }) {
                hint = "remove it, and move the keys below it one level up"
            }
            throw file.error(entry.place, "\(what) is not a known key in \(name); \(hint)")
        }
        for section in descendants { try section.rejectUnknownKeys() }
    }

    // MARK: Nodes

    /// Reads a scalar option, and records it for `settings`. Returns nil if the key is absent or has no value.
    ///
    /// - Parameters:
    ///   - allowed: describes the valid values in an error message.
    ///   - parse: returns nil for an invalid text.
    func value<Value>(_ key: String, _ allowed: String, _ parse: (String) -> Value?) throws(OptionError) -> Value? {
        guard let node = node(key) else { return nil }
        let value = try scalar(node, key, allowed, parse)
        record(key, "\(value)")
        return value
    }

    func list<Value>(_ key: String, _ allowed: String, _ parse: (String) -> Value?) throws(OptionError) -> [Value] {
        let list = try elements(key).map { node throws(OptionError) in try scalar(node, key, allowed, parse) }
        if !list.isEmpty { record(key, list.map { "\($0)" }.joined(separator: "\0")) }
        return list
    }

    func node(_ key: String) -> DocumentNode? {
        knownKeys.insert(key)
        guard let node = entries[key]?.value else { return nil }
        if case .nothing = node.content { return nil }
        return node
    }

    /// The list under a key, without null elements, which Go's decoder drops too.
    func elements(_ key: String) throws(OptionError) -> [DocumentNode] {
        guard let node = node(key) else { return [] }
        guard case .list(let elements) = node.content else { throw error(key, "is not a list; allowed: [one, two]") }
        return elements.filter { if case .nothing = $0.content { false } else { true } }
    }

    private func scalar<Value>(_ node: DocumentNode, _ key: String, _ allowed: String, _ parse: (String) -> Value?) throws(OptionError)
        -> Value
    {
        if case .text(let text) = node.content, let value = parse(text) {
            // In `send` and in a label's `value`, `${name}` is no variable: it names a capture group of `expect`.
            if !["send", "value"].contains(key), ScalarText.hasVariable(text) {
                warn(key, "is used as it is written, because variables are not expanded; for a secret, use an option such as password_file")
            }
            return value
        }
        throw file.error(node.place, "\(shown(key)) has an invalid value; allowed: \(allowed)")
    }

    /// Returns a key as messages show it. The key is cut at its first unusual character, because a typo may have joined a secret value to
    /// it.
    private func shown(_ key: String) -> String {
        guard entries[key] != nil else { return key }
        let word = key.prefix(100).prefix { $0.isLetter || $0.isNumber || "_-.".contains($0) }
        return word == key ? key : word + "…"
    }

    func record(_ key: String, _ value: String) {
        guard !PrivateKeys.isLocal(key) else { return }
        let isHidden: Bool = isPrivate ? !PrivateKeys.isPublicHeader(key) : PrivateKeys.mayHoldSecret(key)
        values[key] = isHidden ? "" : value
        hasPrivateValue = hasPrivateValue || (isHidden && !value.isEmpty && key != "ca_file")
    }

    private func child(_ node: DocumentNode, _ key: String) throws(OptionError) -> OptionSection {
        // A module is not private just because its name is a word such as `body`. The user chooses these names freely.
        let hides = isPrivate || (name != "modules".quoted && PrivateKeys.mayHoldSecret(key))
        return try OptionSection(node, name: key.quoted, file: file, isPrivate: hides)
    }

    private var descendants: [OptionSection] { children.sorted { $0.key < $1.key }.flatMap(\.value) }
}
