import ClusterHealth
import Diagnostics
import ProbeKinds
import TargetAudits
import WatchList

/// Reads a node's target files, and checks them against the node's modules and against what the files were before.
struct CheckedListFiles: Sendable {
    private var files: WatchedFiles
    /// The directory in which the `MatchedFiles` are stored, or nil to keep them only in memory.
    private let storagePath: String?
    private var stored: MatchedFiles
    /// The last reading, unless the files have an error of their own.
    private var last: (reading: LoadedTargets, undefined: UndefinedModules)?
    /// The reasons against `last` that `poll` has returned. Nil until it has judged that reading.
    private var reported: [Remark]?

    init(patterns: [String], storagePath: String?) {
        self.storagePath = storagePath
        stored = storagePath.map(MatchedFiles.init(storagePath:)) ?? MatchedFiles()
        files = WatchedFiles(patterns: patterns, matched: stored)
    }

    /// Returns the files' list or errors, if those have changed. Blocks on the disk.
    ///
    /// - Parameters:
    ///   - targetSet: nil until the node has caught up. Whether the files may use an undefined module depends on the active list, so the
    ///     result can also change while the files do not.
    ///   - former: the list that the files had before, or nil if this is their first content.
    mutating func poll(modules: ModuleSet, targetSet: TargetSet?, former: ListDigest?) -> Result<LoadedTargets, WatchListErrors>? {
        var checked: TargetModules = TargetModules(modules)
        let names = ListModules(definedInFile: modules.definedNames)
        let result = files.poll(modules: names, moduleDigest: modules.digest) { checked.ignoredChecks(of: $0) }
        switch result {
        case .success(let reading):
            last = (reading, UndefinedModules(in: reading.list, modules: modules))
            reported = nil
        case .failure: last = nil
        case nil: break
        }
        guard let (reading, undefined) = last else { return result }
        var refusals: [Remark] = []
        if !undefined.isEmpty {
            guard let targetSet else { return nil }
            // Files that are known already are no edit, although they may be an old copy with a module that is gone by now.
            let isEdit: Bool = former.map { known in reading.digests.allSatisfy(known.differs(from:)) } ?? false
            refusals = (isEdit ? undefined.refusals(replacing: targetSet) : []).map { module, reason in
                Remark(.finding, at: reading.modulePlaces[module] ?? Remark.Place("the lists"), reason)
            }
        }
        guard refusals != reported else { return nil }
        reported = refusals
        return refusals.isEmpty ? .success(reading) : .failure(WatchListErrors(remarks: refusals))
    }

    /// Stores which files the patterns match, if that has changed. Blocks on the disk.
    mutating func store() throws {
        guard let storagePath, files.matched != stored else { return }
        // A failure is reported once, and not with each poll.
        stored = files.matched
        try stored.write(storagePath: storagePath)
    }
}
