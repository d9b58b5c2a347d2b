import ClusterHealth
import Diagnostics
import Findings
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
    /// The directory in which `records` are stored, or nil to keep them only in memory.
    private let storagePath: String?
    private let records: Mutex<FileRecords>
    private let state = Mutex(State())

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
        /// The situation in which `settle` has last decided about `reading`. Nil if it has not decided yet.
        var settled: FileSituation?
        var difference: ListDifference?
        var held: HeldList?
        /// What the node is to be told, until `takeInput` removes it.
        var input: NodeInput?
        /// What the node was last told. The same news again would restart its offer.
        var told: Offer?
    }

    private enum Offer: Equatable {
        case list(FileReading)
        case edit(ListEdit?)

        var input: NodeInput {
            switch self {
            case .list(let reading): .ownList(reading.list, formerReadings: reading.formerReadings)
            case .edit(let edit): .ownEdit(edit)
            }
        }
    }

    /// Creates the reader. The target files are first read by `poll`.
    ///
    /// - Parameter patterns: paths of files, in which `*` stands for any part of a name.
    init(patterns: [String], isProtected: Bool, storagePath: String?) {
        self.storagePath = storagePath
        records = Mutex(storagePath.map(FileRecords.init(storagePath:)) ?? FileRecords())
        self.patterns = patterns
        self.isProtected = isProtected && !patterns.isEmpty
        files = Mutex(CheckedListFiles(patterns: patterns, storagePath: storagePath))
    }

    var paths: [String] { state.withLock(\.paths) }
    /// What the files would do to the active list. Nil until they have been read, and compared with a current list.
    var difference: ListDifference? { state.withLock(\.difference) }
    /// What the node holds back of that difference. Nil if it holds nothing.
    var held: HeldList? { state.withLock(\.held) }

    /// Whether the node holds back a part of its files. Nil while it has not found that out.
    var isHeld: Bool? { state.withLock { isProtected && $0.difference == nil ? nil : $0.held != nil } }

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
    /// - Parameter cluster: this node's ID and the target set, or nil until the node has caught up.
    func poll(modules: ModuleSet, cluster: (node: NodeID, targetSet: TargetSet)? = nil) {
        // The cluster has no record of a first content that the node holds.
        let former: ListDigest? = cluster.flatMap { $0.targetSet.files[$0.node] } ?? records.withLock { $0.formerList }
        guard let result = files.withLock({ $0.poll(modules: modules, targetSet: cluster?.targetSet, former: former) }) else { return }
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

    /// Decides what the last valid files do to the active list, and makes any news available to `takeInput`. May block on the disk.
    ///
    /// - Throws: if the records cannot be stored. The decision holds anyway.
    func settle(in snapshot: ReplicaSnapshot) throws {
        let situation: FileSituation = FileSituation(of: snapshot.status.id, in: snapshot.view)
        guard let reading = state.withLock({ $0.settled == situation ? nil : $0.reading }) else { return }
        let targetSet: TargetSet = snapshot.view.targetSet
        let list: TargetList = records.withLock { $0.list(from: reading, of: situation.node, in: targetSet) }
        let difference: ListDifference = ListDifference(of: list, from: targetSet)
        try records.withLock { records in
            let stored: FileRecords = records
            let offer: Offer
            let held: ListDifference?
            if isProtected {
                let decision: FileMemory.Decision = records.decide(about: reading, situation, targetSet)
                offer = .edit(decision.edit)
                held = decision.held
            } else if reading.isTemplate(replacing: targetSet, of: situation.node) {
                offer = .edit(nil)
                held = difference
            } else {
                offer = .list(records.record(reading, of: situation.node, in: targetSet))
                held = nil
            }
            let wouldRemove: Int = targetSet.countMissing(in: list)
            // Publish the offer last, so that the records are on the disk before the cluster can accept it.
            defer {
                state.withLock { state in
                    state.settled = situation
                    state.difference = difference
                    state.held = held.map { HeldList($0, files: state.paths, wouldRemove: wouldRemove, isReadOnly: state.isReadOnly) }
                    if offer != state.told { state.input = offer.input }
                    state.told = offer
                }
            }
            if let storagePath { try records.write(storagePath: storagePath, replacing: stored) }
        }
    }

    func takeInput() -> NodeInput? { state.withLock { $0.input.take() } }

    /// The result of the last reading; nil when it was taken already. Does not wait for the disk.
    func takeNewest() -> Result<LoadedTargets, WatchListErrors>? {
        state.withLock { state in
            defer { state.newest = nil }
            return state.newest
        }
    }
}
