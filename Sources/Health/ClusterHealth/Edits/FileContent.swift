import RaftCore

/// One valid reading of a node's target files.
public struct FileReading: Equatable, Sendable {
    public var list: TargetList
    /// The list that this version makes of the files, if `list` is still that of an earlier version. The next edit is read in this way.
    public var latest: TargetList?
    /// The other lists that the same content has given, with other modules or under another version of the program.
    public var formerReadings: [ListDigest]
    /// The `NameKey` of the path of each file that is a template.
    public var templates: [UInt64]
    /// The names of the templates' example targets, sorted.
    public var examples: [String]
    /// The files that have a template's header or example, and targets of the user's.
    public var filledTemplates: [FilledTemplate] = []
    /// The `NameKey` of the path of each file that has nothing of a template, sorted.
    public var plainFiles: [UInt64] = []

    public struct FilledTemplate: Equatable, Sendable {
        /// The `NameKey` of the file's path.
        let file: UInt64
        let names: [String]

        public init(path: String, names: [String]) {
            file = NameKey.of(path)
            self.names = names
        }
    }

    public init(
        _ list: TargetList, latest: TargetList? = nil, formerReadings: [ListDigest] = [], templates: [UInt64] = [], examples: [String] = []
    ) {
        self.list = list
        self.latest = latest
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
    private let targets: TargetDigests
    /// The same for `FileReading.latest`.
    private let latestTargets: TargetDigests?
    var templates: [UInt64]
    /// As in `FileReading`. Empty if they are unknown.
    private let plainFiles: [UInt64]
    /// The names whose edit has not taken effect, each with the digest of the active target that the edit would replace. If that target
    /// changes, somebody has made a later decision about it, and the edit is void.
    var held: TargetDigests = TargetDigests([])
    /// The sorted keys of the names that an edit has added, and that wait for the target which they rename, or for room in the list.
    var waiting: [UInt64] = []
    /// Whether the node has found this edit only after the active list had changed. That change may be a rollback of the same edit.
    var isLate: Bool = false
    /// Whether the content is, or was edited from, a first content that has never been the active list.
    var isFirst: Bool = false
    /// The raw `TargetSet.lastID` after the last decision and its own additions. Any later target is somebody else's.
    var lastTarget: UInt32?
    /// The sorted keys of the targets that somebody else has added again, as a rollback does, while this node was not looking. The node
    /// cannot tell that from their digests. That decision may be the later one, so an agreement drops what is held about these targets.
    var overtaken: [UInt64] = []

    init(_ list: TargetList, latest: TargetList? = nil, templates: [UInt64], plainFiles: [UInt64] = []) {
        self.list = list.digest
        targets = TargetDigests(of: list)
        latestTargets = latest.map(TargetDigests.init(of:))
        self.templates = templates
        self.plainFiles = plainFiles
    }

    /// Whether a template has taken the place of one of this content's files. It may have got its first lines before the node has read it.
    /// Then the file has gained a template's header or example, and has none of this content's targets.
    func hasLostFile(in reading: FileReading) -> Bool {
        guard reading.templates.allSatisfy(templates.contains) else { return true }
        return reading.filledTemplates.contains { filled in
            plainFiles.position(of: filled.file) != nil && !filled.names.contains { has(NameKey.of($0)) }
        }
    }

    /// Whether the content has a target with this `NameKey`, under either version's names.
    func has(_ key: UInt64) -> Bool { targets[key] != nil || latestTargets?[key] != nil }

    /// Whether the pair's written target is another one than in this content.
    func isEdited(_ pair: TargetPair) -> Bool {
        guard let written = pair.written.map(TargetDigests.digest) else { return has(pair.key) }
        // An edit also masks the labels of a target that is still active as the earlier version has read it.
        let isFormerActive: Bool = targets[pair.key] == TargetDigests.digest(pair.active)
        return targets[pair.key] != written && (latestTargets?[pair.key] != written || isFormerActive)
    }

    func awaits(_ pair: TargetPair) -> Bool { pair.active == nil && waiting.position(of: pair.key) != nil }

    /// Takes over what has become of the edits that led to `other`, which is the same content.
    mutating func continueEdits(of other: FileContent) {
        held = other.held
        waiting = other.waiting
        isLate = other.isLate
        isFirst = other.isFirst
        overtaken = other.overtaken
    }

    /// Adds the listed targets after `lastTarget` to `overtaken`.
    mutating func noteAdditions(in targetSet: TargetSet) {
        guard let lastTarget else { return }
        let added: [Int] = targetSet.rows.indices.filter { targetSet.rows[$0].id.rawValue > lastTarget && !targetSet.rows[$0].isImported }
        overtaken = NameKey.distinct(overtaken + added.map { NameKey.of(targetSet.targets[$0].name) })
    }

    func isOvertaken(_ pair: TargetPair) -> Bool { overtaken.position(of: pair.key) != nil }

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

    init(of list: TargetList) { self.init(list.targets.map { (NameKey.of($0.name), $0) }) }

    /// Nil also if a damaged record has too few digests.
    subscript(key: UInt64) -> UInt64? { keys.position(of: key).flatMap { $0 < digests.count ? digests[$0] : nil } }

    /// The first 64 bits of the target's SHA-256, or 0 for no target.
    static func digest(_ target: Target?) -> UInt64 {
        target.flatMap { ListDigest(of: [$0]).sha256 }?.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } ?? 0
    }
}
