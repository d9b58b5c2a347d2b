/// An argument, an option or a flag of one instance of a command.
struct Parameter {
    let kind: Kind
    let name: String
    let help: ArgumentHelp
    let slot: any AnySlot

    enum Kind { case argument, option, flag }

    var flag: String { "--" + name }
    var valueName: String { help.valueName ?? name }

    /// How the help and errors name the parameter.
    var label: String {
        switch kind {
        case .argument: "<\(valueName)>"
        case .option: "\(flag) <\(valueName)>"
        case .flag: flag
        }
    }

    /// The parameter's part of the usage line.
    var synopsis: String {
        let text: String = label + (slot.isList ? " ..." : "")
        return slot.isRequired ? text : "[\(text)]"
    }

    var explanation: String { kind == .flag || slot.defaultText.isEmpty ? help.text : "\(help.text) (default: \(slot.defaultText))" }
}
