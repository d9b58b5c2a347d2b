import Diagnostics
import ExporterConfiguration
import Foundation
import Glibc
import Logging
import StatusDocuments
import Synchronization

/// The log of a node: where its lines go, how they are written, and from which level on.
final class NodeLog: Sendable {
    let output: LogOutput
    let format: NodeConfiguration.Log.Format
    private let threshold: Mutex<NodeConfiguration.Log.Level>

    /// Creates the log with the configured format and level.
    ///
    /// - Parameter descriptor: a file, pipe or terminal. Writing to it may fail or block without harm.
    init(_ log: NodeConfiguration.Log, descriptor: CInt = STDERR_FILENO) {
        let format = log.format
        self.format = format
        threshold = Mutex(log.level)
        output = LogOutput(descriptor: descriptor) { lost, reason in
            let subject = lost == 1 ? "1 line of this log is" : "\(lost) lines of this log are"
            return format.line(level: .warn, message: "\(subject) missing here: \(reason)", [])
        }
    }

    /// The lowest level that is logged. A change also applies to existing loggers.
    var level: NodeConfiguration.Log.Level {
        get { threshold.withLock { $0 } }
        set { threshold.withLock { $0 = newValue } }
    }

    /// A logger whose lines go here.
    func makeLogger() -> Logger {
        Logger(threshold: self.level.least) { [self] entry in
            output.write(format.line(level: .init(entry.level), message: entry.message, entry.metadata.sorted { $0.key < $1.key }))
        }
    }
}

extension NodeConfiguration.Log.Level {
    /// Converts a logger's level to the level that the log shows. `notice` becomes `info`.
    init(_ level: Logger.Level) {
        switch level {
        case .debug: self = .debug
        case .info, .notice: self = .info
        case .warning: self = .warn
        case .error: self = .error
        }
    }

    /// The least important level that is written.
    var least: Logger.Level {
        switch self {
        case .debug: .debug
        case .info: .info
        case .warn: .warning
        case .error: .error
        }
    }
}

extension NodeConfiguration.Log.Format {
    /// Formats a whole log line, with the current time.
    func line(level: NodeConfiguration.Log.Level, message: String, _ fields: [(String, String)]) -> String {
        let time = Date().formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true))
        let all = [("ts", time), ("level", level.rawValue), ("msg", Redaction.text(message))] + fields.map { ($0.0, Redaction.text($0.1)) }
        switch self {
        case .logfmt: return all.map(logfmt).joined(separator: " ") + "\n"
        case .json: return "{" + all.map(json).joined(separator: ",") + "}\n"
        }
    }

    func logfmt(_ field: (String, String)) -> String {
        let plain = field.1.unicodeScalars.allSatisfy { !$0.isControl && $0 != " " && $0 != "\"" && $0 != "=" }
        return field.0 + "=" + (plain && !field.1.isEmpty ? field.1 : quoted(field.1))
    }

    func json(_ field: (String, String)) -> String { quoted(field.0) + ":" + quoted(field.1) }

    /// Puts the text in double quotes, and escapes quotes, backslashes and control characters as JSON does.
    private func quoted(_ text: String) -> String {
        var result = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": result += "\\\""
            case "\\": result += "\\\\"
            case "\n": result += "\\n"
            case "\r": result += "\\r"
            case "\t": result += "\\t"
            case _ where scalar.isControl: result += scalar.escape
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result + "\""
    }
}
