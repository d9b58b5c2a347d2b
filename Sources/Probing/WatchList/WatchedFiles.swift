public import ClusterHealth
import Diagnostics
import DocumentFiles

/// Notices when the target files change, and reads them once `FileChanges` finds them complete.
///
///     var files = WatchedFiles(patterns: ["servers.yml"])
///     // About once a second:
///     if let result = files.poll() { … }
public struct WatchedFiles: Sendable {
    private let patterns: [String]
    public private(set) var matched: MatchedFiles
    private var changes: FileChanges = FileChanges()
    /// The modules of the last reading. Nil if there is none, or if an error has taken its place.
    private var read: (modules: ListModules, moduleDigest: UInt64?)?

    /// After this many polls without a complete content, the files have an error.
    private static let maximumRestlessPolls: Int = 20

    /// - Parameter matched: the value from before a restart.
    public init(patterns: [String], matched: MatchedFiles = MatchedFiles()) {
        self.patterns = patterns
        self.matched = matched
    }

    /// Reads the files if they or `modules` have changed. Returns nil if nothing has changed, or if the files are still changing.
    ///
    /// The first call always reads. Every call blocks on the disk.
    ///
    /// - Parameters:
    ///   - moduleDigest: the digest of the module file. The files are read again when it changes, because `unusableChecks` depends on it.
    ///   - unusableChecks: as for `WatchFiles.read`.
    public mutating func poll(
        modules: ListModules = .builtIn, moduleDigest: UInt64? = nil, unusableChecks: (Target) -> [String] = { _ in [] }
    ) -> Result<LoadedTargets, WatchListErrors>? {
        let files: WatchFiles = WatchFiles(patterns: patterns, modules: modules, matched: matched)
        var selections: [FileSelection] = []
        let snapshot: FileSnapshot? = changes.poll(isOutdated: read.map { $0 != (modules, moduleDigest) } ?? true) {
            selections = files.selections()
            return selections.flatMap(\.paths)
        }
        guard let snapshot else {
            guard changes.restlessPolls == Self.maximumRestlessPolls else { return nil }
            read = nil
            let place: Remark.Place = Remark.Place(patterns.map { Redaction.invalidValue($0) }.joined(separator: ", "))
            let text: String = "the content keeps changing, so it may be half written; allowed: a content that lasts for three seconds"
            return .failure(WatchListErrors(remarks: [Remark(.finding, at: place, text)]))
        }
        read = (modules, moduleDigest)
        let result = Result { () throws(WatchListErrors) in try files.read(selections, from: snapshot, unusableChecks: unusableChecks) }
        if case .success = result {
            let paths: [(String, [String])] = zip(patterns, selections.map(\.paths)).filter { !$1.isEmpty }
            matched = MatchedFiles(paths: Dictionary(paths) { first, _ in first })
        }
        return result
    }
}
