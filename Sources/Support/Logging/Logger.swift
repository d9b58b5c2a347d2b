/// Lets a module log without knowing where its lines go, or how they are written.
///
///     var logger = Logger(threshold: .info) { entry in print(entry.message, entry.metadata) }
///     logger.metadata["port"] = "public"
///     logger.warning("refuses a client", metadata: ["address": "\(address)"])
///
/// A message below the threshold is never built, nor is its metadata.
public struct Logger: Sendable {
    /// Metadata that this copy of the logger adds to each entry. A message's own value for a key wins.
    public var metadata: Metadata = [:]
    private let threshold: @Sendable () -> Level
    private let write: @Sendable (Entry) -> Void

    public typealias Metadata = [String: String]

    /// A message's severity, from the lowest to the highest.
    public enum Level: Comparable, CaseIterable, Sendable {
        case debug, info, notice, warning, error
    }

    /// A message that has passed the threshold.
    public struct Entry: Equatable, Sendable {
        public let level: Level
        public let message: String
        public let metadata: Metadata
    }

    /// A logger that discards all messages.
    public static let silent: Logger = Logger(threshold: .error) { _ in }

    /// Creates a logger that passes its entries to `write`.
    ///
    /// - Parameters:
    ///   - threshold: the least level that is written. It is evaluated for each message, so a change reaches all copies.
    ///   - write: called on the thread that logs, which may be an event loop. It must not block.
    public init(threshold: @autoclosure @escaping @Sendable () -> Level, write: @escaping @Sendable (Entry) -> Void) {
        self.threshold = threshold
        self.write = write
    }

    public func log(level: Level, _ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        guard level >= threshold() else { return }
        write(Entry(level: level, message: message(), metadata: self.metadata.merging(metadata()) { _, own in own }))
    }

    public func debug(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .debug, message(), metadata: metadata())
    }

    public func info(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .info, message(), metadata: metadata())
    }

    public func notice(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .notice, message(), metadata: metadata())
    }

    public func warning(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .warning, message(), metadata: metadata())
    }

    public func error(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .error, message(), metadata: metadata())
    }
}
