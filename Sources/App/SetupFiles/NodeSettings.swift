import ClusterHealth
import DocumentFiles
import ExporterConfiguration

/// Options of `serve` by their dotted keys, as setup.yml and a node's config.yml have them.
struct NodeSettings: Equatable, Sendable {
    /// The value of each option. An empty value unsets a generated one.
    var values: [String: YAMLValue] = [:]

    /// The options that setup.yml may not set, because the installer or the certificates depend on them.
    static let generatedKeys: [String] = [
        "admin.socket", "cluster.name", "cluster.member", "cluster.initial-members", "cluster.join", "cluster.tls-certificate",
        "cluster.tls-key", "cluster.tls-authority", "setup.version", "storage.path",
    ]

    init() {}

    /// Reads the options from a YAML document. Keys may be nested, dotted or both.
    init(_ document: YAMLValue, path: String) throws(SetupError) { try add(document, prefix: "", path: path) }

    /// The options that are set, in the order of `serve --help`.
    var entries: [YAMLValue.Entry] {
        OptionTable.all.compactMap { option in values[option.key].map { YAMLValue.Entry(key: option.key, value: $0) } }
    }

    func texts(_ key: String) -> [String] { values[key]?.items.compactMap(\.text) ?? [] }

    /// The values of a repeatable option, which takes a list, or one text with commas.
    func elements(_ key: String) -> [String] {
        values[key]?.text?.split(separator: ",").map { $0.replacing(/^\s+|\s+$/, with: "") }.map { String($0) } ?? texts(key)
    }

    /// The port of an option whose value is an address.
    func port(_ key: String) -> Int? { texts(key).first?.split(separator: ":").last.flatMap { Int($0) } }

    /// How much later URL targets can go down than other targets that fail at the same time, because URLs are probed less often. The value
    /// is capped, because it is added to `group_wait` and so delays every page about targets.
    var urlDelaySeconds: Int {
        let others: Duration = texts("watch.interval").first.flatMap(DurationText.parse) ?? .seconds(5)
        guard let urls = texts("watch.url-interval").first.flatMap(DurationText.parse), urls > others else { return 0 }
        return Int(min(urls, .seconds(30)).components.seconds)
    }

    func overridden(by other: NodeSettings) -> NodeSettings {
        var result: NodeSettings = self
        result.values.merge(other.values) { $1 }
        return result
    }

    private mutating func add(_ section: YAMLValue, prefix: String, path: String) throws(SetupError) {
        guard section.isMap || section.isEmpty else {
            throw SetupError(
                "\(path):\(section.line): holds a value; allowed: options with values, such as watch.interval: 10s" + section.hint)
        }
        let known: [String] = OptionTable.all.filter { $0.shape != .notInFile }.map(\.key)
        for entry in section.entries {
            let key: String = prefix + entry.key.lowercased()
            if known.contains(key) {
                guard values.updateValue(entry.value, forKey: key) == nil else {
                    throw SetupError("\(path):\(entry.value.line): \(key) is given twice; allowed: once")
                }
            } else if known.contains(where: { $0.hasPrefix(key + ".") }) {
                try add(entry.value, prefix: key + ".", path: path)
            } else {
                let suggestion: String = NearestName.suggestion(key, among: known)
                throw SetupError("\(path):\(entry.value.line): \(key.quoted) is not an option\(suggestion)\(entry.value.hint)")
            }
        }
    }
}
