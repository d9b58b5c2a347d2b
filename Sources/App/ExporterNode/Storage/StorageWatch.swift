import HostCollectors
import LogStorage
import Logging
import Synchronization

/// Notices when a node's store was deleted, moved or replaced while it runs.
///
/// The system lets a process write to a deleted file, so that nothing else fails until the next start.
final class StorageWatch: Sendable {
    private let logger: Logger
    private let file: String
    private let isInPlace: @Sendable () -> Bool
    private let lane = BlockingLane(name: "storage-watch", timeout: .seconds(1))
    private let isMissing = Mutex(false)

    convenience init(_ store: LogStore, logger: Logger) {
        self.init(file: store.file, logger: logger) { store.isInPlace() }
    }

    init(file: String, logger: Logger, isInPlace: @escaping @Sendable () -> Bool) {
        self.file = file
        self.logger = logger
        self.isInPlace = isInPlace
    }

    /// Checks that the store is still at its path, and logs a change. While the disk does not respond, the former result is used.
    ///
    /// - Returns: why the member is degraded, for its sample.
    func degradedReasons() async -> [String] {
        guard case .returned(let isInPlace, _) = await lane.run(isInPlace) else { return reasons(isMissing.withLock { $0 }) }
        let wasMissing = isMissing.withLock { isMissing in
            defer { isMissing = !isInPlace }
            return isMissing
        }
        if wasMissing == isInPlace { log(isMissing: !isInPlace) }
        return reasons(!isInPlace)
    }

    private func reasons(_ isMissing: Bool) -> [String] { isMissing ? ["storage"] : [] }

    private func log(isMissing: Bool) {
        guard isMissing else { return logger.notice("\(file) is back at its path") }
        logger.error(
            """
            \(file) was deleted, moved or replaced while this node uses it. The node goes on, but after a restart its data is missing. \
            Put the file back, or replace the node as after a broken disk
            """)
    }
}
