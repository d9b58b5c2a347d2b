public import ClusterHealth
import DocumentFiles
import Redaction

/// The files that list the watched servers, in the format of Prometheus's `file_sd_configs`.
///
///     let servers = try WatchFiles(patterns: ["servers.yml", "racks/*.json"]).read()
///     print(servers.list.targets.count, servers.warnings)
///
/// Reading waits for the disk. Don't call it on an event loop.
public struct WatchFiles: Equatable, Sendable {
    /// Paths, and patterns with `*`, `?` and `[…]`. Relative ones begin at the working directory.
    public let patterns: [String]

    public init(patterns: [String]) { self.patterns = patterns }

    /// Reads all files.
    ///
    /// - Throws: if any file has a mistake, or if there is no list at all. The former list should then stay in force.
    public func read() throws(WatchMistakes) -> WatchedServers {
        var merger = ListMerger()
        let paths = paths()
        for pattern in patterns where FilePattern.matches(pattern).isEmpty { merger.isMissing(pattern, isOnlyHope: paths.isEmpty) }
        for path in paths { merger.read(path) }
        return try merger.result()
    }

    /// Each file once, in the order of the patterns.
    func paths() -> [String] {
        var seen: Set<String> = []
        return patterns.flatMap(FilePattern.matches).filter { seen.insert($0).inserted }
    }
}

/// A list that can be used.
public struct WatchedServers: Equatable, Sendable {
    public let list: TargetList
    /// One line each: place, finding, consequence.
    public let warnings: [String]
    /// `file:line:column` by name, for the targets whose name a member could have too.
    public let locations: [String: String]
}

/// The reasons why a list cannot be used.
public struct WatchMistakes: Error, Equatable, Sendable, CustomStringConvertible {
    /// One line a mistake, never empty: `file:line:column: `, then the finding and what is allowed.
    public let lines: [String]

    public var description: String { lines.joined(separator: "\n") }
}

/// Joins the lists of several files.
private struct ListMerger {
    var warnings = NoteLines()
    private var mistakes = NoteLines()
    private var targets: [Target] = []
    /// By name: the target's number and its place.
    private var known: [String: (number: Int, place: String)] = [:]
    private var size = 0
    private var bytesLeft = ListFile.maximumBytes

    /// An editor may have taken away a file that it is about to write, so a name without a file does not end the watch of its targets.
    /// The files of a pattern come and go.
    ///
    /// - Parameter isOnlyHope: whether the other patterns have no file either.
    mutating func isMissing(_ pattern: String, isOnlyHope: Bool) {
        let shown = Redaction.invalidValue(pattern)
        if isOnlyHope || !pattern.contains(where: "*?[".contains) {
            mistakes.add(shown, "no file has this name; allowed: a file with groups of targets, or with [] for an empty list")
        } else {
            warnings.add(shown, "no file has this name")
        }
    }

    mutating func read(_ path: String) {
        var notes = FileNotes(path: path)
        do throws(ListProblem) {
            let bytes = try ListFile.read(path, maximumBytes: bytesLeft)
            bytesLeft -= bytes.count
            let reader = GroupReader(try Self.root(bytes, path, &notes), notes: notes)
            for placed in reader.targets { add(placed.target, reader.notes.at(placed.place)) }
            mistakes.add(reader.notes.mistakes)
            warnings.add(reader.notes.warnings)
        } catch {
            mistakes.add(notes.at(error.place), error.text)
        }
    }

    private static func root(_ bytes: [UInt8], _ path: String, _ notes: inout FileNotes) throws(ListProblem) -> ListNode {
        if path.lowercased().hasSuffix(".json") { return try JSONList.read(bytes) }
        let document = try YAMLList.read(bytes)
        if let second = document.second { notes.warn(second, "a second document begins here, and only the first one counts") }
        return document.root
    }

    private mutating func add(_ target: Target, _ place: String) {
        guard let former = known[target.name] else {
            known[target.name] = (targets.count, place)
            targets.append(target)
            size += target.size
            return
        }
        guard targets[former.number] != target else { return }
        warnings.add(place, "\(target.name.quoted) is also at \(former.place) with other labels or another probe. The first one counts")
    }

    func result() throws(WatchMistakes) -> WatchedServers {
        var mistakes = mistakes
        if targets.count > TargetList.maximumTargets {
            mistakes.add("the lists", "have \(targets.count) targets; allowed: at most \(TargetList.maximumTargets)")
        } else if size > TargetList.maximumBytes {
            mistakes.add(
                "the lists",
                "have \(size) bytes of names, addresses and labels; allowed: at most \(TargetList.maximumBytes)")
        }
        guard mistakes.isEmpty else { throw WatchMistakes(lines: mistakes.lines) }
        let locations = known.filter { !$0.key.utf8.contains(UInt8(ascii: ":")) }.mapValues(\.place)
        return WatchedServers(list: TargetList(targets), warnings: warnings.lines, locations: locations)
    }
}
