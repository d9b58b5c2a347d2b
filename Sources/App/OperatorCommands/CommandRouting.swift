/// Which command is meant by words that name none.
public enum CommandRouting {
    /// Words of other programs, and our names for the same.
    public static let synonyms: [String: [String]] = [
        "rm": ["remove"], "del": ["remove"], "delete": ["remove"], "ls": ["list"], "get": ["list"], "start": ["serve", "on"],
        "run": ["serve"], "stop": ["off"], "enable": ["on"], "disable": ["off"], "new": ["issue"], "init": ["create-authority"],
        "validate": ["check-config"], "version": ["--version"], "restore": ["recover"], "snapshot": ["backup"],
    ]

    /// Puts `serve` in front of arguments that name no command: none at all, or flags. A request for help or the version as the first
    /// argument is the program's own.
    /// - Parameter arguments: without the program's name.
    public static func withCommand(_ arguments: [String]) -> [String] {
        guard let first = arguments.first else { return ["serve"] }
        if ["--help", "-h", "--help-hidden", "--version"].contains(first) { return arguments }
        return first.hasPrefix("-") ? ["serve"] + arguments : arguments
    }
}
