/// The completions that a shell offers for one command: its subcommands, options and arguments.
struct Offer {
    /// The program's name and the subcommands, with spaces between them.
    let path: String
    private(set) var commands: [(name: String, help: String)]
    private(set) var options: [OptionSummary] = []
    private(set) var arguments: ValueKind = .text

    /// The kind of completion that a shell offers for a value.
    enum ValueKind: String, CaseIterable {
        case text, file, directory

        init(valueName: String) {
            switch valueName.lowercased() {
            case "file", "files", "path": self = .file
            case "directory": self = .directory
            default: self = .text
            }
        }
    }

    /// Returns one offer for each displayed command, and one for `help` with each group.
    static func all(of program: any ParsableCommand.Type) -> [Offer] {
        func tree(_ path: CommandPath) -> [CommandPath] { [path] + path.displayedChildren.flatMap(tree) }
        let paths: [CommandPath] = tree(CommandPath(program: program))
        return paths.map(Offer.init) + paths.filter(\.isGroup).map { Offer([program.name, "help"] + $0.names.dropFirst(), commandsOf: $0) }
    }

    private init(_ words: [String], commandsOf group: CommandPath) {
        path = words.joined(separator: " ")
        commands = group.displayedChildren.map { ($0.command.name, $0.command.configuration.abstract) }
    }

    private init(_ path: CommandPath) {
        self.init(path.names, commandsOf: path)
        if path.isProgram, path.isGroup { commands.append(("help", "Show the help of a command.")) }
        let command: any ParsableCommand = (path.defaultChild ?? path).command.init()
        for parameter in command.parameters {
            switch parameter.kind {
            case .argument: arguments = ValueKind(valueName: parameter.valueName)
            case .option: options.append(OptionSummary(flag: parameter.flag, valueName: parameter.valueName, help: parameter.help.text))
            case .flag: options.append(OptionSummary(flag: parameter.flag, help: parameter.help.text))
            }
        }
        options += command.passthrough?.options ?? (path.program.configuration.version == nil ? [] : [BuiltInFlags.version])
        options.append(BuiltInFlags.help)
    }
}

extension OptionSummary {
    /// How a shell completes the option's value; nil for a flag.
    var valueKind: Offer.ValueKind? { valueName.map(Offer.ValueKind.init(valueName:)) }
}

extension String {
    /// Returns the string with a backslash before each backslash and before each of `characters`.
    func escaping(_ characters: String) -> String { map { $0 == "\\" || characters.contains($0) ? "\\\($0)" : "\($0)" }.joined() }
}
