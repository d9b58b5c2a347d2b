public import ClusterHealth
import DocumentFiles

/// Notices when the target files change, and reads them once they have stopped changing.
///
///     var files = WatchedFiles(patterns: ["servers.yml"])
///     // About once a second:
///     if let result = files.poll() { … }
///
/// A file that is written bit by bit is not read halfway, unless its writer pauses for longer than the time between two polls.
public struct WatchedFiles: Sendable {
    private let patterns: [String]
    private var last: [FileStamp] = []
    /// The state of the files and the modules at the last reading; nil before the first reading.
    private var read: (stamps: [FileStamp], modules: ListModules, moduleDigest: UInt64?)?

    public init(patterns: [String]) { self.patterns = patterns }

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
        let files: WatchFiles = WatchFiles(patterns: patterns, modules: modules)
        let now: [FileStamp] = files.paths().map(FileStamp.init(path:))
        defer { last = now }
        if let read, read == (now, modules, moduleDigest) || now != last { return nil }
        read = (now, modules, moduleDigest)
        return Result { () throws(WatchListErrors) in try files.read(unusableChecks: unusableChecks) }
    }
}
