/// One command line as its words: a verb, then bare words, then `key=value` in any order. Each is to be taken exactly once.
public struct ScenarioWords {
    public let verb: String
    private var bare: [String] = []
    private var options: [(key: String, value: String)] = []

    /// A mistake in the words, or in the outcome of the command.
    public struct ParseError: Error, Equatable {
        public var what: String

        public init(_ what: String) { self.what = what }
    }

    public init(_ text: String) {
        var words = text.split(separator: " ").map(String.init)[...]
        verb = words.popFirst() ?? ""
        for word in words {
            let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            if parts.count == 2 { options.append((parts[0], parts[1])) } else { bare.append(word) }
        }
    }

    /// The next bare word; nil when there is none.
    public mutating func word() -> String? { bare.isEmpty ? nil : bare.removeFirst() }

    /// All bare words left.
    public mutating func words() -> [String] {
        defer { bare = [] }
        return bare
    }

    /// The value of an option; nil when it is not given.
    public mutating func option(_ key: String) -> String? {
        guard let place = options.firstIndex(where: { $0.key == key }) else { return nil }
        return options.remove(at: place).value
    }

    /// The value of an option that is a number; nil when it is not given.
    public mutating func number(_ key: String) throws(ParseError) -> UInt64? {
        guard let value = option(key) else { return nil }
        guard let number = UInt64(value) else { throw ParseError("\(key)=\(value): not a number") }
        return number
    }

    /// The next bare word, which is a time such as `250ms` or `3s`.
    public mutating func duration() throws(ParseError) -> Duration {
        let word = word() ?? ""
        if word.hasSuffix("ms"), let number = Int64(word.dropLast(2)) { return .milliseconds(number) }
        if word.hasSuffix("s"), let number = Int64(word.dropLast()) { return .seconds(number) }
        throw ParseError("\(verb): \(word) is no time")
    }

    /// To be called once all is taken.
    public func end() throws(ParseError) {
        if let word = bare.first { throw ParseError("\(verb): what does \(word) mean?") }
        if let option = options.first { throw ParseError("\(verb): what does \(option.key)= mean?") }
    }
}
