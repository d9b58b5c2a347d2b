/// A value with the type that SQLite has stored. Values are never converted, because an unexpected type may be a sign of corruption.
public enum SQLiteValue: Equatable, Sendable {
    case null
    case integer(Int64)
    case real(Double)
    case text(String)
    case blob([UInt8])

    /// The value if it is an integer, otherwise nil.
    public var integer: Int64? { if case .integer(let number) = self { number } else { nil } }
    /// The value if it is a text, otherwise nil.
    public var text: String? { if case .text(let text) = self { text } else { nil } }
}
