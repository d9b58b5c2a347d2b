/// What the help says about an argument, an option or a flag.
public struct ArgumentHelp: ExpressibleByStringInterpolation, Sendable {
    let text: String
    let valueName: String?

    /// Creates a help text with a custom placeholder for the value.
    ///
    /// - Parameter valueName: the placeholder to show instead of the property's name. Shells complete a path if it is `file`, `files` or
    ///   `path`, and a directory if it is `directory`.
    public init(_ text: String, valueName: String?) {
        self.text = text
        self.valueName = valueName
    }

    public init(stringLiteral text: String) { self.init(text, valueName: nil) }
}
