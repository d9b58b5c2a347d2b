/// A command, and the words that lead to it.
struct CommandPath {
    let program: any ParsableCommand.Type
    private(set) var command: any ParsableCommand.Type
    /// The words that select the command, beginning with the program's name.
    private(set) var names: [String]

    init(program: any ParsableCommand.Type) {
        self.program = program
        command = program
        names = [program.name]
    }

    /// The command as the user types it.
    var text: String { names.joined(separator: " ") }
    var isProgram: Bool { names.count == 1 }
    var isGroup: Bool { !command.configuration.subcommands.isEmpty }
    var children: [CommandPath] { command.configuration.subcommands.map(appending) }
    var displayedChildren: [CommandPath] { children.filter { $0.command.configuration.shouldDisplay } }
    var defaultChild: CommandPath? { command.configuration.defaultSubcommand.map(appending) }

    func child(named name: String) -> CommandPath? { children.first { $0.command.name == name } }

    private func appending(_ subcommand: any ParsableCommand.Type) -> CommandPath {
        var path: CommandPath = self
        path.command = subcommand
        path.names.append(subcommand.name)
        return path
    }
}
