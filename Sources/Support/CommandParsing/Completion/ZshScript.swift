/// Completions for zsh. They work as a file in `fpath`, and with `source`.
enum ZshScript {
    static func text(program: String, _ offers: [Offer]) -> String {
        """
        #compdef \(program)
        _\(program)() {
            local typed=\(program)
            local -a subcommands specs
            while true; do
                subcommands=() specs=()
                case $typed in
        \(offers.map(branch).joined(separator: "\n"))
                esac
                [[ $CURRENT -gt 2 && -n ${(M)subcommands:#"$words[2]":*} ]] || break
                typed+=" $words[2]"
                shift words
                (( CURRENT-- ))
            done
            if [[ $CURRENT -eq 2 && $#subcommands -gt 0 && $PREFIX != -* ]]; then
                _describe command subcommands
            else
                _arguments -S : $specs
            fi
        }
        if [[ $funcstack[1] == _\(program) && $zsh_eval_context[-1] != file ]]; then
            _\(program) "$@"
        else
            compdef _\(program) \(program)
        fi
        """
    }

    private static func branch(_ offer: Offer) -> String {
        let options: [String] = offer.options.map { option in
            let help: String = "[\(option.help.escaping("[]:"))]"
            guard let name = option.valueName, let kind = option.valueKind else { return option.flag + help }
            return "*\(option.flag)=\(help):\(name.escaping(":")):\(action(kind))"
        }
        let commands: String = array(offer.commands.map { "\($0.name):\($0.help)" })
        return "        '\(offer.path)') subcommands=\(commands) specs=\(array(options + ["*:argument:" + action(offer.arguments)])) ;;"
    }

    private static func action(_ kind: Offer.ValueKind) -> String {
        switch kind {
        // Give free text an empty list of completions. If an argument had no action at all, zsh would list an option instead of completing
        // it.
        case .text: "()"
        case .file: "_files"
        case .directory: "_files -/"
        }
    }

    private static func array(_ elements: [String]) -> String {
        "(" + elements.map { "\n            '\($0.replacing("'", with: #"'\''"#))'" }.joined() + ")"
    }
}
