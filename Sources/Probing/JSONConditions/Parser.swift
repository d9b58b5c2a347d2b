import RegularExpressions

/// Reads CEL's whole grammar, so that it can tell an error from a feature outside the subset.
///
/// It refuses a type only where cel-go does. Source: google/cel-spec, doc/langdef.md, "Syntax".
struct Parser {
    private var lexer: Lexer
    private let patterns: PatternBudget
    private var variables: [String] = []
    private var depth: Int = 0
    /// The first unsupported feature in the condition. It is reported only if the rest of the condition has no error.
    private var unsupported: ConditionError?

    private static let conversions: [String] = ["bool", "bytes", "double", "duration", "dyn", "int", "string", "timestamp", "type", "uint"]
    private static let types: [String] = conversions + ["list", "map", "null_type"]
    private static let timeMethods: [String] = [
        "getDate", "getDayOfMonth", "getDayOfWeek", "getDayOfYear", "getFullYear", "getHours", "getMilliseconds", "getMinutes", "getMonth",
        "getSeconds",
    ]
    private static let functions: String = "has, size, startsWith, endsWith, contains, matches, all, exists"

    static func parse(_ source: [UInt8], patterns: PatternBudget) throws(ConditionError) -> Expression {
        var parser: Parser = Parser(lexer: Lexer(source), patterns: patterns)
        try parser.lexer.advance()
        let root: Expression = try parser.expression()
        guard parser.lexer.token == .end else { throw parser.lexer.error("an operator is missing, such as == or &&") }
        if let error = parser.unsupported { throw error }
        return root
    }

    // MARK: Operators

    private mutating func expression() throws(ConditionError) -> Expression {
        depth += 1
        defer { depth -= 1 }
        guard depth <= JSONCondition.maximumNesting else { throw tooDeep }
        let start: Int = lexer.start
        let condition: Expression = try logic(decidedBy: true)
        guard try take("?") else { return condition }
        let first: Expression = try logic(decidedBy: true)
        try expect(":")
        let second: Expression = try expression()
        return try make(
            .choice, first.kind == second.kind ? first.kind : .unknown, [require(condition, .bool), first, second], from: start)
    }

    private mutating func logic(decidedBy: Bool) throws(ConditionError) -> Expression {
        let start: Int = lexer.start
        var operands: [Expression] = []
        repeat { operands.append(try decidedBy ? logic(decidedBy: false) : relation()) } while try take(decidedBy ? "||" : "&&")
        guard operands.count > 1 else { return operands[0] }
        for operand in operands { try require(operand, .bool) }
        return try make(.logic(decidedBy: decidedBy), .bool, operands, from: start)
    }

    private mutating func relation() throws(ConditionError) -> Expression {
        let start: Int = lexer.start
        var left: Expression = try arithmetic()
        while let form = Self.relation(lexer.token) {
            try lexer.advance()
            let right: Expression = try arithmetic()
            if case .order = form {
                for operand in [left, right] { try require(operand, .number, .text, .bool) }
            }
            if case .isIn = form {
                try require(right, .list)
            } else if ![.unknown, .null].contains(left.kind) {
                try require(right, left.kind)
            }
            left = try make(form, .bool, [left, right], from: start)
        }
        return left
    }

    private static func relation(_ token: Lexer.Token) -> Expression.Form? {
        switch token {
        case .symbol("=="): .equal(true)
        case .symbol("!="): .equal(false)
        case .symbol("<"): .order(true, false, false)
        case .symbol("<="): .order(true, true, false)
        case .symbol(">"): .order(false, false, true)
        case .symbol(">="): .order(false, true, true)
        case .name("in"): .isIn
        default: nil
        }
    }

    private mutating func arithmetic() throws(ConditionError) -> Expression {
        var result: Expression = try unary()
        while case .symbol(let symbol) = lexer.token, "+-*/%".contains(symbol) {
            result = outside("arithmetic", at: lexer.start)
            try lexer.advance()
            _ = try unary()
        }
        return result
    }

    private mutating func unary() throws(ConditionError) -> Expression {
        let start: Int = lexer.start
        var negations: Int = 0
        var signs: Int = 0
        while try take("!") { negations += 1 }
        while try take("-") { signs += 1 }
        var operand: Expression
        if signs == 1, case .number(let digits) = lexer.token {
            operand = try members(of: number("-" + digits))
        } else {
            operand = try members(of: primary())
            if signs > 0 { operand = outside("arithmetic", at: start) }
        }
        // cel-go drops pairs of negations.
        return negations.isMultiple(of: 2) ? operand : try make(.not, .bool, [require(operand, .bool)], from: start)
    }

    // MARK: Members and calls

    private mutating func members(of first: Expression) throws(ConditionError) -> Expression {
        let start: Int = first.range.lowerBound
        var result: Expression = first
        while true {
            if try take("[") {
                let index: Expression = try expression()
                try expect("]")
                result = try make(.member, .unknown, [require(result, .list), index], from: start)
                continue
            }
            guard try take(".") else { return result }
            let nameStart: Int = lexer.start
            if case .unsupported = lexer.token {
                result = try primary()
                continue
            }
            let name: String = try name()
            if try take("(") {
                result = try call(name, at: nameStart, of: result)
            } else {
                let key: Expression = try make(.literal(.text(Array(name.utf8)[...])), .text, [], from: nameStart)
                result = try make(.member, .unknown, [require(result), key], from: start)
            }
        }
    }

    /// Parses a call of a function or method. The caller has consumed the opening parenthesis.
    private mutating func call(_ name: String, at offset: Int, of receiver: Expression?) throws(ConditionError) -> Expression {
        let start: Int = receiver?.range.lowerBound ?? offset
        if let receiver, ["all", "exists", "exists_one", "existsOne", "filter", "map"].contains(name) {
            return try loop(name, at: offset, over: receiver)
        }
        guard Self.functions.split(separator: ", ").contains(name[...]) || (Self.conversions + Self.timeMethods).contains(name) else {
            let advice: String = name == "len" ? "write size" : "allowed: \(Self.functions)"
            throw lexer.error("the function \(name.prefix(40)) is unknown; \(advice)", at: offset)
        }
        let operands: [Expression] = (receiver.map { [$0] } ?? []) + (try sequence(until: ")"))
        let onTexts: [String: Expression.Form] = ["startsWith": .startsWith, "endsWith": .endsWith, "contains": .contains]
        if let form = onTexts[name], receiver != nil, operands.count == 2 {
            return try make(form, .bool, [require(operands[0], .text), require(operands[1], .text)], from: start)
        }
        switch (name, operands.count) {
        case ("size", 1): return try make(.size, .number, [require(operands[0], .text, .list)], from: start)
        case ("has", 1) where receiver == nil:
            if case .member = operands[0].form, lexer.source[operands[0].range.upperBound - 1] != .closeList {
                return try make(.has, .bool, operands, from: start)
            }
            guard unsupported == nil else { return operands[0] }
            throw lexer.error("has needs a field, as in has(body.a); for other keys write 'a-b' in body", at: offset)
        case ("matches", 2):
            let text: Expression = try require(operands[0], .text)
            guard case .literal(.text(let pattern)) = try require(operands[1], .text).form else {
                return outside("a pattern that is no string literal", at: operands[1].range.lowerBound)
            }
            switch Result(catching: { () throws(RegularExpression.SyntaxError) in try patterns.compile(pattern.text) }) {
            case .success(let compiled): return try make(.matches(compiled), .bool, [text], from: start)
            case .failure(let error): return outside("an invalid pattern (\(error))", at: operands[1].range.lowerBound)
            }
        default:
            guard Self.functions.contains(name) else { return outside("the function \(name)", at: offset) }
            throw lexer.error("\(name) has the wrong arguments; write size(a), has(a.b) or a.contains('b')", at: offset)
        }
    }

    private mutating func loop(_ name: String, at offset: Int, over list: Expression) throws(ConditionError) -> Expression {
        let variable: String = try self.name()
        try expect(",")
        variables.append(variable)
        let arguments: [Expression] = try sequence(until: ")")
        variables.removeLast()
        guard name == "all" || name == "exists" else { return outside("the macro \(name)", at: offset) }
        guard arguments.count == 1 else { throw lexer.error("\(name) needs a name and a condition, as in \(name)(x, x > 0)", at: offset) }
        return try make(
            .loop(decidedBy: name == "exists", variable: variable, depth: variables.count), .bool,
            [require(list, .list), require(arguments[0], .bool)], from: list.range.lowerBound)
    }

    // MARK: Values

    private mutating func primary() throws(ConditionError) -> Expression {
        let token: Lexer.Token = lexer.token
        let start: Int = lexer.start
        if case .number(let digits) = token { return try number(digits) }
        try lexer.advance()
        switch token {
        case .text(let text): return try make(.literal(.text(text[...])), .text, [], from: start)
        case .unsupported(let words): return outside(words, at: start)
        case .name("null"): return try make(.literal(.null), .null, [], from: start)
        case .name("true"), .name("false"): return try make(.literal(.bool(token == .name("true"))), .bool, [], from: start)
        case .name(let name): return try take("(") ? call(name, at: start, of: nil) : identifier(name, at: start)
        case .symbol("["): return try make(.list, .list, sequence(until: "]"), from: start)
        case .symbol("("):
            let inner: Expression = try expression()
            try expect(")")
            return inner
        case .symbol("{"):
            let map: Expression = outside("a map literal", at: start)
            while try !take("}") {
                _ = try expression()
                try expect(":")
                _ = try expression()
                if lexer.token != .symbol("}") { try expect(",") }
            }
            return map
        case .symbol(".") where lexer.token == .name("body"):
            try lexer.advance()
            return outside("a leading dot", at: start)
        case .symbol, .number, .end: throw lexer.error("a value is missing, such as body.status or 'UP'", at: start)
        }
    }

    private mutating func identifier(_ name: String, at start: Int) throws(ConditionError) -> Expression {
        if let depth = variables.lastIndex(of: name) { return try make(.variable(depth), .unknown, [], from: start) }
        if name == "body" { return try make(.body, .unknown, [], from: start) }
        if Self.types.contains(name) { return outside("a type", at: start) }
        // Stop here, because a protobuf message literal may follow, which has a grammar of its own.
        if name == "google", lexer.token == .symbol(".") { throw lexer.error("protobuf is not supported", at: start, isUnsupported: true) }
        let advice: String =
            start > 0 && lexer.source[start - 1] == .minus ? "write a key with a dash as body['a-b']" : "begin with body, or quote a string"
        throw lexer.error("the name \(name.prefix(40)) is unknown; \(advice)", at: start)
    }

    private mutating func number(_ digits: String) throws(ConditionError) -> Expression {
        let start: Int = lexer.start
        let value: Double? = digits.contains(where: ".eE".contains) ? Double(digits) : Int64(digits).map { Double($0) }
        guard let value, value.isFinite else { throw lexer.error("the number is too large") }
        try lexer.advance()
        return try make(.literal(.number(value)), .number, [], from: start)
    }

    private mutating func sequence(until closer: String) throws(ConditionError) -> [Expression] {
        var elements: [Expression] = []
        while try !take(closer) {
            elements.append(try expression())
            guard try take(",") || lexer.token == .symbol(closer) else { throw lexer.error("\(closer) or a comma is missing") }
        }
        return elements
    }

    // MARK: Helpers

    private var tooDeep: ConditionError {
        lexer.error("the nesting exceeds \(JSONCondition.maximumNesting) levels", isUnsupported: true)
    }

    private func make(_ form: Expression.Form, _ kind: Expression.Kind, _ operands: [Expression], from start: Int) throws(ConditionError)
        -> Expression
    {
        let made: Expression = Expression(form, kind, operands, range: start..<lexer.formerEnd)
        guard made.height <= JSONCondition.maximumNesting else { throw tooDeep }
        return made
    }

    /// Records that the condition uses an unsupported feature of CEL. Returns a placeholder expression, so that parsing can continue.
    private mutating func outside(_ feature: String, at offset: Int) -> Expression {
        unsupported = unsupported ?? lexer.error("\(feature) is not supported", at: offset, isUnsupported: true)
        return Expression(.body, .unknown, [], range: offset..<offset + 1)
    }

    /// Checks the operand's type and returns the operand. Throws if the type is known to be wrong.
    ///
    /// - Parameter kinds: the types that the operand may have; empty if it must be an object.
    @discardableResult private func require(_ operand: Expression, _ kinds: Expression.Kind...) throws(ConditionError) -> Expression {
        // Accept null for any type, because cel-go's type checker assumes that a null may be a timestamp.
        if [.unknown, .null].contains(operand.kind) || kinds.contains(operand.kind) { return operand }
        let allowed: String = kinds.isEmpty ? "an object" : kinds.map(\.rawValue).joined(separator: " or ")
        throw lexer.error("there is \(operand.kind.rawValue) where \(allowed) is needed", at: operand.range.lowerBound)
    }

    private mutating func name() throws(ConditionError) -> String {
        guard case .name(let name) = lexer.token else { throw lexer.error("a name is missing") }
        try lexer.advance()
        return name
    }

    private mutating func take(_ symbol: String) throws(ConditionError) -> Bool {
        guard lexer.token == .symbol(symbol) else { return false }
        try lexer.advance()
        return true
    }

    private mutating func expect(_ symbol: String) throws(ConditionError) {
        guard try take(symbol) else { throw lexer.error("\"\(symbol)\" is missing") }
    }
}
