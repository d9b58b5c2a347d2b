extension ParsableArguments {
    /// Reads and validates these properties alone, outside any program.
    public static func parse(_ words: [String]) throws(CommandExit) -> Self {
        let command: Standalone<Self> = Standalone()
        try ArgumentReader.read(words[...], into: command, at: CommandPath(program: Standalone<Self>.self))
        return command.properties
    }
}

private struct Standalone<Properties: ParsableArguments>: ParsableCommand {
    static var configuration: CommandConfiguration { CommandConfiguration(commandName: "\(Properties.self)".hyphenated) }

    @OptionGroup var properties: Properties
}
