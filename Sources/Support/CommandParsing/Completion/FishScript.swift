/// Completions for fish.
enum FishScript {
    static func text(program: String, _ offers: [Offer]) -> String {
        """
        # Completions of \(program) for fish.
        function __\(program)_after --argument-names path
            set -l words (commandline -opc)
            test "$path" = (string join -- ' ' \(program) $words[2..] | string collect)
        end
        function __\(program)_within --argument-names path
            set -l typed \(program)
            for word in (commandline -opc)[2..]
                contains -- "$typed $word" \(offers.map { quoted($0.path) }.joined(separator: " ")); or break
                set typed "$typed $word"
            end
            test "$path" = "$typed"
        end
        complete -c \(program) -f
        \(offers.flatMap { lines(program: program, $0) }.joined(separator: "\n"))
        """
    }

    private static func lines(program: String, _ offer: Offer) -> [String] {
        func start(_ condition: String) -> String { "complete -c \(program) -n '__\(program)_\(condition) \"\(offer.path)\"'" }
        let commands: [String] = offer.commands.map { "\(start("after")) -a \($0.name) -d \(quoted($0.help))" }
        let options: [String] = offer.options.map { option in
            let value: String = option.valueKind.map { " -r " + source($0) } ?? ""
            return "\(start("within")) -l \(option.flag.dropFirst(2))\(value) -d \(quoted(option.help))"
        }
        return commands + options + (offer.arguments == .text ? [] : ["\(start("within")) \(source(offer.arguments))"])
    }

    private static func source(_ kind: Offer.ValueKind) -> String {
        switch kind {
        case .text: "-f"
        case .file: "-F"
        case .directory: "-f -a '(__fish_complete_directories)'"
        }
    }

    private static func quoted(_ text: String) -> String { "'\(text.escaping("'"))'" }
}
