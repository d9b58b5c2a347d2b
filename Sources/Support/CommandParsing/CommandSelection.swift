import DocumentFiles

extension ParsableCommand {
    /// Finds the command that the first words name, gives its properties their values, and validates it.
    ///
    /// - Parameter words: without the program's name.
    /// - Throws: a usage error, or the text to print if help, the version or completions are requested.
    public static func parseAsRoot(_ words: [String]) throws(CommandExit) -> any ParsableCommand {
        var path: CommandPath = CommandPath(program: self)
        var rest: ArraySlice<String> = words[...]
        let wantsHelp: Bool = path.isGroup && rest.first == "help"
        if wantsHelp { rest.removeFirst() }
        while let child = rest.first.flatMap(path.child(named:)) {
            path = child
            rest = rest.dropFirst()
        }
        if path.isGroup, !wantsHelp, let word = rest.first, !word.hasPrefix("-") {
            throw path.unknownCommand(word, before: rest.dropFirst())
        }

        let options: ArraySlice<String> = rest.prefix { $0 != "--" }
        if let shell = try Shell.requested(by: options) { throw .printing(shell.script(for: self)) }
        if path.isGroup || wantsHelp { try BuiltInFlags.respond(to: options, at: path) }
        if wantsHelp { throw .printing(HelpPage(path: path).text) }

        path = path.defaultChild ?? path
        let command: any ParsableCommand = path.command.init()
        try ArgumentReader.read(rest, into: command, at: path)
        guard !path.isGroup else { throw .printing(HelpPage(path: path).text) }
        return command
    }
}

extension CommandPath {
    private var namesBelow: [String] { displayedChildren.flatMap { [$0.command.name] + $0.namesBelow } }

    fileprivate func unknownCommand(_ word: String, before rest: ArraySlice<String>) -> CommandExit {
        let known: [String] = displayedChildren.map { $0.command.name }
        let synonym: String? = program.configuration.synonyms[word]?.first { known.contains($0) || $0.hasPrefix("--") }
        let longer: [String] = known.filter { $0.hasPrefix(word) }
        // Compare with the commands of other groups too. A word that is nearer to one of them, like `list` in `alerts list`, is not a typo
        // of a command in this group.
        let nearest: String? = NearestName.of(word, among: known + CommandPath(program: program).namesBelow.filter { !known.contains($0) })
        let meant: String? = synonym ?? (longer.count == 1 ? longer.first : known.first { $0 == nearest })
        let question: String = meant.map { "; did you mean '\(([text, $0] + rest).joined(separator: " "))'?" } ?? ""
        return .usage("'\(word)' is not a command of '\(text)'\(question)", advice: ["Commands: \(known.joined(separator: ", "))"])
    }
}
