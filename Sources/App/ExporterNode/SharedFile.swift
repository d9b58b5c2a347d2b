import ClusterHealth
import DocumentFiles
import ExporterConfiguration
import Foundation
import Lifecycle
import Logging
import NodeReplica
import ProbeOptions
import RaftCore
import StatusDocuments
import Synchronization

/// What a node reads from a file that should be the same on all nodes.
protocol SharedContent: Sendable {
    /// Such as `the module file`.
    static var fileName: String { get }
    /// Such as `probe modules`.
    static var contentName: String { get }
    /// For the log.
    var warnings: [String] { get }
    var counts: Logger.Metadata { get }
    var sharedDigest: UInt64? { get }

    init(reading file: OptionFile) throws(ConfigurationMistakes)

    static func digest(in sample: HealthSample) -> UInt64?
}

extension SharedContent {
    /// Reads a file once, for a command.
    init(path: String) throws(ConfigurationMistakes) {
        try self.init(reading: OptionFile(path: path, environment: ProcessInfo.processInfo.environment))
    }
}

/// The content of the last good reading of such a file.
final class SharedFile<Content: SharedContent>: Sendable {
    private let path: String?
    private let changed: @Sendable (Content) -> Void
    private let logger: Logger
    private let state: Mutex<(content: Content?, errors: [String], readings: Int)> = Mutex((nil, [], 0))
    /// Of the file and those that it names, at the last reading and at the last poll. Locked while the disk is used, unlike `state`.
    private let stamps: Mutex<(read: [FileStamp], polled: [FileStamp])> = Mutex(([], []))

    /// - Parameter changed: gets the content of each good reading, in order.
    init(path: String? = nil, logger: Logger = .silent, changed: @escaping @Sendable (Content) -> Void = { _ in }) {
        (self.path, self.logger, self.changed) = (path, logger, changed)
    }

    /// Nil without a path, and until the first `reload`.
    var content: Content? { state.withLock { $0.content } }

    /// How many good readings there were.
    var readings: Int { state.withLock { $0.readings } }

    /// Why the file is refused; empty when it is not.
    var errors: [String] { state.withLock { $0.errors } }

    /// The other voters that are up and have another content, ascending.
    func differingVoters(in view: ClusterHealthView, own: String) -> [String] {
        let digest: UInt64? = content?.sharedDigest
        return view.rows.compactMap { _, row in
            guard row.name != own, row.role == .voter, row.isUp == true, let sample = row.sample else { return nil }
            return Content.digest(in: sample) == digest ? nil : row.name
        }.sorted()
    }

    /// Reads the files now. Waits for the disk.
    func reload() throws(ConfigurationMistakes) {
        if let errors = stamps.withLock({ read(&$0.read) }) { throw errors }
    }

    /// Reads the files if they have changed and are the same as at the last poll, so that none is read half written. Waits for the disk.
    func poll() {
        stamps.withLock { stamps in
            let now: [FileStamp] = stamps.read.map { FileStamp(path: $0.path) }
            defer { stamps.polled = now }
            guard now != stamps.read, now == stamps.polled, let errors = read(&stamps.read) else { return }
            for line in errors.lines { logger.error("\(line)") }
            logger.error("\(Content.fileName) has errors, so the last good one stays active")
        }
    }

    private func read(_ stamps: inout [FileStamp]) -> ConfigurationMistakes? {
        guard let path else { return nil }
        let file: OptionFile = OptionFile(path: path, environment: ProcessInfo.processInfo.environment)
        defer { stamps = file.stamps }
        do throws(ConfigurationMistakes) {
            let content: Content = try Content(reading: file)
            state.withLock { $0 = (content, [], $0.readings + 1) }
            changed(content)
            for line in content.warnings { logger.warning("\(line)") }
            logger.info("read \(Content.fileName)", metadata: content.counts)
            return nil
        } catch {
            state.withLock { $0.errors = error.lines }
            return error
        }
    }
}

/// Reloads a shared file when it changes, and logs when other voters have another content.
struct SharedFileService<Content: SharedContent>: Service {
    let file: SharedFile<Content>
    let driver: NodeDriver
    let member: String
    let logger: Logger

    /// A file that changes on all nodes at once differs for fewer polls than this.
    private static var pollsBeforeWarning: Int { 5 }

    func run() async throws {
        await FilePoller(name: Content.fileName, logger: logger).run(0, read: { file.poll() }) { _, differingPolls in
            let others: [String] = file.differingVoters(in: driver.snapshot.view, own: member)
            differingPolls = others.isEmpty ? 0 : differingPolls + 1
            if differingPolls == Self.pollsBeforeWarning {
                logger.warning("this node's \(Content.contentName) differ from those of \(Words.list(others))")
            }
        }
    }
}
