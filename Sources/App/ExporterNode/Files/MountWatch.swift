import DocumentFiles
import ExporterConfiguration
import Findings
import Foundation
import Lifecycle
import Synchronization
import WatchList

/// Reports a finding if one of the node's files is a single-file bind mount, and the file was replaced on the host. The mount still shows
/// the old file, so the node no longer sees any edits.
final class MountWatch: Service {
    private let configuration: NodeConfiguration
    private let modules: ActiveModules
    private let findings: FindingBoard
    private let mounts: Mutex<StaleMounts> = Mutex(StaleMounts())

    init(_ configuration: NodeConfiguration, modules: ActiveModules, findings: FindingBoard) {
        self.configuration = configuration
        self.modules = modules
        self.findings = findings
    }

    func run() async throws {
        let poller: FilePoller = FilePoller(name: "a mounted file", findings: findings, interval: .seconds(5))
        await poller.run((), read: { [self] in Result(catching: staleFiles) }) { [findings] outcome, _ in
            // If the poll has failed or is overdue, keep the former finding.
            guard case .success(let paths) = outcome else { return }
            let lines: [String] = paths.map { "\($0) is mounted alone, and was replaced outside the mount" }
            findings.report([Finding(.mountStale, of: findings.member, lines: lines)], from: "mounts")
        }
    }

    /// The sorted paths of the node's files whose mount is stale. Blocks on the disk only if some mount is stale.
    private func staleFiles() throws -> [String] {
        let table: String = String(decoding: try ListFile.bytes("/proc/self/mountinfo"), as: UTF8.self)
        let stale: Set<String> = mounts.withLock { $0.update(table: table) }
        guard !stale.isEmpty else { return [] }
        let paths: [String] = configuration.inputFiles + WatchFiles(patterns: configuration.watch.files).paths() + modules.paths
        return stale.intersection(paths.compactMap(Self.resolved)).sorted()
    }

    private static func resolved(_ path: String) -> String? {
        guard let resolved = unsafe realpath(path, nil) else { return nil }
        defer { unsafe free(resolved) }
        return unsafe String(cString: resolved)
    }
}
