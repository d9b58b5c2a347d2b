// What CEL's operators mean for values that may lie in the body.

extension JSONBody {
    /// Implements CEL's `==`. Values of different types are unequal.
    mutating func isEqual(_ left: Value, _ right: Value, depth: Int = 0) throws(Fault) -> Bool {
        guard depth < JSONCondition.maximumNesting else { throw .exhausted }
        try spend(Evaluation.stepsPerPart)
        switch (left, right) {
        case (.null, .null): return true
        case (.bool(let one), .bool(let other)): return one == other
        case (.number(let one), .number(let other)): return one == other
        case (.text(let one), .text(let other)):
            try spend(min(one.count, other.count))
            return one == other
        case (.list(var one), .list(var other)):
            while let element = try next(&one) {
                guard let counterpart = try next(&other), try isEqual(element, counterpart, depth: depth + 1) else { return false }
            }
            return try !skip(&other)
        case (.map(let one), .map(let other)):
            let own: [ArraySlice<UInt8>: Int] = try entries(ofMap: one)
            let others: [ArraySlice<UInt8>: Int] = try entries(ofMap: other)
            guard own.count == others.count else { return false }
            // Compare the entries in the body's order, so that all probers reach a limit at the same point.
            for (key, offset) in own.sorted(by: { $0.value < $1.value }) {
                guard let counterpart = others[key], try isEqual(value(at: offset), value(at: counterpart), depth: depth + 1) else {
                    return false
                }
            }
            return true
        default: return false
        }
    }

    mutating func isLess(_ left: Value, _ right: Value) throws(Fault) -> Bool {
        switch (left, right) {
        case (.bool(let one), .bool(let other)): return !one && other
        case (.number(let one), .number(let other)): return one < other
        case (.text(let one), .text(let other)):
            try spend(min(one.count, other.count))
            return one.lexicographicallyPrecedes(other)
        default: throw .failed
        }
    }

    mutating func contains(_ wanted: Value, in container: Value) throws(Fault) -> Bool {
        var rest: Value = container
        while let element = try nextInLoop(&rest) {
            if try isEqual(wanted, element) { return true }
        }
        return false
    }

    /// Takes the first element off a list, or the first key off a map.
    mutating func nextInLoop(_ container: inout Value) throws(Fault) -> Value? {
        switch container {
        case .list(var elements):
            defer { container = .list(elements) }
            return try next(&elements)
        case .map(var offset):
            defer { container = .map(offset) }
            return try nextEntry(&offset).map { .text($0.key) }
        case .null, .bool, .number, .text: throw .failed
        }
    }

    mutating func size(of value: Value) throws(Fault) -> Int {
        switch value {
        case .text(let text):
            try spend(text.count)
            return text.scalarCount
        case .list(let elements): return try count(of: elements)
        case .map(let map): return try entries(ofMap: map).count
        case .null, .bool, .number: throw .failed
        }
    }
}
