/// Completions for bash. They do not need the package bash-completion.
enum BashScript {
    static func text(program: String, _ offers: [Offer]) -> String {
        let function: String = "_" + program.replacing("-", with: "_")
        return """
            # Completions of \(program) for bash.
            \(function)() {
                local current=$2 previous=$3 path=\(program) position=1 commands options kind text file directory
                while true; do
                    commands='' options='' kind=text text='' file='' directory=''
                    case $path in
            \(offers.map(branch).joined(separator: "\n"))
                    esac
                    [[ $position -lt $COMP_CWORD && -n $commands && " $commands " == *" ${COMP_WORDS[position]} "* ]] || break
                    path+=" ${COMP_WORDS[position++]}"
                done
                [[ $position -eq $COMP_CWORD ]] || commands=''
                [[ " ${COMP_WORDS[*]:0:COMP_CWORD} " != *' -- '* ]] || options=''
                # Bash splits --option=value into three words.
                [[ $previous != = ]] || previous=${COMP_WORDS[COMP_CWORD - 2]}
                COMPREPLY=()
                if [[ " $file " == *" $previous "* ]]; then
                    kind='file'
                elif [[ " $directory " == *" $previous "* ]]; then
                    kind=directory
                elif [[ " $text " == *" $previous "* ]]; then
                    kind=text
                elif [[ $current == -* ]]; then
                    mapfile -t COMPREPLY < <(compgen -W "$options" -- "$current")
                else
                    mapfile -t COMPREPLY < <(compgen -W "$commands" -- "$current")
                fi
                case $kind in
                file) compopt -o default ;;
                directory) compopt -o dirnames ;;
                esac
            }
            complete -F \(function) \(program)
            """
    }

    private static func branch(_ offer: Offer) -> String {
        var variables: [(name: String, words: [String])] = [
            ("commands", offer.commands.map(\.name)), ("options", offer.options.map(\.flag)), ("kind", [offer.arguments.rawValue]),
        ]
        variables += Offer.ValueKind.allCases.map { kind in (kind.rawValue, offer.options.filter { $0.valueKind == kind }.map(\.flag)) }
        let assignments: [String] = variables.filter { !$0.words.isEmpty }.map { "\($0.name)='\($0.words.joined(separator: " "))'" }
        return "        '\(offer.path)') \(assignments.joined(separator: " ")) ;;"
    }
}
