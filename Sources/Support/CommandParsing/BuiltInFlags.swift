/// The flags that every command has.
enum BuiltInFlags {
    static let help: OptionSummary = OptionSummary(flag: "--help", help: "Show help information.")
    static let version: OptionSummary = OptionSummary(flag: "--version", help: "Show the version.")

    /// Throws a `CommandExit` with the text to print if the words include `-h`, `--help`, `--help-hidden` or `--version`. A program without
    /// a version ignores `--version` here.
    static func respond(to words: some Collection<String>, at path: CommandPath) throws(CommandExit) {
        if words.contains(help.flag) || words.contains("-h") { throw .printing(HelpPage(path: path).text) }
        if words.contains("--help-hidden") { throw .printing(HelpPage(path: path, showsHidden: true).text) }
        if words.contains(version.flag), let text = path.program.configuration.version { throw .printing(text) }
    }
}
