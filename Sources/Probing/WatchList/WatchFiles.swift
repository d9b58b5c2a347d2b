public import ClusterHealth

/// The files that list the watched servers, in the format of Prometheus's `file_sd_configs`.
///
///     let servers = try WatchFiles(patterns: ["servers.yml", "racks/*.json"]).read()
///     print(servers.list.targets.count, servers.warnings)
///
/// Reading waits for the disk. Don't call it on an event loop.
public struct WatchFiles: Equatable, Sendable {
    /// Paths, and patterns with `*`, `?` and `[…]`. Relative ones begin at the working directory.
    /// `MODULE=` before one gives its files a default module.
    public let patterns: [String]
    /// Whether names of modules refer to a module file, instead of the built-in ones.
    public let hasModuleFile: Bool

    public init(patterns: [String], hasModuleFile: Bool = false) {
        self.patterns = patterns
        self.hasModuleFile = hasModuleFile
    }

    /// Reads all files.
    ///
    /// - Throws: if any file has a mistake, or if there is no list at all. The former list should then stay in force.
    public func read() throws(WatchMistakes) -> WatchedServers {
        var merger = ListMerger()
        let selections = patterns.map(FileSelection.init)
        for (pattern, selection) in zip(patterns, selections) where selection.paths.isEmpty {
            merger.isMissing(pattern, isOnlyHope: selections.allSatisfy(\.paths.isEmpty))
        }
        var seen: Set<[String?]> = []
        for selection in selections {
            for path in selection.paths where seen.insert([path, selection.module]).inserted {
                merger.read(path, ListContext(hasModuleFile: hasModuleFile, defaultModule: selection.module))
            }
        }
        return try merger.result()
    }

    /// In the order of the patterns.
    public func paths() -> [String] { patterns.flatMap { FileSelection($0).paths } }
}

/// A list that can be used.
public struct WatchedServers: Equatable, Sendable {
    public let list: TargetList
    /// One line each: place, finding, consequence.
    public let warnings: [String]
    /// In the same form: how the targets without a module are probed.
    public let guesses: [String]
    /// `file:line:column` by name, for the targets whose name a member could have too.
    public let locations: [String: String]
}

/// The reasons why a list cannot be used.
public struct WatchMistakes: Error, Equatable, Sendable, CustomStringConvertible {
    /// One line a mistake, never empty: `file:line:column: `, then the finding and what is allowed.
    public let lines: [String]

    public var description: String { lines.joined(separator: "\n") }
}
