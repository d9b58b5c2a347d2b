import Synchronization

/// Holds a property's value. It is a class, because `Mirror` gives the parser only a copy of the property's wrapper.
final class Slot<Value: ParameterValue>: AnySlot {
    private let fallback: Value?
    private let given: Mutex<Value?> = Mutex(nil)

    /// - Parameter fallback: nil when a value must be given.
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

/// A `Slot` as the parser and the help see it.
protocol AnySlot: Sendable {
    var isList: Bool { get }
    var isRequired: Bool { get }
    var isGiven: Bool { get }
    var defaultText: String { get }

    /// - Returns: whether the word is valid.
    func take(_ word: String) -> Bool
}
