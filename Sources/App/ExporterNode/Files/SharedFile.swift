import ClusterHealth
import Diagnostics
import DocumentFiles
import ExporterConfiguration
import Findings
import Foundation
import Lifecycle
import Logging
import ProbeOptions
import RaftCore
import Synchronization

/// What a node reads from a file that should be the same on all nodes.
protocol SharedContent: Sendable {
    /// The name of the file in messages, such as `the module file`.
    static var fileName: String { get }
    static var findingKinds: (refused: FindingKind, differing: FindingKind) { get }
    /// The parser's remarks about the file. They are logged, and so is `counts`.
    var remarks: [Remark] { get }
    var counts: Logger.Metadata { get }
    var sharedDigest: UInt64? { get }

    init(reading file: OptionFile) throws(ConfigurationErrors)

    static func digest(in sample: HealthSample) -> UInt64?
}

extension SharedContent {
    /// Reads a file once, for a command.
    init(path: String) throws(ConfigurationErrors) {
        try self.init(reading: OptionFile(path: path, environment: ProcessInfo.processInfo.environment))
    }
}

/// Holds the content of a file that should be the same on all nodes, as of the last successful read.
final class SharedFile<Content: SharedContent>: Sendable {
    private let path: String?
    private let changed: @Sendable (Content) -> Void
    private let logger: Logger
    private let state: Mutex<(content: Content?, errors: [Remark], readings: Int)> = Mutex((nil, [], 0))
    /// The paths of the file and of the files that it refers to, as of the last read, and their changes since. Unlike the lock of `state`,
    /// this lock is held during disk access.
    private let files: Mutex<Files> = Mutex(([], FileChanges()))

    private typealias Files = (paths: [String], changes: FileChanges)

    /// Creates the holder without reading the file. Call `reload` for the first read.
    ///
    /// - Parameter changed: called with the content after each successful read, in order.
    init(path: String?, logger: Logger, changed: @escaping @Sendable (Content) -> Void) {
        self.path = path
        self.logger = logger
        self.changed = changed
    }

    /// The last valid content. Nil without a path, and until the first `reload`.
    var content: Content? { state.withLock { $0.content } }

    /// How often the file has been read successfully.
    var readings: Int { state.withLock { $0.readings } }

    /// The paths of the file and of the files that it names, as of the last read. May block on the disk.
    var paths: [String] { files.withLock { $0.paths } }

    /// Why the file is refused; empty when it is not.
    var errors: [String] { state.withLock { $0.errors }.map(\.description) }

    /// The sorted names of the other voters that are up and whose file differs from this node's.
    func differingVoters(in view: ClusterHealthView, own: String) -> [String] {
        let digest: UInt64? = content?.sharedDigest
        return view.rows.compactMap { _, row in
            guard row.name != own, row.role == .voter, row.isUp == true, let sample = row.sample else { return nil }
            return Content.digest(in: sample) == digest ? nil : row.name
        }.sorted()
    }

    func findings(in view: ClusterHealthView, own: String) -> [Finding?] {
        let others: [String] = differingVoters(in: view, own: own)
        return [
            Finding(Content.findingKinds.refused, of: own, remarks: state.withLock { $0.errors }),
            Finding(.advice, remarks: content?.remarks ?? []),
            others.isEmpty ? nil : Finding(Content.findingKinds.differing, count: others.count, names: [own] + others),
        ]
    }

    /// Reads the files now. Waits for the disk.
    func reload() throws(ConfigurationErrors) {
        if let errors = files.withLock({ read(&$0) }) { throw errors }
    }

    /// Reads the files again if they have changed, and are complete. Blocks on the disk.
    func poll() {
        files.withLock { files in
            let paths: [String] = files.paths
            if !paths.isEmpty, let snapshot = files.changes.poll(paths: { paths }) { _ = read(&files, from: snapshot) }
        }
    }

    private func read(_ files: inout Files, from snapshot: FileSnapshot? = nil) -> ConfigurationErrors? {
        guard let path else { return nil }
        let file: OptionFile = OptionFile(path: path, environment: ProcessInfo.processInfo.environment, snapshot: snapshot)
        defer {
            files.paths = file.stamps.map(\.path)
            files.changes.didRead(file.stamps)
        }
        do throws(ConfigurationErrors) {
            let content: Content = try Content(reading: file)
            state.withLock { $0 = (content, [], $0.readings + 1) }
            changed(content)
            logger.info("read \(Content.fileName)", metadata: content.counts)
            return nil
        } catch {
            state.withLock { $0.errors = error.remarks }
            return error
        }
    }
}

/// Reloads a shared file when it changes.
struct SharedFileService<Content: SharedContent>: Service {
    let file: SharedFile<Content>
    let findings: FindingBoard

    func run() async throws {
        await FilePoller(name: Content.fileName, findings: findings).run((), read: { file.poll() }) { _, _ in }
    }
}
