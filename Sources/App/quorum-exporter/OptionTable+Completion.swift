import CommandParsing
import ExporterConfiguration

extension OptionTable {
    /// A node's flags, for shell completion.
    static var summaries: [OptionSummary] {
        all.flatMap { option -> [OptionSummary] in
            let help: String = option.help.filter { $0 != "`" }
            guard option.shape == .boolean else { return [OptionSummary(flag: option.flag, valueName: option.placeholder, help: help)] }
            return [
                OptionSummary(flag: option.flag, help: help), OptionSummary(flag: "--no-" + option.key, help: "Turns \(option.flag) off."),
            ]
        }
    }
}
