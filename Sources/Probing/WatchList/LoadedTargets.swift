public import ClusterHealth
public import Diagnostics
public import RaftCore

/// The result of reading the target files without errors: the list, and the warnings about it.
public struct LoadedTargets: Equatable, Sendable {
    /// The list, with the secrets in its names and labels masked.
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
    /// The lists that earlier versions have made of the same files, as far as they differ from `list`. The oldest version's is last.
    let formerLists: [TargetList]
    /// The paths of the files that are templates: that of `init`, or an example list.
    let templates: [String]
    /// The names of the example lists' targets, sorted.
    let examples: [String]
    /// See `FileReading` for these two.
    let filledTemplates: [FileReading.FilledTemplate]
    let plainFiles: [UInt64]
    /// The names of the targets' modules, as the files write them, each with the position of its first target.
    public let modulePlaces: [String: Remark.Place]
    /// The digest of the files' content (`ContentDigest.value`).
    let content: [UInt8]
    let files: WatchFiles

    public var warnings: [String] { remarks.map(\.description) }

    /// The digests of the lists that the files can stand for.
    public var digests: [ListDigest] { ([list] + formerLists).map(\.digest) }

    /// Whether the files are templates, with no target of the user's.
    public var isOnlyTemplate: Bool { !templates.isEmpty && list.targets.count <= examples.count }

    /// What `FileMemory` needs to know about the files, whose list is `list`.
    public func reading(of list: TargetList, formerReadings: [ListDigest]) -> FileReading {
        var reading: FileReading = FileReading(
            list, latest: list.digest == self.list.digest ? nil : self.list, formerReadings: formerReadings,
            templates: templates.map(NameKey.of), examples: examples)
        reading.filledTemplates = filledTemplates
        reading.plainFiles = plainFiles
        return reading
    }

    /// Whether the files are only a template, which would replace real targets. It must not, even without `--watch.protect`.
    public func isTemplate(replacing targetSet: TargetSet, of node: NodeID) -> Bool {
        guard isOnlyTemplate else { return false }
        let isEdit: Bool = [targetSet.files[node], targetSet.list?.digest].allSatisfy { $0?.differs(from: list.digest) == true }
        return isEdit && !targetSet.listedTargets.isEmpty
    }

    /// Guesses which list the same files produced before an upgrade, by reading them again with other modules. If the list now uses a
    /// built-in module, all modules are taken from the module file, as in old stores. Otherwise the guess is that there was no module file.
    /// Returns nil if the files have changed meanwhile, or are invalid with those modules.
    func likeliestFormerList() -> ListDigest? {
        let modules: ListModules = modulePlaces.keys.contains(where: files.modules.isBuiltIn) ? .allInFile : .builtIn
        let other: WatchFiles = WatchFiles(patterns: files.patterns, modules: modules)
        guard case .success(let former) = Result(catching: { try other.read() }) else { return nil }
        return former.content == content ? (former.formerLists.last ?? former.list).digest : nil
    }
}
