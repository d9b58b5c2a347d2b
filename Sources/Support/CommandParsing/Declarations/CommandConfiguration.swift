/// A command's name, its help and its subcommands.
public struct CommandConfiguration: Sendable {
    let commandName: String?
    let abstract: String
    let usage: String?
    let discussion: String
    let version: String?
    let shouldDisplay: Bool
    let subcommands: [any ParsableCommand.Type]
    let defaultSubcommand: (any ParsableCommand.Type)?
    let synonyms: [String: [String]]

    /// Describes a command.
    ///
    /// - Parameters:
    ///   - commandName: by default the type's name, as in `drop-source` for `DropSource`.
    ///   - abstract: one sentence, for the list of commands.
    ///   - usage: replaces the generated usage line.
    ///   - version: what `--version` prints. Only the root command's version is used.
    ///   - shouldDisplay: whether help, suggestions and completions name the command.
    ///   - defaultSubcommand: runs when none is named. Without one, the help is printed.
    ///   - synonyms: words that are not commands, each with the names to suggest for it. Only the root command's synonyms are used.
    public init(
        commandName: String? = nil, abstract: String = "", usage: String? = nil, discussion: String = "", version: String? = nil,
        shouldDisplay: Bool = true, subcommands: [any ParsableCommand.Type] = [], defaultSubcommand: (any ParsableCommand.Type)? = nil,
        synonyms: [String: [String]] = [:]
    ) {
        self.commandName = commandName
        self.abstract = abstract
        self.usage = usage
        self.discussion = discussion
        self.version = version
        self.shouldDisplay = shouldDisplay
        self.subcommands = subcommands
        self.defaultSubcommand = defaultSubcommand
        self.synonyms = synonyms
    }
}
