/// What a wrapped property declares.
enum Declaration {
    case parameter(Parameter)
    case group(any ParsableArguments)
    case passthrough(any AnySlot, [OptionSummary])
}

/// One of the property wrappers.
protocol Declaring {
    /// - Parameter property: its name, hyphenated.
    func declaration(property: String) -> Declaration
}

extension ParsableArguments {
    /// In the order of the source.
    var declarations: [Declaration] {
        Mirror(reflecting: self).children.compactMap { label, value in
            // The wrapper of `x` is stored as `_x`.
            (value as? any Declaring)?.declaration(property: label?.dropFirst().hyphenated ?? "")
        }
    }

    /// With those of its groups.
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
