/// What a wrapped property declares.
enum Declaration {
    case parameter(Parameter)
    case group(any ParsableArguments)
    case passthrough(any AnySlot, [OptionSummary])
}

/// A property wrapper that the parser reads: `@Argument`, `@Option`, `@Flag` or `@OptionGroup`.
protocol Declaring {
    /// Describes the wrapped property to the parser.
    ///
    /// - Parameter property: the property's name, hyphenated.
    func declaration(property: String) -> Declaration
}

extension ParsableArguments {
    /// The declarations of the wrapped properties, in source order.
    var declarations: [Declaration] {
        Mirror(reflecting: self).children.compactMap { label, value in
            // The wrapper of `x` is stored as `_x`.
            (value as? any Declaring)?.declaration(property: label?.dropFirst().hyphenated ?? "")
        }
    }

    /// All parameters, including those of option groups.
    var parameters: [Parameter] {
        declarations.flatMap { declaration -> [Parameter] in
            switch declaration {
            case .parameter(let parameter): [parameter]
            case .group(let group): group.parameters
            case .passthrough: []
            }
        }
    }

    var passthrough: (slot: any AnySlot, options: [OptionSummary])? {
        for case .passthrough(let slot, let options) in declarations { return (slot, options) }
        return nil
    }
}
