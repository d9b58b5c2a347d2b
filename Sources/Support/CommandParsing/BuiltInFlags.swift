/// The flags that every command has.
enum BuiltInFlags {
    static let help: OptionSummary = OptionSummary(flag: "--help", help: "Show help information.")
    static let version: OptionSummary = OptionSummary(flag: "--version", help: "Show the version.")

    /// Handles `--help`, `--help-hidden` and `--version`. If one of them is among the words, throws a `CommandExit` with the text to print.
    static func respond(to words: some Collection<String>, at path: CommandPath) throws(CommandExit) {
        if words.contains(help.flag) || words.contains("-h") { throw .printing(HelpPage(path: path).text) }
        if words.contains("--help-hidden") { throw .printing(HelpPage(path: path, showsHidden: true).text) }
        if words.contains(version.flag), let text = path.program.configuration.version { throw .printing(text) }
    }
}
