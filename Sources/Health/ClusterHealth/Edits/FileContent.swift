import RaftCore

/// One valid reading of a node's target files.
public struct FileReading: Equatable, Sendable {
    public var list: TargetList
    /// The other lists that the same content has given, with other modules or under another version of the program.
    public var formerReadings: [ListDigest]
    /// The `NameKey` of the path of each file that is a template.
    public var templates: [UInt64]
    /// The names of the templates' example targets, sorted.
    public var examples: [String]

    public init(_ list: TargetList, formerReadings: [ListDigest] = [], templates: [UInt64] = [], examples: [String] = []) {
        self.list = list
        self.formerReadings = formerReadings
        self.templates = templates
        self.examples = examples
    }

    /// Whether the files gave the list `former` without having been edited since.
    func isUnedited(since former: ListDigest) -> Bool { formerReadings.contains { !$0.differs(from: former) } }
}

/// What a node remembers of one content of its target files.
struct FileContent: Codable, Equatable, Sendable {
    let list: ListDigest
    /// A digest of each target.
    let targets: TargetDigests
    var templates: [UInt64]
    /// The names whose edit has not taken effect, each with the digest of the active target that the edit would replace. If that target
    /// changes, somebody has made a later decision about it, and the edit is void.
    var held: TargetDigests = TargetDigests([])
    /// Whether the content is, or was edited from, a first content that has never been the active list.
    var isFirst: Bool = false

    init(_ list: TargetList, templates: [UInt64]) {
        self.list = list.digest
        targets = TargetDigests(list.targets.map { (NameKey.of($0.name), $0) })
        self.templates = templates
    }

    /// Whether the pair's written target is another one than in this content.
    func isEdited(_ pair: TargetPair) -> Bool { targets[pair.key] != pair.written.map(TargetDigests.digest) }

    func holds(_ pair: TargetPair) -> Bool { held[pair.key] == TargetDigests.digest(pair.active) }

    mutating func hold(_ pairs: [TargetPair]) { held = TargetDigests(pairs.map { ($0.key, $0.active) }) }
}

/// Digests of targets, by the `NameKey` of their names. Two arrays of numbers are quicker to store than an array of pairs.
struct TargetDigests: Codable, Equatable, Sendable {
    private let keys: [UInt64]
    private let digests: [UInt64]

    init(_ targets: [(key: UInt64, target: Target?)]) {
        let sorted: [(key: UInt64, digest: UInt64)] = targets.map { ($0.key, Self.digest($0.target)) }.sorted { $0.key < $1.key }
        keys = sorted.map(\.key)
        digests = sorted.map(\.digest)
    }

    /// Nil also if a damaged record has too few digests.
    subscript(key: UInt64) -> UInt64? { keys.position(of: key).flatMap { $0 < digests.count ? digests[$0] : nil } }

    /// The first 64 bits of the target's SHA-256, or 0 for no target.
    static func digest(_ target: Target?) -> UInt64 {
        target.flatMap { ListDigest(of: [$0]).sha256 }?.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } ?? 0
    }
}
