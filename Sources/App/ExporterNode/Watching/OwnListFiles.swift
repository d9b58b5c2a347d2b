import ClusterHealth
import Diagnostics
import Foundation
import NodeReplica
import ProbeKinds
import RaftCore
import Synchronization
import WatchList

/// Reads this node's target files (`--watch.file`), and keeps the latest list and its errors.
final class OwnListFiles: Sendable {
    /// Whether `--watch.protect` is on and target files are configured.
    let isProtected: Bool
    private let patterns: [String]
    private let files: Mutex<CheckedListFiles>
    /// The directory in which `known` is stored, or nil to keep it only in memory.
    private let storagePath: String?
    private let known: Mutex<KnownContents>
    private let state = Mutex(State())

    typealias Content = (list: TargetList, formerReadings: [ListDigest])

    private struct State {
        /// The result of the last successful read, or nil before there is one.
        var reading: LoadedTargets?
        /// The absolute paths of the files, as of the last read.
        var paths: [String] = []
        var isReadOnly: Bool = false
        /// The errors that the last read has found.
        var errors: [Remark] = []
        /// The result of the last read, until `takeNewest` removes it.
        var newest: Result<LoadedTargets, WatchListErrors>?
        /// The digest of the list that `settle` has last chosen for `reading`. Nil if it has chosen none yet.
        var settled: ListDigest?
        var withheld: TargetList?
        var content: Content?
    }

    /// Creates the reader. The target files are first read by `poll`.
    ///
    /// - Parameter patterns: paths of files, in which `*` stands for any part of a name.
    init(patterns: [String], isProtected: Bool, storagePath: String?) {
        self.storagePath = storagePath
        known = Mutex(storagePath.map(KnownContents.init(storagePath:)) ?? KnownContents())
        self.patterns = patterns
        self.isProtected = isProtected && !patterns.isEmpty
        files = Mutex(CheckedListFiles(patterns: patterns, storagePath: storagePath))
    }

    var paths: [String] { state.withLock(\.paths) }
    var isReadOnly: Bool { state.withLock(\.isReadOnly) }
    /// The files' list while the node does not report it (`KnownContents.withholds`).
    var withheld: TargetList? { state.withLock(\.withheld) }

    /// Whether the files differ from the active list, or have an error. Nil before the first read.
    ///
    /// - Parameter digest: the digest of the active list.
    func differ(from digest: ListDigest?) -> Bool? {
        state.withLock { state in
            state.errors.isEmpty ? state.reading?.digests.allSatisfy { digest?.differs(from: $0) ?? true } : true
        }
    }

    /// Returns the errors in the target files or, if they have none, the reason why the cluster refuses their list. The result is empty if
    /// all is well, and nil before the first read.
    ///
    /// - Parameters:
    ///   - refusal: the cluster's reason, which names no file.
    ///   - members: the members' names, which no target may have.
    func errors(refusal: String?, members: [String]) -> [Remark]? {
        let known = state.withLock { $0 }
        guard known.errors.isEmpty else { return known.errors }
        guard let reading = known.reading else { return nil }
        guard let refusal else { return [] }
        let clashes = members.compactMap { name in
            reading.locations[name].map { Remark(.finding, at: $0, OperatorWords.reason(.nameOfMember(name))) }
        }
        return clashes.isEmpty ? [Remark(.finding, at: Remark.Place(patterns.joined(separator: ", ")), refusal)] : clashes
    }

    /// Reads the files when they or the modules have changed. Waits for the disk.
    ///
    /// - Parameter cluster: as for `CheckedListFiles.poll`.
    func poll(modules: ModuleSet, cluster: (node: NodeID, targetSet: TargetSet)? = nil) {
        guard let result = files.withLock({ $0.poll(modules: modules, cluster: cluster) }) else { return }
        let watched: WatchFiles = WatchFiles(patterns: patterns)
        let found: [String] = watched.paths()
        // Name a missing file too, so that `watch export --output` waits until the node has read that file.
        let paths: [String] = (found.isEmpty ? patterns : found).map { URL(filePath: $0).standardizedFileURL.path }
        let isReadOnly: Bool = watched.hasReadOnlyFile()
        state.withLock { state in
            state.newest = result
            state.paths = paths
            state.isReadOnly = isReadOnly
            switch result {
            case .success(let reading):
                state.reading = reading
                state.errors = []
                state.settled = nil
            case .failure(let invalid): state.errors = invalid.remarks
            }
        }
    }

    /// Stores which files the patterns match. May block on the disk.
    func storeMatches() throws { try files.withLock { try $0.store() } }

    /// Chooses the list that the node reports for the last valid files, and makes a new one available to `takeContent`. First records the
    /// files' content in `KnownContents`, which tells whether the cluster already knows that content, so that unchanged files do not count
    /// as edited. May block on the disk.
    ///
    /// - Throws: if the digest of the content cannot be stored. The list is used anyway.
    func settle(of node: NodeID, in targetSet: TargetSet) throws {
        guard let reading = state.withLock(\.reading) else { return }
        let list: TargetList = reading.list(of: node, in: targetSet)
        try known.withLock { known in
            let isWithheld: Bool = known.withholds(list.digest, from: reading, of: node, in: targetSet, isProtected: isProtected)
            let isSettled: Bool = state.withLock { $0.settled == list.digest && ($0.withheld != nil) == isWithheld }
            guard !isSettled else { return }
            let before: KnownContents = known
            let former: [ListDigest] = known.record(reading, as: list.digest, accepted: targetSet.files[node], isWithheld: isWithheld)
            // Publish the list last, so that its digest is written to disk before the list is offered to the cluster.
            defer {
                state.withLock { state in
                    state.settled = list.digest
                    state.withheld = isWithheld ? list : nil
                    state.content = isWithheld ? nil : (list, former)
                }
            }
            if let storagePath, known != before { try known.write(storagePath: storagePath) }
        }
    }

    func takeContent() -> Content? { state.withLock { $0.content.take() } }

    /// The result of the last reading; nil when it was taken already. Does not wait for the disk.
    func takeNewest() -> Result<LoadedTargets, WatchListErrors>? {
        state.withLock { state in
            defer { state.newest = nil }
            return state.newest
        }
    }
}
