public import ClusterHealth
public import Diagnostics
import DocumentFiles
import FoundationEssentials
import Glibc

/// The files that list the targets, in the format of Prometheus's `file_sd_configs`.
///
///     let servers = try WatchFiles(patterns: ["servers.yml", "racks/*.json"]).read()
///     print(servers.list.targets.count, servers.warnings)
///
/// Reading waits for the disk. Don't call it on an event loop.
public struct WatchFiles: Equatable, Sendable {
    /// Paths, and patterns with `*`, `?` and `[…]`. Relative ones begin at the working directory.
    /// `MODULE=` before one gives its files a default module.
    public let patterns: [String]
    public let modules: ListModules
    private let matched: MatchedFiles

    /// How the file that `init` writes begins. That file has only comments, which is an error in any other file.
    public static let templateStart: String = "# The targets to probe, in the format of Prometheus's file_sd_configs. A change"

    /// The label of the example list for Kubernetes. Users' copies of that list have it.
    static let exampleLabel: String = "quorum_example"
    /// The example's target. A file that has only this target, with `exampleLabel`, is a template too. The label alone does not make one,
    /// because users keep it when they fill in their own addresses.
    static let exampleAddress: String = "kubernetes.default.svc:443"

    public init(patterns: [String], modules: ListModules = .builtIn, matched: MatchedFiles = MatchedFiles()) {
        self.patterns = patterns
        self.modules = modules
        self.matched = matched
    }

    /// Reads all files.
    ///
    /// - Parameters:
    ///   - isOnlyCheck: whether the list will not be compared with an active or an earlier one. The result then lacks the digest of the
    ///     files' content, and the lists that earlier versions have made of the files.
    ///   - unusableChecks: a sentence for each check of a target that the target's module cannot apply. Each is an error.
    /// - Throws: if any file has an error, or if there is no list at all. The former list should then stay active.
    public func read(isOnlyCheck: Bool = false, unusableChecks: (Target) -> [String] = { _ in [] }) throws(WatchListErrors) -> LoadedTargets
    {
        let found: [FileSelection] = selections()
        return try read(found, from: FileSnapshot(paths: found.flatMap(\.paths)), isOnlyCheck: isOnlyCheck, unusableChecks: unusableChecks)
    }

    /// The files of each pattern.
    func selections() -> [FileSelection] { patterns.map { FileSelection($0).keeping(matched.paths[$0] ?? [], of: matched) } }

    func read(
        _ selections: [FileSelection], from snapshot: FileSnapshot, isOnlyCheck: Bool = false, unusableChecks: (Target) -> [String]
    ) throws(WatchListErrors) -> LoadedTargets {
        var merger = ListMerger(isOnlyCheck: isOnlyCheck)
        for (pattern, selection) in zip(patterns, selections) where selection.paths.isEmpty {
            merger.isMissing(
                pattern, denial: FilePattern.denial(of: selection.pattern), isOnlyHope: selections.allSatisfy(\.paths.isEmpty),
                hasHadFiles: matched.paths[pattern] != nil)
        }
        var seen: Set<[String?]> = []
        for selection in selections {
            for path in selection.paths where seen.insert([path, selection.module]).inserted {
                guard !selection.unmounted.contains(path) else {
                    merger.isUnmounted(path)
                    continue
                }
                let context = ListContext(modules: modules, defaultModule: selection.module)
                merger.read(path, from: snapshot, context, unusableChecks: unusableChecks)
            }
        }
        return try merger.result(of: self)
    }

    /// The matching files, in the order of the patterns.
    public func paths() -> [String] { selections().flatMap(\.paths) }

    /// Whether a file is not meant to be changed in place, as that of a ConfigMap.
    public func hasReadOnlyFile() -> Bool {
        // systemd sets this variable. Its sandbox mounts /etc read-only for the node, but not for the administrator.
        let isSandboxed: Bool = ProcessInfo.processInfo.environment["INVOCATION_ID"] != nil
        return paths().contains { path in
            var status: stat = stat()
            if unsafe stat(path, &status) == 0, status.st_mode & 0o222 == 0 { return true }
            return unsafe access(path, W_OK) != 0 && errno == EROFS && !isSandboxed
        }
    }
}

/// The reasons why a list cannot be used.
public struct WatchListErrors: Error, Equatable, Sendable, CustomStringConvertible {
    /// At least one error. Each says what was found, and what is allowed.
    public let remarks: [Remark]

    public init(remarks: [Remark]) { self.remarks = remarks }

    public var lines: [String] { remarks.map(\.description) }
    public var description: String { lines.joined(separator: "\n") }
}
