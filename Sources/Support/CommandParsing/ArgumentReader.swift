import DocumentFiles

/// Parses the command line into one command's properties.
///
/// Parsing stops at the first of these conditions, which are checked in this order:
///
/// 1. An option has no valid value, or a second one.
/// 2. Help or the version is requested.
/// 3. A positional argument begins with a dash.
/// 4. An argument is invalid.
/// 5. A required value is missing, or an option group is invalid. The properties are checked in their order.
/// 6. The command's own validation fails.
/// 7. A word is left over.
struct ArgumentReader {
    private let path: CommandPath
    private let options: [Parameter]
    private let arguments: [Parameter]
    /// Words that no option has taken.
    private var values: ArraySlice<String> = []
    private var unknown: [DashedWord] = []
    /// The value of each option that takes only one, by the option's name.
    private var singleValues: [String: String] = [:]
    /// A flag that is followed by `true` or `false`, which the user may have meant as its value.
    private var flagBeforeBoolean: String?

    private static let dashAdvice: String = "To give a text that begins with a dash, put '--' before it, after all options"

    /// Parses the words into the command's properties, and validates the command.
    ///
    /// - Parameter words: the words after the command's name.
    static func read(_ words: ArraySlice<String>, into command: any ParsableCommand, at path: CommandPath) throws(CommandExit) {
        let all: [Parameter] = command.parameters
        var reader = ArgumentReader(
            path: path, options: all.filter { $0.kind != .argument }, arguments: all.filter { $0.kind == .argument })
        if let slot = command.passthrough?.slot {
            try BuiltInFlags.respond(to: words.filter { $0 != BuiltInFlags.version.flag }, at: path)
            for word in words { _ = slot.take(word) }
        } else {
            try reader.readOptions(words)
            try BuiltInFlags.respond(to: words.prefix { $0 != "--" }, at: path)
            try reader.readArguments()
        }
        try reader.validate(command)
        try reader.refuseLeftovers(firstWord: words.first)
    }

    private mutating func readOptions(_ words: ArraySlice<String>) throws(CommandExit) {
        var rest: ArraySlice<String> = words
        while let word = rest.popFirst(), word != "--" {
            guard let dashed = DashedWord(word) else {
                values.append(word)
                continue
            }
            if let option = options.first(where: { $0.flag == dashed.name }) {
                if option.kind == .flag, rest.first == "true" || rest.first == "false" { flagBeforeBoolean = option.flag }
                let text: String = try value(of: option, attached: dashed.value, rest: &rest)
                if option.kind == .option, !option.slot.isList, let former = singleValues.updateValue(text, forKey: option.name),
                    former != text
                {
                    throw usage("'\(option.flag)' is given twice, but takes only one value", about: option)
                }
                try give(text, to: option)
            } else {
                unknown.append(dashed)
            }
        }
        values += rest
    }

    private func value(of option: Parameter, attached: String?, rest: inout ArraySlice<String>) throws(CommandExit) -> String {
        if option.kind == .flag { return attached ?? "true" }
        if let attached, !attached.isEmpty { return attached }
        let missing: String = "Missing value for '\(option.label)'"
        guard attached == nil, let next = rest.popFirst() else { throw usage(missing, about: option) }
        guard DashedWord(next) == nil else {
            throw usage("\(missing). Write a value that begins with a dash as \(option.flag)=<\(option.valueName)>", about: option)
        }
        return next
    }

    private func give(_ word: String, to parameter: Parameter) throws(CommandExit) {
        guard parameter.slot.take(word) else { throw usage("The value '\(word)' is invalid for '\(parameter.label)'", about: parameter) }
    }

    private mutating func readArguments() throws(CommandExit) {
        if !arguments.isEmpty, let text = unknown.first(where: { !$0.resemblesOption }) {
            throw usage("Unknown option '\(text.name)'. \(Self.dashAdvice)")
        }
        for argument in arguments {
            while argument.slot.isList || !argument.slot.isGiven, let word = values.popFirst() { try give(word, to: argument) }
        }
    }

    private func validate(_ properties: any ParsableArguments) throws(CommandExit) {
        for declaration in properties.declarations {
            switch declaration {
            case .parameter(let parameter) where parameter.slot.isRequired && !parameter.slot.isGiven:
                let advice: String = parameter.kind == .argument && !unknown.isEmpty ? ". \(Self.dashAdvice)" : ""
                throw usage("Missing expected argument '\(parameter.synopsis)'\(advice)", about: parameter)
            case .group(let group): try validate(group)
            case .parameter, .passthrough: break
            }
        }
        do { try properties.validate() } catch { throw error is ValidationError ? usage("\(error)") : CommandExit(error) }
    }

    private func refuseLeftovers(firstWord: String?) throws(CommandExit) {
        if let word = unknown.first {
            let meant: String? = NearestName.of(word.name, among: options.map(\.flag))
            throw usage("Unknown option '\(word.name)'" + (meant.map { ". Did you mean '\($0)'?" } ?? ""))
        }
        guard !values.isEmpty else { return }
        let what: String = values.count == 1 ? "Unexpected argument" : "\(values.count) unexpected arguments:"
        if let flag = flagBeforeBoolean {
            throw usage("\(what) '\(values.joined(separator: "', '"))'. '\(flag)' takes no separate value: join it with =")
        }
        // The user may have given a name without its option, as in `transfer-leadership b` or `events db1`.
        let meant: Parameter? = arguments.isEmpty && values.first == firstWord ? options.first { $0.valueName == "name" } : nil
        let hint: String = meant.map { "Did you mean '\($0.label)'?" } ?? "A value with spaces needs quotes, as in --reason \"new disk\""
        throw usage("\(what) '\(values.joined(separator: "', '"))'. \(hint)")
    }

    private func usage(_ message: String, about parameter: Parameter? = nil) -> CommandExit {
        let help: [String] = parameter.map { ["Help:  \($0.label)  \($0.help.text)"] } ?? []
        return .usage(
            message, advice: help + ["Usage: \(HelpPage(path: path).usage)", "  See '\(path.text) --help' for more information."])
    }
}
