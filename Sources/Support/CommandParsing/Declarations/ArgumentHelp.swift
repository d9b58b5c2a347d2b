/// What the help says about an argument, an option or a flag.
public struct ArgumentHelp: ExpressibleByStringInterpolation, Sendable {
    let text: String
    let valueName: String?

    /// - Parameter valueName: stands for the value, instead of the property's name. Shells complete a path for `file`, `files` and
    ///   `path`, and a directory for `directory`.
    public init(_ text: String, valueName: String?) {
        self.text = text
        self.valueName = valueName
    }

    public init(stringLiteral text: String) { self.init(text, valueName: nil) }
}
