public import Diagnostics
import DocumentFiles

/// All errors in a configuration. They are reported together, so that the user need not restart once for each error.
public struct ConfigurationErrors: Error, Equatable, Sendable, CustomStringConvertible {
    /// One remark for each error, and at least one. Each gives `file:line:column: key`, `--flag` or `VARIABLE`, then the value found and
    /// what is allowed. Unreadable input comes first, then invalid values by section: cluster, web, storage, raft, health, watch, log.
    public let remarks: [Remark]

    /// Creates errors from plain text, such as those that show only when the configuration is compared with the node's store.
    ///
    /// - Parameter lines: one line for each error, and at least one.
    public init(lines: [String]) { self.init(lines.map { Remark(.finding, $0) }) }

    public init(_ remarks: [Remark]) { self.remarks = remarks.map { Remark($0.level, at: $0.place, Redaction.text($0.text)) } }

    public var lines: [String] { remarks.map { Redaction.text($0.description) } }

    /// The exit status of a process whose configuration is invalid.
    public static let exitStatus: Int32 = 2

    /// All lines, without a newline at the end.
    public var description: String { lines.joined(separator: "\n") }
}

/// Where a setting was found.
enum SettingPlace: Equatable, Sendable, CustomStringConvertible {
    /// The flag with its dashes.
    case flag(String)
    /// The environment variable.
    case variable(String)
    /// A position in a file. The key is in its dotted form.
    case file(path: String, position: TextPlace, key: String)
    /// No source gives the option, so its default applies.
    case defaultValue(flag: String)

    func remark(_ text: String, as level: Remark.Level = .finding) -> Remark {
        guard case .file(let path, let position, let key) = self else { return Remark(level, at: Remark.Place(description), text) }
        return Remark(level, at: Remark.Place(path, at: position), "\(key): \(text)")
    }

    var description: String {
        switch self {
        case .flag(let flag): return flag
        case .variable(let variable): return variable
        case .file(let path, let position, let key): return "\(Remark.Place(path, at: position)): \(key)"
        case .defaultValue(let flag): return "\(flag) (not given)"
        }
    }
}

extension Remark.Place {
    init(_ path: String, at position: TextPlace) { self.init(path, line: position.line, column: position.column, hint: position.hint) }
}

/// A value and where it was found.
struct Located<Value: Sendable>: Sendable {
    let value: Value
    let place: SettingPlace
}

/// Why a text is not a valid value for an option.
struct ValueProblem: Error, Equatable, Sendable {
    /// What is wrong, such as `is not a duration`.
    let found: String
    /// A description of the valid values.
    let allowed: String
}

/// Formats the message of a configuration error.
enum ErrorText {
    /// How many characters of a value an error message shows.
    static let maximumShownCharacters = 120

    static func line(_ place: SettingPlace, _ value: String, _ problem: ValueProblem) -> Remark {
        place.remark("\(quoted(value)) \(problem.found); allowed: \(problem.allowed)")
    }

    /// The value in double quotes, on one line whatever it contains, and cut when it is long.
    static func quoted(_ value: String) -> String { "\"" + shown(value, escaping: ["\"", "\\"]) + "\"" }

    /// Escapes and shortens an unknown key or flag like `quoted`, but adds no quotes.
    static func plain(_ value: String) -> String { shown(value, escaping: []) }

    private static func shown(_ value: String, escaping special: [Unicode.Scalar]) -> String {
        let value = Redaction.invalidValue(value)
        var text = ""
        for scalar in value.unicodeScalars.prefix(maximumShownCharacters) {
            if special.contains(scalar) {
                text += "\\" + String(scalar)
            } else if isInvisible(scalar) {
                text += "\\u{" + String(scalar.value, radix: 16) + "}"
            } else {
                text.unicodeScalars.append(scalar)
            }
        }
        return value.unicodeScalars.count > maximumShownCharacters ? text + "…" : text
    }

    /// Whether a terminal may act on the scalar instead of showing it: control characters, ends of lines, and changes of the text's
    /// direction.
    private static func isInvisible(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator: true
        default: false
        }
    }
}
