import WatchList

/// How systemd would start the installed node, by its unit, the unit's drop-ins and their environment files.
///
/// Source: systemd.exec(5), and "Command lines" in systemd.service(5).
public struct InstalledService: Sendable {
    public private(set) var environment: [String: String] = [:]
    /// The unit, drop-in and environment files that were read.
    public private(set) var paths: [String] = []
    private var settings: [String: [String]] = [:]

    private static let name: String = "quorum-exporter"
    /// The directories of systemd units. If several have a file of the same name, the first one wins.
    private static let directories: [String] = ["/etc", "/run", "/usr/lib", "/lib"].map { $0 + "/systemd/system" }
    private static let packagedFile: String = "/etc/quorum-exporter/config.yml"
    /// The unit to assume on a machine that has the packaged configuration but uses another service manager.
    private static let packagedUnit: String = """
        Environment=QUORUM_CONFIG_FILE=\(packagedFile)
        EnvironmentFile=-/etc/default/\(name)
        ExecStart=\(name) serve $ARGS
        """

    /// Reads the service's files. Returns nil if no service is installed.
    ///
    /// - Parameter matching: the existing files that fit a pattern.
    public init?(files: ConfigurationFiles, matching: (String) -> [String]) throws(ConfigurationErrors) {
        if let unit = Self.directories.lazy.map({ "\($0)/\(Self.name).service" }).first(where: { !matching($0).isEmpty }) {
            add(unit: try read(unit, files))
        } else {
            guard !matching(Self.packagedFile).isEmpty else { return nil }
            add(unit: Self.packagedUnit)
        }
        // Also read the drop-ins in `service.d`, which apply to all services. LXC uses such a drop-in to turn sandboxing off.
        let dropIns: [(name: Substring, path: String)] = ["\(Self.name).service.d", "service.d"]
            .flatMap { folder in Self.directories.flatMap { matching("\($0)/\(folder)/*.conf") } }
            .map { ($0.split(separator: "/").last ?? "", $0) }
        for (_, path) in Dictionary(dropIns, uniquingKeysWith: { first, _ in first }).sorted(by: { $0.key < $1.key }) {
            add(unit: try read(path, files))
        }
        for word in all("Environment").flatMap(SystemdText.words) {
            if let equals = word.firstIndex(of: "=") { environment[String(word[..<equals])] = String(word[equals...].dropFirst()) }
        }
        for pattern in all("EnvironmentFile") {
            for path in pattern.hasPrefix("-") ? matching(String(pattern.dropFirst())) : [pattern] {
                environment.merge(SystemdText.variables(try read(path, files))) { $1 }
            }
        }
    }

    /// This machine's service; nil when it has none.
    public static func onThisMachine() throws(ConfigurationErrors) -> InstalledService? {
        try InstalledService(files: .system) { WatchFiles(patterns: [$0]).paths() }
    }

    /// Whether the service is installed on this machine, even if its files cannot be read.
    public static var exists: Bool {
        if case .success(nil) = Result(catching: onThisMachine) { false } else { true }
    }

    /// The variables of an environment that are options of `serve`.
    public static func options(in environment: [String: String]) -> [String] {
        OptionTable.all.map(\.variable).filter { environment[$0]?.isEmpty == false }
    }

    /// The arguments that the unit passes to `serve`. Nil when the unit starts another program, such as a script.
    public var arguments: [String]? {
        let words: [String] = SystemdText.words(all("ExecStart").last ?? "").flatMap { (word: String) -> [String] in
            if let match = word.wholeMatch(of: /\$(\w+)/) { return SystemdText.words(environment[String(match.1)] ?? "") }
            return [word.replacing(/\$\{(\w+)\}/) { environment[String($0.1)] ?? "" }]
        }
        guard words.first?.split(separator: "/").last == Self.name[...] else { return nil }
        return Array(words.dropFirst(words.dropFirst().first == "serve" ? 2 : 1))
    }

    public var user: String? { all("User").last }
    public var groups: [String] { all("Group").suffix(1) + all("SupplementaryGroups").flatMap(SystemdText.words) }
    public var workingDirectory: String? { all("WorkingDirectory").last }
    /// The directory that systemd creates for the node at its first start.
    public var stateDirectory: String? { all("StateDirectory").last.map { "/var/lib/\($0)" } }

    func all(_ key: String) -> [String] { settings[key] ?? [] }

    private mutating func add(unit text: String) {
        // An empty assignment resets the key's earlier values.
        for (key, value) in SystemdText.settings(text) { settings[key] = value.isEmpty ? [] : all(key) + [value] }
    }

    private mutating func read(_ path: String, _ files: ConfigurationFiles) throws(ConfigurationErrors) -> String {
        paths.append(path)
        do {
            return String(decoding: try files.read(path), as: UTF8.self)
        } catch {
            throw ConfigurationErrors(lines: ["\(path) \(error.text)"])
        }
    }
}
