import Synchronization

/// Holds a property's value. It is a class, because `Mirror` gives the parser only a copy of the property's wrapper.
final class Slot<Value: ParameterValue>: AnySlot {
    private let fallback: Value?
    private let given: Mutex<Value?> = Mutex(nil)

    /// Creates a slot with the default value `fallback`. If `fallback` is nil, the user must give a value.
    init(fallback: Value?) { self.fallback = fallback }

    var value: Value {
        guard let value = given.withLock({ $0 }) ?? fallback else { preconditionFailure("the command was not parsed") }
        return value
    }

    var isList: Bool { Value.isList }
    var isRequired: Bool { fallback == nil }
    var isGiven: Bool { given.withLock { $0 != nil } }
    var defaultText: String { fallback?.defaultValueDescription ?? "" }

    func take(_ word: String) -> Bool {
        given.withLock { value in
            value = Value.reading(word, after: value)
            return value != nil
        }
    }
}

/// A type-erased `Slot`, for the parser and the help.
protocol AnySlot: Sendable {
    var isList: Bool { get }
    var isRequired: Bool { get }
    var isGiven: Bool { get }
    var defaultText: String { get }

    /// Parses a word into the slot's value, and returns whether the word is valid.
    func take(_ word: String) -> Bool
}
