/// Decides which command is meant when the arguments name none.
public enum CommandRouting {
    /// Maps other programs' command names to their equivalents here.
    public static let synonyms: [String: [String]] = [
        "rm": ["remove"], "del": ["remove"], "delete": ["remove"], "ls": ["list"], "get": ["list"], "start": ["serve", "on"],
        "run": ["serve"], "stop": ["off"], "enable": ["on"], "disable": ["off"], "new": ["issue"], "init": ["create-authority"],
        "validate": ["check-config"], "version": ["--version"], "restore": ["recover"], "snapshot": ["backup"],
    ]

    /// Puts `serve` in front of the arguments if there are none, or if the first is a flag. A leading flag for help or the version is left
    /// alone, because it applies to the whole program.
    /// - Parameter arguments: the command line, without the program's name.
    public static func withCommand(_ arguments: [String]) -> [String] {
        guard let first = arguments.first else { return ["serve"] }
        if ["--help", "-h", "--help-hidden", "--version"].contains(first) { return arguments }
        return first.hasPrefix("-") ? ["serve"] + arguments : arguments
    }
}
