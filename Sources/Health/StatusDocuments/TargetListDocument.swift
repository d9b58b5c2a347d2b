/// What `POST /api/v1/targets` takes: the servers to watch, instead of those before.
public struct TargetListDocument: Codable, Equatable, Sendable {
    public var targets: [ListedTargetDocument]

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case targets }

    public init(targets: [ListedTargetDocument]) { self.targets = targets }
}

/// A server to watch.
public struct ListedTargetDocument: Codable, Equatable, Sendable {
    public var name: String
    /// `host:port`, a URL for `http`, or a host for `icmp`.
    public var address: String
    /// `tcp`, `http` or `icmp`.
    public var probe: String
    public var labels: LabelsDocument
    /// Replaces `probe`: a module of the module file, `builtin:ssh_banner` or `builtin:tls_connect`.
    public var module: String?
    public var hostname: String?
    public var intervalMilliseconds: UInt32?
    public var timeoutMilliseconds: UInt32?

    /// The keys as written.
    enum CodingKeys: String, CodingKey {
        case name, address, probe, labels, module, hostname
        case intervalMilliseconds = "interval_milliseconds"
        case timeoutMilliseconds = "timeout_milliseconds"
    }

    public init(name: String, address: String, probe: String, labels: LabelsDocument) {
        self.name = name
        self.address = address
        self.probe = probe
        self.labels = labels
    }
}

/// What a client must know to read target files as the node does.
public struct ListSettingsDocument: Codable, Equatable, Sendable {
    public var hasModuleFile: Bool
    /// The absolute paths of the node's own target files. Absent before version 0.4.0.
    public var files: [String]?
    /// The names in the module file. Absent before version 0.4.0, in which built-in modules first stay beside that file.
    public var modules: [String]?

    enum CodingKeys: String, CodingKey {
        case files, modules
        case hasModuleFile = "module_file"
    }

    /// - Parameter modules: nil without a module file.
    public init(modules: [String]?, files: [String]? = nil) {
        (hasModuleFile, self.modules, self.files) = (modules != nil, modules ?? [], files)
    }
}

/// The difference that a new list makes.
public struct TargetChangesDocument: Codable, Equatable, Sendable {
    public var added: Int
    public var removed: Int
    /// With the same name, and another address, probe or label.
    public var changed: Int
    /// With another name, and the same probe. They keep their history and maintenance. Absent when there are none.
    public var renamed: Int?
    /// About targets that the node could not probe; absent when there are none.
    public var warnings: [String]?
    /// Absent from a node before 0.5.0.
    public var names: Names?

    /// Each list is ascending. A renamed target has its former name in `removed`, and its new one in `added`.
    public struct Names: Codable, Equatable, Sendable {
        public var added: [String]
        public var removed: [String]
        public var changed: [String]

        /// The keys as written.
        enum CodingKeys: String, CodingKey { case added, removed, changed }

        public init(added: [String], removed: [String], changed: [String]) {
            (self.added, self.removed, self.changed) = (added, removed, changed)
        }
    }

    /// The keys as written.
    enum CodingKeys: String, CodingKey { case added, removed, changed, renamed, warnings, names }

    public init(added: Int, removed: Int, changed: Int, renamed: Int = 0) {
        self.added = added
        self.removed = removed
        self.changed = changed
        self.renamed = renamed > 0 ? renamed : nil
    }

    public var isEmpty: Bool { added + removed + changed + (renamed ?? 0) == 0 }

    /// Such as `adds 12, removes 3, changes 1`.
    public var words: String {
        let parts = [("adds", added), ("removes", removed), ("changes", changed), ("renames", renamed ?? 0)].filter { $0.1 > 0 }
        return parts.isEmpty ? "changes nothing" : parts.map { "\($0) \(Words.number($1))" }.joined(separator: ", ")
    }
}

/// Names and values, ascending by name. Written as an object: `{"rack":"r7"}`.
public struct LabelsDocument: Codable, Equatable, Sendable {
    public struct Label: Equatable, Sendable {
        public var name: String
        public var value: String
    }

    public private(set) var labels: [Label]

    /// - Parameter labels: no name twice.
    public init(_ labels: [(name: String, value: String)]) {
        self.labels = labels.map { Label(name: $0.name, value: $0.value) }.sorted { $0.name < $1.name }
    }

    public init(from decoder: any Decoder) throws {
        let object = try decoder.container(keyedBy: Name.self)
        self.init(try object.allKeys.map { ($0.stringValue, try object.decode(String.self, forKey: $0)) })
    }

    public func encode(to encoder: any Encoder) throws {
        var object = encoder.container(keyedBy: Name.self)
        for label in labels { try object.encode(label.value, forKey: Name(stringValue: label.name)) }
    }

    private struct Name: CodingKey {
        let stringValue: String
        var intValue: Int? { nil }

        init(stringValue: String) { self.stringValue = stringValue }

        init?(intValue: Int) { return nil }
    }

    /// Such as `rack=r7 job=web`, without the settings that start with `quorum_`.
    public var text: String { labels.filter { !$0.name.hasPrefix("quorum_") }.map { "\($0.name)=\($0.value)" }.joined(separator: " ") }
}
