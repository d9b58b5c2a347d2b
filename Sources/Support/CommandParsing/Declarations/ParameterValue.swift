/// The type of an `@Argument` or an `@Option`: an `ExpressibleByArgument`, an optional one, or a list of them.
public protocol ParameterValue: Sendable {
    /// Whether a further word is appended to the value instead of replacing it.
    static var isList: Bool { get }

    /// The value of a property that has no default and is not given; nil if such a property is required.
    static var absent: Self? { get }

    /// Parses one word of the command line, or returns nil if the word is invalid. A list appends the new element to `previous`.
    static func reading(_ word: String, after previous: Self?) -> Self?

    /// How the help shows this value as a default. An empty text hides the default.
    var defaultValueDescription: String { get }
}

/// A value that is written as one word.
public protocol ExpressibleByArgument: ParameterValue {
    init?(argument: String)
}

extension ExpressibleByArgument {
    public static var isList: Bool { false }
    public static var absent: Self? { nil }
    public static func reading(_ word: String, after previous: Self?) -> Self? { Self(argument: word) }
    public var defaultValueDescription: String { "\(self)" }
}

extension ExpressibleByArgument where Self: LosslessStringConvertible {
    public init?(argument: String) { self.init(argument) }
}

extension ExpressibleByArgument where Self: RawRepresentable<String> {
    public init?(argument: String) { self.init(rawValue: argument) }
    public var defaultValueDescription: String { rawValue }
}

extension String: ExpressibleByArgument {}
extension Bool: ExpressibleByArgument {}
extension Int: ExpressibleByArgument {}
extension UInt16: ExpressibleByArgument {}
extension UInt32: ExpressibleByArgument {}
extension UInt64: ExpressibleByArgument {}
extension Double: ExpressibleByArgument {}

extension Optional: ParameterValue where Wrapped: ExpressibleByArgument {
    public static var isList: Bool { false }
    public static var absent: Self? { .some(nil) }
    public static func reading(_ word: String, after previous: Self?) -> Self? { Wrapped(argument: word).map(Self.some) }
    public var defaultValueDescription: String { map(\.defaultValueDescription) ?? "" }
}

extension Array: ParameterValue where Element: ExpressibleByArgument {
    public static var isList: Bool { true }
    public static var absent: Self? { nil }
    public static func reading(_ word: String, after previous: Self?) -> Self? { Element(argument: word).map { (previous ?? []) + [$0] } }
    public var defaultValueDescription: String { map(\.defaultValueDescription).joined(separator: ", ") }
}
