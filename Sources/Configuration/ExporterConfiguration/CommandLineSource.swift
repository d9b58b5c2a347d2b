import DocumentFiles

/// Reads settings from the arguments of a command.
struct CommandLineSource {
    private(set) var settings: [String: [Located<String>]] = [:]
    private(set) var errors: [String] = []
    private let options: [OptionDescription]

    /// Parses the arguments that follow the program's name and the command.
    ///
    /// - Parameter files: read only to suggest the flag for a file that is given without one.
    init(_ arguments: [String], options: [OptionDescription], files: ConfigurationFiles) {
        self.options = options
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            if argument.hasPrefix("--"), argument.count > 2 {
                read(argument, &rest)
            } else {
                let flag: String? = Self.flag(forFile: argument, files)
                let form: String = flag.map { "\($0)=\(ErrorText.plain(argument))" } ?? "--flag=value or --flag value"
                errors.append("\(ErrorText.quoted(argument)) is not a flag; allowed: \(form)")
            }
        }
    }

    /// Returns the flag that takes this file, or nil if the argument does not name a YAML or JSON file.
    private static func flag(forFile path: String, _ files: ConfigurationFiles) -> String? {
        guard [".yml", ".yaml", ".json"].contains(where: { path.hasSuffix($0) }) else { return nil }
        // The reason why the file cannot be read is reported once it is given to a flag.
        let root: DocumentNode? = try? YAMLReader.read(ListFile.decoded(files.read(path))).root
        return root.flatMap(FilePurpose.init)?.flag ?? (path.hasSuffix(".json") ? FilePurpose.targets.flag : "--config.file")
    }

    private mutating func read(_ argument: String, _ rest: inout ArraySlice<String>) {
        let equals = argument.firstIndex(of: "=")
        let flag = String(argument[..<(equals ?? argument.endIndex)])
        let attached = equals.map { String(argument[argument.index(after: $0)...]) }
        let known: OptionDescription? = options.first { $0.flag == flag }
        if attached == nil, let option = known ?? negated(flag), option.shape == .boolean, let word = rest.first,
            let meaning = DocumentNode(content: .text(word), place: .start).boolean ?? ["1": true, "0": false][word]
        {
            rest.removeFirst()
            errors.append("\(flag) takes no separate value; allowed: \(option.flag)=\(known == nil ? !meaning : meaning)")
        } else if let option = known {
            guard let value = attached ?? implied(option, &rest) else {
                errors.append("\(flag) has no value; allowed: \(flag)=\(option.placeholder)")
                return
            }
            add(value, option, flag)
        } else if let option = negated(flag) {
            guard attached == nil else {
                errors.append("\(flag) takes no value; allowed: \(flag), \(option.flag)=true, \(option.flag)=false")
                return
            }
            add("false", option, flag)
        } else {
            errors.append(
                "\(ErrorText.plain(flag)) is not a flag of this command"
                    + (BlackboxEquivalents.flags[flag].map { "; \($0)" } ?? NearestName.suggestion(flag, among: options.map(\.flag))))
            // Skip the next argument, which is probably the unknown flag's value, so that it causes no second error.
            if attached == nil, let next = rest.first, !next.hasPrefix("-") { rest.removeFirst() }
        }
    }

    /// Returns the value of a flag that is written without `=value`: `true` for a boolean option, and otherwise the next argument. Returns
    /// nil if that argument is missing or begins with `--`.
    private func implied(_ option: OptionDescription, _ rest: inout ArraySlice<String>) -> String? {
        if option.shape == .boolean { return "true" }
        guard let next = rest.first, !next.hasPrefix("--") else { return nil }
        return rest.removeFirst()
    }

    private func negated(_ flag: String) -> OptionDescription? {
        options.first { $0.shape == .boolean && flag == "--no-" + $0.key }
    }

    private mutating func add(_ value: String, _ option: OptionDescription, _ flag: String) {
        if settings[option.key] != nil, option.shape != .repeatable {
            errors.append("\(flag) is given more than once: \(ErrorText.quoted(value)); allowed: once")
            return
        }
        let values = option.isList ? ListText.split(value) : [value]
        settings[option.key, default: []] += values.map { Located(value: $0, place: .flag(flag)) }
    }
}

/// Parses comma-separated lists.
enum ListText {
    /// The parts between commas without the spaces around them; an empty text is a list of one empty part.
    static func split(_ text: String) -> [String] {
        text.split(separator: ",", omittingEmptySubsequences: false).map { part in
            var part = part.drop { $0 == " " }
            while part.last == " " { part.removeLast() }
            return String(part)
        }
    }
}

/// Reads settings from the environment. Unknown variables are left to `MisspeltVariable`.
enum EnvironmentSource {
    /// Returns the options that the environment sets, by their keys. An empty variable counts as unset.
    static func settings(_ environment: [String: String], options: [OptionDescription]) -> [String: [Located<String>]] {
        var settings: [String: [Located<String>]] = [:]
        for option in options {
            guard let value = environment[option.variable], !value.isEmpty else { continue }
            let values = option.isList ? ListText.split(value) : [value]
            settings[option.key] = values.map { Located(value: $0, place: .variable(option.variable)) }
        }
        return settings
    }
}
