import RegularExpressions

/// Applies one condition to one body, and keeps the values that have decided the result.
struct Evaluation {
    /// The steps that are charged for evaluating one subexpression.
    static let stepsPerPart: Int = 16

    var body: JSONBody
    private(set) var readValues: [ReadValue] = []
    private let source: [UInt8]
    private var variables: [Value] = []
    /// The cached results of subexpressions that are inside a loop but do not depend on a loop variable. Without this cache, each iteration
    /// would read the body again.
    private var known: [ObjectIdentifier: (result: Result<Value, Fault>, readValues: [ReadValue])] = [:]

    init(_ body: JSONBody, source: [UInt8]) {
        self.body = body
        self.source = source
    }

    mutating func truth(of expression: Expression) throws(Fault) -> Bool {
        guard case .bool(let truth) = try value(of: expression) else { throw .failed }
        return truth
    }

    private mutating func value(of expression: Expression) throws(Fault) -> Value {
        try body.spend(Self.stepsPerPart)
        guard !variables.isEmpty, expression.outerVariable == nil, !expression.operands.isEmpty else { return try compute(expression) }
        if let former = known[ObjectIdentifier(expression)] {
            readValues += former.readValues
            return try former.result.get()
        }
        let mark: Int = readValues.count
        let result: Result<Value, Fault> = Result { () throws(Fault) in try compute(expression) }
        known[ObjectIdentifier(expression)] = (result, Array(readValues[mark...].prefix(ReadValue.maximumShown)))
        return try result.get()
    }

    private mutating func compute(_ expression: Expression) throws(Fault) -> Value {
        let operands: [Expression] = expression.operands
        switch expression.form {
        case .literal(let value): return value
        case .list: return .list(.written(try operands.map { operand throws(Fault) in try value(of: operand) }[...]))
        case .body: return try note(body.root(), at: expression)
        case .variable(let depth): return note(variables[depth], at: expression)
        case .member:
            guard let found = try member(expression, isTest: false) else { throw .failed }
            return found
        case .has: return .bool(try member(operands[0], isTest: true) != nil)
        case .not: return .bool(try !truth(of: operands[0]))
        case .logic(let decidedBy): return .bool(try logic(operands, decidedBy: decidedBy))
        case .loop(let decidedBy, let variable, _): return .bool(try loop(operands[0], operands[1], variable, decidedBy: decidedBy))
        case .choice: return try value(of: operands[truth(of: operands[0]) ? 1 : 2])
        case .equal(let wanted):
            let left: Value = try value(of: operands[0])
            let right: Value = try value(of: operands[1])
            return .bool(try body.isEqual(left, right) == wanted)
        case .order(let less, let equal, let greater):
            let left: Value = try value(of: operands[0])
            let right: Value = try value(of: operands[1])
            return .bool(try body.isLess(left, right) ? less : body.isLess(right, left) ? greater : equal)
        case .isIn:
            let wanted: Value = try value(of: operands[0])
            let container: Value = try value(of: operands[1])
            return .bool(try body.contains(wanted, in: container))
        case .size:
            let counted: Value = try value(of: operands[0])
            return .number(Double(try body.size(of: counted)))
        case .startsWith: return .bool(try text(of: operands[0]).starts(with: text(of: operands[1])))
        case .endsWith: return .bool(try text(of: operands[0]).reversed().starts(with: text(of: operands[1]).reversed()))
        case .contains: return .bool(try text(of: operands[0]).includes(text(of: operands[1])))
        case .matches(let pattern): return .bool(pattern.matches(Array(try text(of: operands[0], stepsPerByte: pattern.programSize))))
        }
    }

    private mutating func text(of expression: Expression, stepsPerByte: Int = 1) throws(Fault) -> ArraySlice<UInt8> {
        guard case .text(let text) = try value(of: expression) else { throw .failed }
        try body.spend(text.count * stepsPerByte)
        return text
    }

    /// Evaluates `a.b` or `a[b]`. Returns nil if the field or element is missing.
    ///
    /// - Parameter isTest: true inside `has`, where a field of a scalar counts as missing and not as an error.
    private mutating func member(_ expression: Expression, isTest: Bool) throws(Fault) -> Value? {
        let mark: Int = readValues.count
        let found: Value?
        switch (try value(of: expression.operands[0]), try value(of: expression.operands[1])) {
        case (.map(let map), .text(let key)): found = try body.member(key, ofMap: map)
        case (.list(var elements), .number(let number)):
            guard var index = Int(exactly: number), index >= 0 else { throw .failed }
            while index > 0, try body.skip(&elements) { index -= 1 }
            found = try body.next(&elements)
        case (.list, _): throw .failed
        default:
            guard isTest else { throw .failed }
            return nil
        }
        readValues.removeSubrange(mark...)
        readValues.append(ReadValue(path: source[expression.range], value: found))
        return found
    }

    private mutating func logic(_ operands: [Expression], decidedBy: Bool) throws(Fault) -> Bool {
        let start: Int = readValues.count
        var failed: [ReadValue]?
        for operand in operands {
            let mark: Int = readValues.count
            let truth: Bool? = try truthOrError(of: operand)
            if truth == decidedBy {
                readValues.removeSubrange(start..<mark)
                return decidedBy
            }
            if truth == nil, failed == nil { failed = Array(readValues[mark...]) }
        }
        guard let failed else { return !decidedBy }
        // For `&&`, keep only the values of the operand that failed, because the true operands do not explain the error.
        if !decidedBy { readValues.replaceSubrange(start..., with: failed) }
        throw .failed
    }

    private mutating func loop(_ range: Expression, _ test: Expression, _ variable: String, decidedBy: Bool) throws(Fault) -> Bool {
        let start: Int = readValues.count
        var rest: Value = try value(of: range)
        let mark: Int = readValues.count
        var index: Int = 0
        var failed: [ReadValue]? = nil
        func named(_ found: ArraySlice<ReadValue>) -> [ReadValue] {
            guard case .list = rest, mark == start + 1 else { return Array(found) }
            return found.map { $0.replacing(variable, by: readValues[start].path + "[\(index)]".utf8) }
        }
        while let element = try body.nextInLoop(&rest) {
            variables.append(element)
            defer { variables.removeLast() }
            let truth: Bool? = try truthOrError(of: test)
            if truth == decidedBy {
                readValues.replaceSubrange(start..., with: named(readValues[mark...]))
                return decidedBy
            }
            if truth == nil, failed == nil { failed = named(readValues[mark...]) }
            readValues.removeSubrange(mark...)
            index += 1
        }
        guard let failed else { return !decidedBy }
        readValues.replaceSubrange(start..., with: failed)
        throw .failed
    }

    private mutating func truthOrError(of expression: Expression) throws(Fault) -> Bool? {
        do {
            return try truth(of: expression)
        } catch {
            guard error == .failed else { throw error }
            return nil
        }
    }

    private mutating func note(_ value: Value, at expression: Expression) -> Value {
        readValues.append(ReadValue(path: source[expression.range], value: value))
        return value
    }
}
