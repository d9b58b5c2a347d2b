/// An option or a flag, as a shell offers it.
public struct OptionSummary: Sendable {
    let flag: String
    let valueName: String?
    let help: String

    /// Describes an option for shell completion.
    ///
    /// - Parameters:
    ///   - flag: the option's name, with its two dashes.
    ///   - valueName: the value's placeholder, as in `ArgumentHelp`; nil if the option takes no value.
    public init(flag: String, valueName: String? = nil, help: String) {
        self.flag = flag
        self.valueName = valueName
        self.help = help
    }
}
