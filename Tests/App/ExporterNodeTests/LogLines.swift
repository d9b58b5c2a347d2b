import Logging
import Synchronization

/// Keeps the lines of a log, each as `level text`.
final class LogLines: Sendable {
    private let kept = Mutex<[String]>([])

    var all: [String] { kept.withLock { $0 } }

    var logger: Logger { logger(from: .notice) }

    /// Keeps lines of the level `info` too.
    var informed: Logger { logger(from: .info) }

    func logger(from threshold: Logger.Level) -> Logger {
        Logger(threshold: threshold) { [self] entry in kept.withLock { $0.append("\(entry.level) \(entry.message)") } }
    }
}
