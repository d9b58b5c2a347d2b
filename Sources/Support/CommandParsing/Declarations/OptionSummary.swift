/// An option or a flag, as a shell offers it.
public struct OptionSummary: Sendable {
    let flag: String
    let valueName: String?
    let help: String

    /// - Parameters:
    ///   - flag: with its two dashes.
    ///   - valueName: as in `ArgumentHelp`; nil when it takes no value.
    public init(flag: String, valueName: String? = nil, help: String) {
        self.flag = flag
        self.valueName = valueName
        self.help = help
    }
}
