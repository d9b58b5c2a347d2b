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

/// Reads this node's own list of servers, and hands it to the node whenever it has changed.
struct OwnListService: Service {
    let driver: NodeDriver
    let files: OwnListFiles
    let modules: ActiveModules
    let findings: FindingBoard
    let logger: Logger
    /// Between two looks at the files. A change is taken at the second look.
    var interval: Duration = .seconds(1)
    /// How long the disk may take before the log names it.
    var patience: Duration = .seconds(5)

    /// The looks at the view before the first one at the files, so that a list need not wait for the second.
    private static let firstLooks: Int = 50

    func run() async throws {
        for _ in 0..<Self.firstLooks where !driver.snapshot.caughtUp && !Task.isCancelled {
            do { try await Task.sleep(for: interval / Self.firstLooks) } catch { return }
        }
        let poller: FilePoller = FilePoller(name: "the target list", findings: findings, interval: interval, timeout: patience)
        await poller.run((), read: read) { _, _ in
            // Also of a reading that took longer than the poller waits for.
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
            try files.settle(accepted: snapshot.view.roster.files[snapshot.status.id])
        } catch {
            logger.warning("\(error); after a restart with other modules, unchanged target files may count as edited")
        }
    }

}

extension NodeDriver {
    /// As `OwnListFiles.errors`, with what the cluster has said.
    func errors(of files: OwnListFiles) -> [Remark]? {
        files.errors(refusal: node.ownListRefusal, members: snapshot.status.membership?.members.map(\.name) ?? [])
    }

    /// Nil while that is not known: until the node has caught up and has read its files.
    func holdsList(of files: OwnListFiles) -> Bool? {
        guard files.isProtected else { return false }
        return snapshot.caughtUp && node.hasOwnList ? node.heldList != nil : nil
    }

    private var heldList: TargetList? { node.heldList }

    nonisolated func heldDocument(of files: OwnListFiles) async -> HeldListDocument? {
        guard files.isProtected, let list = await heldList else { return nil }
        return HeldListDocument(files: files.paths, wouldRemove: snapshot.view.roster.countMissing(in: list))
    }
}

/// The files with this node's own list.
final class OwnListFiles: Sendable {
    /// Whether there are files, and `--watch.protect`.
    let isProtected: Bool
    private let patterns: [String]
    private let files: Mutex<WatchedFiles>
    /// Where `known` is kept; nil for nowhere.
    private let storagePath: String?
    private let known: Mutex<KnownContents>
    private let state = Mutex(State())

    typealias Content = (list: TargetList, formerReadings: [ListDigest])

    private struct State {
        /// Of the last good list; nil before the first.
        var digest: ListDigest?
        /// Of the last good list, as in `WatchedServers`.
        var locations: [String: Remark.Place] = [:]
        /// Absolute, as of the last reading.
        var paths: [String] = []
        /// What the last reading has found.
        var errors: [Remark] = []
        /// The result of the last reading, until somebody takes it.
        var newest: Result<WatchedServers, WatchMistakes>?
        /// The last good reading until `settle`, and what that has made of it until somebody takes it.
        var unsettled: WatchedServers?
        var content: Content?
    }

    /// - Parameter patterns: paths of files, in which `*` stands for any part of a name.
    init(patterns: [String], isProtected: Bool, storagePath: String?) {
        self.storagePath = storagePath
        known = Mutex(storagePath.map(KnownContents.init(storagePath:)) ?? KnownContents())
        self.patterns = patterns
        self.isProtected = isProtected && !patterns.isEmpty
        files = Mutex(WatchedFiles(patterns: patterns))
    }

    var paths: [String] { state.withLock(\.paths) }

    /// Whether the files have another content than the list in force, or a mistake. Nil before the first reading.
    ///
    /// - Parameter digest: of the list in force.
    func differ(from digest: ListDigest?) -> Bool? {
        state.withLock { state in state.errors.isEmpty ? state.digest.map { digest?.differs(from: $0) ?? true } : true }
    }

    /// Why the reader or the cluster refuses the files; empty when neither does. Nil before the first reading.
    ///
    /// - Parameters:
    ///   - refusal: the cluster's reason, which names no file.
    ///   - members: their names, which no target may have.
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

    /// Finds out whether the last good reading is of a content that the cluster knows. May wait for the disk.
    ///
    /// - Throws: if the digest of the content cannot be stored. The reading counts all the same.
    func settle(accepted: ListDigest?) throws {
        guard let reading = state.withLock({ $0.unsettled.take() }) else { return }
        try known.withLock { known in
            let before: KnownContents = known
            let former: [ListDigest] = known.record(reading, accepted: accepted)
            // The cluster hears of a list only after its digest is stored.
            defer { state.withLock { $0.content = (reading.list, former) } }
            if let storagePath, known != before { try known.write(storagePath: storagePath) }
        }
    }

    func takeContent() -> Content? { state.withLock { $0.content.take() } }

    /// The result of the last reading; nil when it was taken already. Does not wait for the disk.
    func takeNewest() -> Result<WatchedServers, WatchMistakes>? {
        state.withLock { state in
            defer { state.newest = nil }
            return state.newest
        }
    }
}
