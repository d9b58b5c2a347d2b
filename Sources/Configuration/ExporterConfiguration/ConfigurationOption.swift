/// What the user sees of an option.
public struct OptionDescription: Equatable, Sendable {
    /// The key in the configuration file, dotted.
    public let key: String
    /// What stands for the value in the help; empty for a boolean.
    public let placeholder: String
    /// The default for the help: its value, or a description of how it is derived. Never empty.
    public let defaultText: String
    /// The option's description in the help.
    public let help: String
    public let shape: Shape

    /// How the user writes an option's values.
    public enum Shape: Equatable, Sendable {
        /// One value.
        case single
        /// `--flag`, `--no-flag`, `--flag=true` or `--flag=false`.
        case boolean
        /// Several values with commas between them, or a list in the file.
        case list
        /// As `list`, and the flag may be given more than once.
        case repeatable
        /// A map from user-chosen names to single values, allowed only in a file. Each entry is read as the text `name:value`.
        case map
        /// A single value that the configuration file may not set.
        case notInFile
    }

    /// The flag with its dashes.
    public var flag: String { "--" + key }

    /// The environment variable.
    public var variable: String {
        "QUORUM_" + String(key.map { $0 == "." || $0 == "-" ? "_" : $0 }).uppercased()
    }

    var isList: Bool { shape == .list || shape == .repeatable }
}

/// One option: what the user sees of it, and how its text becomes a value.
struct ConfigurationOption<Value: Sendable>: Sendable {
    let description: OptionDescription
    /// The default as text for `parse`; nil if the option has no fixed default.
    let defaultValue: String?
    let parse: @Sendable (String) throws(ValueProblem) -> Value

    /// Defines an option.
    ///
    /// - Parameters:
    ///   - defaultValue: the default as text; nil where there is none or it is derived.
    ///   - derived: the description of the default for the help, used if `defaultValue` is nil.
    init(
        _ key: String, _ placeholder: String, _ shape: OptionDescription.Shape = .single, default defaultValue: String? = nil,
        derived: String = "none", help: String, parse: @escaping @Sendable (String) throws(ValueProblem) -> Value
    ) {
        self.defaultValue = defaultValue
        self.parse = parse
        description = OptionDescription(
            key: key, placeholder: placeholder, defaultText: defaultValue ?? derived, help: help, shape: shape)
    }
}
