import ClusterHealth
import Findings
import Foundation
import Lifecycle
import Logging
import NodeReplica
import ProbeKinds
import RaftCore
import Remarks
import StatusDocuments
import Synchronization
import WatchList

/// Reads this node's own target files, and hands the list to the node whenever it has changed.
struct OwnListService: Service {
    let driver: NodeDriver
    let files: OwnListFiles
    let modules: ActiveModules
    let findings: FindingBoard
    let logger: Logger
    /// The time between two polls of the files. A change is accepted at the second poll that sees it.
    var interval: Duration = .seconds(1)
    /// How long a read may take before the disk is reported as not responding.
    var timeout: Duration = .seconds(5)

    /// The number of times that `run` checks whether the node has caught up, before it first polls the files. The checks take at most one
    /// `interval` in total. Only a node that has caught up offers its list, so without this wait the list would be delayed until the second
    /// poll.
    private static let firstLooks: Int = 50

    func run() async throws {
        for _ in 0..<Self.firstLooks where !driver.snapshot.caughtUp && !Task.isCancelled {
            do { try await Task.sleep(for: interval / Self.firstLooks) } catch { return }
        }
        let poller: FilePoller = FilePoller(name: "the target list", findings: findings, interval: interval, timeout: timeout)
        await poller.run((), read: read) { _, _ in
            // Take the result from `files`, so that a read which outlasted the poller's timeout is reported too.
            if case .success(let servers) = files.takeNewest() {
                findings.report(servers.findings(of: findings.member), from: "target list")
                logger.info("read a list of \(servers.list.targets.count) targets")
            }
            if let (list, former) = files.takeContent() { await driver.perform(.ownList(list, formerReadings: former)) }
        }
    }

    @Sendable private func read() {
        files.poll(modules: ListModules(definedInFile: modules.current.definedNames))
        let snapshot: ReplicaSnapshot = driver.snapshot
        guard snapshot.caughtUp else { return }
        do {
            try files.settle(accepted: snapshot.view.targetSet.files[snapshot.status.id])
        } catch {
            logger.warning("\(error); after a restart with other modules, unchanged target files may count as edited")
        }
    }

}

extension NodeDriver {
    /// The errors in this node's target files, including a refusal by the cluster. See `OwnListFiles.errors`.
    func errors(of files: OwnListFiles) -> [Remark]? {
        files.errors(refusal: node.ownListRefusal, members: snapshot.status.membership?.members.map(\.name) ?? [])
    }

    /// Whether `--watch.protect` holds back this node's target files. Nil until the node has caught up and has read the files.
    func holdsList(of files: OwnListFiles) -> Bool? {
        guard files.isProtected else { return false }
        return snapshot.caughtUp && node.hasOwnList ? node.heldList != nil : nil
    }

    private var heldList: TargetList? { node.heldList }

    nonisolated func heldDocument(of files: OwnListFiles) async -> HeldListDocument? {
        guard files.isProtected, let list = await heldList else { return nil }
        return HeldListDocument(files: files.paths, wouldRemove: snapshot.view.targetSet.countMissing(in: list))
    }
}

/// Reads this node's target files (`--watch.file`), and keeps the latest list and its errors.
final class OwnListFiles: Sendable {
    /// Whether `--watch.protect` is on and target files are configured.
    let isProtected: Bool
    private let patterns: [String]
    private let files: Mutex<WatchedFiles>
    /// The directory in which `known` is stored, or nil to keep it only in memory.
    private let storagePath: String?
    private let known: Mutex<KnownContents>
    private let state = Mutex(State())

    typealias Content = (list: TargetList, formerReadings: [ListDigest])

    private struct State {
        /// The digest of the last valid list, or nil before there is one.
        var digest: ListDigest?
        /// The file positions of the targets in the last valid list, by name. Only names that a member could also have are included.
        var locations: [String: Remark.Place] = [:]
        /// The absolute paths of the files, as of the last read.
        var paths: [String] = []
        /// The errors that the last read has found.
        var errors: [Remark] = []
        /// The result of the last read, until `takeNewest` removes it.
        var newest: Result<LoadedTargets, WatchMistakes>?
        /// The targets of the last successful read, while they wait for `settle`. That method moves their list to `content`.
        var unsettled: LoadedTargets?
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
        files = Mutex(WatchedFiles(patterns: patterns))
    }

    var paths: [String] { state.withLock(\.paths) }

    /// Whether the files differ from the active list, or have an error. Nil before the first read.
    ///
    /// - Parameter digest: the digest of the active list.
    func differ(from digest: ListDigest?) -> Bool? {
        state.withLock { state in state.errors.isEmpty ? state.digest.map { digest?.differs(from: $0) ?? true } : true }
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
        guard known.digest != nil else { return nil }
        guard let refusal else { return [] }
        let clashes = members.compactMap { name in
            known.locations[name].map { Remark(.finding, at: $0, OperatorWords.reason(.nameOfMember(name))) }
        }
        return clashes.isEmpty ? [Remark(.finding, at: Remark.Place(patterns.joined(separator: ", ")), refusal)] : clashes
    }

    /// Reads the files when they have changed. Waits for the disk.
    func poll(modules: ListModules) {
        guard let result = files.withLock({ $0.poll(modules: modules) }) else { return }
        let paths: [String] = WatchFiles(patterns: patterns).paths().map { URL(filePath: $0).standardizedFileURL.path }
        state.withLock { state in
            (state.newest, state.paths) = (result, paths)
            switch result {
            case .success(let servers):
                (state.digest, state.locations, state.errors, state.unsettled) = (servers.list.digest, servers.locations, [], servers)
            case .failure(let mistakes): state.errors = mistakes.remarks
            }
        }
    }

    /// Makes the last valid list available to `takeContent`. First records the files' content in `KnownContents`, which tells whether the
    /// cluster already knows that content, so that unchanged files do not count as edited. May block on the disk.
    ///
    /// - Throws: if the digest of the content cannot be stored. The list is used anyway.
    func settle(accepted: ListDigest?) throws {
        guard let reading = state.withLock({ $0.unsettled.take() }) else { return }
        try known.withLock { known in
            let before: KnownContents = known
            let former: [ListDigest] = known.record(reading, accepted: accepted)
            // Publish the list last, so that its digest is written to disk before the list is offered to the cluster.
            defer { state.withLock { $0.content = (reading.list, former) } }
            if let storagePath, known != before { try known.write(storagePath: storagePath) }
        }
    }

    func takeContent() -> Content? { state.withLock { $0.content.take() } }

    /// The result of the last reading; nil when it was taken already. Does not wait for the disk.
    func takeNewest() -> Result<LoadedTargets, WatchMistakes>? {
        state.withLock { state in
            defer { state.newest = nil }
            return state.newest
        }
    }
}
