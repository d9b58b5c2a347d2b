import CommandParsing

/// One or more values in one argument, such as `3,5`.
struct CommaList<Element: ExpressibleByArgument>: ExpressibleByArgument {
    let elements: [Element]

    init(_ elements: [Element]) { self.elements = elements }

    init?(argument: String) {
        let words = argument.split(separator: ",")
        elements = words.compactMap { Element(argument: String($0)) }
        guard !words.isEmpty, elements.count == words.count else { return nil }
    }

    var defaultValueDescription: String { elements.map(\.defaultValueDescription).joined(separator: ",") }
}

extension ParsableArguments {
    /// - Throws: `ValidationError` when the value of the named argument is outside the range.
    func require<Number: Comparable>(_ name: String, _ value: Number, in range: ClosedRange<Number>) throws {
        guard range.contains(value) else {
            throw ValidationError("\(name) takes a number from \(range.lowerBound) to \(range.upperBound), not \(value)")
        }
    }
}
