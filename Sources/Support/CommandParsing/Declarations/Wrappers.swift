/// A positional argument. A list takes all remaining arguments.
@propertyWrapper public struct Argument<Value: ParameterValue>: Sendable, Declaring {
    private let slot: Slot<Value>
    private let help: ArgumentHelp
    private let passedOptions: [OptionSummary]?

    public init(help: ArgumentHelp = "") {
        slot = Slot(fallback: Value.absent)
        self.help = help
        passedOptions = nil
    }

    public init(wrappedValue: Value, help: ArgumentHelp) {
        slot = Slot(fallback: wrappedValue)
        self.help = help
        passedOptions = nil
    }

    /// Takes every word as it is, for a command with a parser of its own. Only requests for help or completions are recognised.
    ///
    /// - Parameter options: what shells offer.
    public init(passingThrough options: [OptionSummary]) where Value == [String] {
        slot = Slot(fallback: [])
        help = ""
        passedOptions = options
    }

    public var wrappedValue: Value { slot.value }

    func declaration(property: String) -> Declaration {
        if let passedOptions { return .passthrough(slot, passedOptions) }
        return .parameter(Parameter(kind: .argument, name: property, help: help, slot: slot))
    }
}

/// An option, written as `--name value` or `--name=value`. If it is repeated, the last value wins, unless the property is a list.
///
/// `name` has no dashes in front. By default it is the property's, as in `base-port` for `basePort`.
@propertyWrapper public struct Option<Value: ParameterValue>: Sendable, Declaring {
    private let slot: Slot<Value>
    private let name: String?
    private let help: ArgumentHelp

    public init(name: String? = nil, help: ArgumentHelp) {
        slot = Slot(fallback: Value.absent)
        self.name = name
        self.help = help
    }

    public init(wrappedValue: Value, name: String? = nil, help: ArgumentHelp) {
        slot = Slot(fallback: wrappedValue)
        self.name = name
        self.help = help
    }

    public var wrappedValue: Value { slot.value }

    func declaration(property: String) -> Declaration {
        .parameter(Parameter(kind: .option, name: name ?? property, help: help, slot: slot))
    }
}

/// A flag, written as `--name`, `--name=true` or `--name=false`. The property is a `Bool`, or a `Bool?` that is nil without the flag. Its
/// name is derived like that of an `Option`.
@propertyWrapper public struct Flag<Value: ParameterValue>: Sendable, Declaring {
    private let slot: Slot<Value>
    private let name: String?
    private let help: ArgumentHelp

    public init(wrappedValue: Value, name: String? = nil, help: ArgumentHelp) {
        slot = Slot(fallback: wrappedValue)
        self.name = name
        self.help = help
    }

    public var wrappedValue: Value { slot.value }

    func declaration(property: String) -> Declaration {
        .parameter(Parameter(kind: .flag, name: name ?? property, help: help, slot: slot))
    }
}

/// Properties that several commands share.
@propertyWrapper public struct OptionGroup<Value: ParsableArguments>: Sendable, Declaring {
    public let wrappedValue: Value = Value()

    public init() {}

    func declaration(property: String) -> Declaration { .group(wrappedValue) }
}
