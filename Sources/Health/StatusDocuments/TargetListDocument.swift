/// The request body of `POST /api/v1/targets`: the target list that replaces the active one.
public struct TargetListDocument: Codable, Equatable, Sendable {
    public var targets: [ListedTargetDocument]

    enum CodingKeys: String, CodingKey { case targets }

    public init(targets: [ListedTargetDocument]) { self.targets = targets }
}

/// One target in a `TargetListDocument`.
public struct ListedTargetDocument: Codable, Equatable, Sendable {
    public var name: String
    /// `host:port`, a URL for `http`, or a host for `icmp`.
    public var address: String
    /// `tcp`, `http` or `icmp`.
    public var probe: String
    public var labels: LabelsDocument
    /// The module that is used instead of `probe`. It is a module of the module file, `builtin:ssh_banner` or `builtin:tls_connect`.
    public var module: String?
    public var hostname: String?
    public var intervalMilliseconds: UInt32?
    public var timeoutMilliseconds: UInt32?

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
    /// The absolute paths of the node's own target files.
    public var files: [String]?
    /// The names of the modules in the module file.
    public var modules: [String]?

    enum CodingKeys: String, CodingKey {
        case files, modules
        case hasModuleFile = "module_file"
    }

    /// - Parameter modules: the names in the module file, or nil if the node has no module file.
    public init(modules: [String]?, files: [String]? = nil) {
        hasModuleFile = modules != nil
        self.modules = modules ?? []
        self.files = files
    }
}

/// The difference that a new list makes.
public struct TargetChangesDocument: Codable, Equatable, Sendable {
    public var added: Int
    public var removed: Int
    /// How many targets keep their name, but get another address, probe or label.
    public var changed: Int
    /// How many targets get a new name. They keep their history and maintenance. Absent if there are none.
    public var renamed: Int?
    /// Warnings about targets that the node would be unable to probe. Absent if there are none.
    public var warnings: [String]?
    /// The names of the affected targets.
    public var names: Names?
    /// The removed targets that no other target continues, sorted by name. Absent if there are none.
    public var losses: [Loss]?

    /// The renamed targets, sorted by their former names. Absent if there are none.
    public var renames: [Rename]?

    /// A target that keeps its history under another name.
    public struct Rename: Codable, Equatable, Sendable {
        public var from: String
        public var to: String

        enum CodingKeys: String, CodingKey { case from, to }

        public init(from: String, to: String) {
            self.from = from
            self.to = to
        }
    }

    /// A target that leaves with its history.
    public struct Loss: Codable, Equatable, Sendable {
        public var name: String
        /// The reasons of the plans that name the target, and are left without one.
        public var plans: [String]

        enum CodingKeys: String, CodingKey { case name, plans }

        public init(name: String, plans: [String]) {
            self.name = name
            self.plans = plans
        }
    }

    /// The names of the added, removed and changed targets, each sorted. A renamed target has its former name in `removed`, and its new one
    /// in `added`.
    public struct Names: Codable, Equatable, Sendable {
        public var added: [String]
        public var removed: [String]
        public var changed: [String]

        enum CodingKeys: String, CodingKey { case added, removed, changed }

        public init(added: [String], removed: [String], changed: [String]) {
            self.added = added
            self.removed = removed
            self.changed = changed
        }
    }

    enum CodingKeys: String, CodingKey { case added, removed, changed, renamed, warnings, names, losses, renames }

    public init(added: Int, removed: Int, changed: Int, renamed: Int = 0) {
        self.added = added
        self.removed = removed
        self.changed = changed
        self.renamed = renamed > 0 ? renamed : nil
    }

    public var isEmpty: Bool { added + removed + changed + (renamed ?? 0) == 0 }

    /// The changes as a phrase, such as `adds 12, removes 3, changes 1`.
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

    /// - Parameter labels: the labels, whose names must be distinct.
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

    /// The labels as text, such as `rack=r7 job=web`. Settings that start with `quorum_` are left out.
    public var text: String { labels.filter { !$0.name.hasPrefix("quorum_") }.map { "\($0.name)=\($0.value)" }.joined(separator: " ") }
}
