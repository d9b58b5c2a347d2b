public import ClusterHealth
import DocumentFiles
public import Remarks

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

    public init(patterns: [String], modules: ListModules = .builtIn) { (self.patterns, self.modules) = (patterns, modules) }

    /// Reads all files.
    ///
    /// - Throws: if any file has an error, or if there is no list at all. The former list should then stay active.
    public func read() throws(WatchMistakes) -> LoadedTargets {
        var merger = ListMerger()
        let selections = patterns.map(FileSelection.init)
        for (pattern, selection) in zip(patterns, selections) where selection.paths.isEmpty {
            merger.isMissing(pattern, denial: FilePattern.denial(of: selection.pattern), isOnlyHope: selections.allSatisfy(\.paths.isEmpty))
        }
        var seen: Set<[String?]> = []
        for selection in selections {
            for path in selection.paths where seen.insert([path, selection.module]).inserted {
                merger.read(path, ListContext(modules: modules, defaultModule: selection.module))
            }
        }
        return try merger.result(of: self)
    }

    /// The matching files, in the order of the patterns.
    public func paths() -> [String] { patterns.flatMap { FileSelection($0).paths } }
}

/// The result of reading the target files without errors: the list, and the warnings about it.
public struct LoadedTargets: Equatable, Sendable {
    public let list: TargetList
    /// The warnings about the list, limited to the first `NoteLines.maximumLines` of each `Remark.Level`.
    public let remarks: [Remark]
    /// The number of findings, including those that `remarks` leaves out.
    public let findingCount: Int
    /// How the targets without a module or a port are probed.
    public let guesses: [Remark]
    /// The targets' positions in the files, by name. Only names without a colon are included, because only they can clash with a member's
    /// name.
    public let locations: [String: Remark.Place]
    /// The names of the targets' modules, as the files write them.
    let moduleNames: Set<String>
    /// The digest of the files' content (`ContentDigest.value`).
    let content: [UInt8]
    let files: WatchFiles

    public var warnings: [String] { remarks.map(\.description) }

    /// Guesses which list the same files produced before an upgrade, by reading them again with other modules. If the list now uses a
    /// built-in module, all modules are taken from the module file, as in version 0.3. Otherwise the guess is that there was no module
    /// file. Returns nil if the files have changed meanwhile, or are invalid with those modules.
    func likeliestFormerList() -> ListDigest? {
        let modules: ListModules = moduleNames.contains(where: files.modules.isBuiltIn) ? .allInFile : .builtIn
        guard case .success(let former) = Result(catching: WatchFiles(patterns: files.patterns, modules: modules).read) else { return nil }
        return former.content == content ? former.list.digest : nil
    }
}

/// The reasons why a list cannot be used.
public struct WatchMistakes: Error, Equatable, Sendable, CustomStringConvertible {
    /// At least one error. Each says what was found, and what is allowed.
    public let remarks: [Remark]

    public var lines: [String] { remarks.map(\.description) }
    public var description: String { lines.joined(separator: "\n") }
}
