public import ArgumentParser
import DocumentFiles
import ExporterConfiguration

/// What the executable does with its arguments before they are parsed.
public enum CommandRouting {
    /// The exit status of a usage error.
    public static let usageExitStatus: Int32 = 2

    /// Puts `serve` in front of arguments that name no command: none at all, or flags. `--help`, `-h` and `--version` as the first
    /// argument are the program's own.
    /// - Parameter arguments: without the program's name.
    public static func withCommand(_ arguments: [String]) -> [String] {
        guard let first = arguments.first else { return ["serve"] }
        if ["--help", "-h", "--version"].contains(first) { return arguments }
        return first.hasPrefix("-") ? ["serve"] + arguments : arguments
    }

    /// The message for a word that is no command; nil when all commands exist.
    ///
    /// - Parameters:
    ///   - arguments: without the program's name.
    ///   - program: the type with all commands.
    public static func unknownCommand(in arguments: [String], of program: any ParsableCommand.Type) -> String? {
        var command = program
        var path = [program._commandName]
        for (position, word) in arguments.enumerated() {
            let commands = command.configuration.subcommands
            guard !commands.isEmpty, !word.hasPrefix("-"), word != "help" else { return nil }
            guard let next = commands.first(where: { $0._commandName == word }) else {
                let names = commands.filter { $0.configuration.shouldDisplay }.map { $0._commandName }
                let meant = meant(by: word, among: names).map { name in
                    "; did you mean '\((path + [name] + arguments.dropFirst(position + 1)).joined(separator: " "))'?"
                }
                return """
                    Error: '\(word)' is not a command of '\(path.joined(separator: " "))'\(meant ?? "")
                    Commands: \(names.joined(separator: ", "))
                    """
            }
            command = next
            path.append(word)
        }
        return nil
    }

    /// Adds the usual cause to the parser's message about a word too many.
    public static func explained(_ message: String) -> String {
        let first: Substring = message.prefix { $0 != "\n" }
        guard first.hasPrefix("Error: "), first.lowercased().contains("unexpected argument") else { return message }
        return first + ". A value with spaces needs quotes, as in --reason \"new disk\"" + message[first.endIndex...]
    }

    /// Words of other programs, and our names for the same.
    private static let synonyms = [
        "rm": ["remove"], "del": ["remove"], "delete": ["remove"], "ls": ["list"], "get": ["list"], "start": ["serve", "on"],
        "run": ["serve"], "stop": ["off"], "enable": ["on"], "disable": ["off"], "new": ["issue"], "init": ["create-authority"],
        "validate": ["check-config"], "version": ["--version"], "restore": ["recover"], "snapshot": ["backup"],
    ]

    private static func meant(by word: String, among names: [String]) -> String? {
        if let name = synonyms[word]?.first(where: { names.contains($0) || $0.hasPrefix("--") }) { return name }
        let longer = names.filter { $0.hasPrefix(word) }
        return longer.count == 1 ? longer.first : NearestName.of(word, among: names)
    }
}
