public import RegularExpressions

/// A condition on a JSON body, in a subset of CEL, with the results of blackbox_exporter.
///
///     let condition = try JSONCondition("body.status == 'UP' && body.queue < 50")
///     condition.check(Array(#"{"status":"DOWN"}"#.utf8), expecting: true)   // .mismatch(found: #"body.status is "DOWN""#)
public struct JSONCondition: Sendable {
    public enum Outcome: Equatable, Sendable {
        case expected
        /// The condition gave the opposite result, or an error. `found` briefly quotes the body's values that decided the result, with
        /// secrets masked. It may be empty.
        case mismatch(found: String)
        /// The body is not JSON. The reason quotes no text from the body.
        case invalid(String)
        /// The evaluation has reached a limit, so the result is not known.
        case exhausted
    }

    public static let maximumBytes: Int = 4_096
    /// The deepest nesting of a condition's subexpressions, and of the values that the condition compares.
    public static let maximumNesting: Int = 32

    private let source: [UInt8]
    private let root: Expression
    /// An upper bound on how often the evaluation reads the body; nil if the condition has a loop.
    private let passes: Int?

    /// - Parameter patterns: compiles the patterns of `matches`.
    public init(_ text: String, patterns: PatternBudget = PatternBudget()) throws(ConditionError) {
        source = Array(text.utf8)
        guard source.count <= Self.maximumBytes else {
            throw ConditionError(description: "it has more than \(Self.maximumBytes) bytes", isUnsupported: true)
        }
        root = try Parser.parse(source, patterns: patterns)
        let parts: [Expression] = root.parts
        var hasLoop: Bool = false
        var program: Int = 0
        for part in parts {
            switch part.form {
            case .loop: hasLoop = true
            // `in` and `==` may loop over the values of two lists or objects, unless an operand's type is known, as a literal's is.
            case .isIn, .equal: hasLoop = hasLoop || part.operands.allSatisfy { $0.kind == .unknown }
            case .matches(let pattern): program += pattern.programSize
            default: break
            }
        }
        passes = hasLoop ? nil : 2 * parts.count + program
    }

    /// False if the condition cannot give a boolean for any body, as with `size(body)`.
    public var mayBeBoolean: Bool { root.kind == .bool || root.kind == .unknown }

    /// An estimate of the elementary steps that `check` takes at worst.
    public func cost(bodyBytes: Int) -> Int { min(passes.map { $0 * bodyBytes } ?? .max, Self.maximumSteps(bodyBytes)) }

    /// Evaluates the condition on a body. This needs little extra memory, and time in proportion to the body's size.
    ///
    /// - Parameter masking: is applied to each text and number that the outcome quotes from the body.
    public func check(_ bytes: [UInt8], expecting wanted: Bool, masking: (String) -> String = { $0 }) -> Outcome {
        if let offset = JSONValidator.errorOffset(in: bytes) { return .invalid(Self.flaw(in: bytes, at: offset)) }
        var evaluation: Evaluation = Evaluation(JSONBody(bytes, steps: Self.maximumSteps(bytes.count)), source: source)
        do {
            if try evaluation.truth(of: root) == wanted { return .expected }
        } catch {
            if error == .exhausted { return .exhausted }
        }
        var shown: [String] = []
        var paths: [ArraySlice<UInt8>] = []
        for readValue in evaluation.readValues where shown.count < ReadValue.maximumShown && !paths.contains(readValue.path) {
            paths.append(readValue.path)
            shown.append(readValue.words(in: &evaluation.body, masking: masking))
        }
        return .mismatch(found: shown.joined(separator: ", "))
    }

    private static func maximumSteps(_ bodyBytes: Int) -> Int { min(2_000_000 + 128 * bodyBytes, 1_000_000_000) }

    private static func flaw(in bytes: [UInt8], at offset: Int) -> String {
        if bytes.isEmpty { return "the body is empty" }
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return "the body begins with a byte order mark, so it is no JSON" }
        return "the body of \(bytes.count) bytes is no JSON (" + (offset == bytes.count ? "it ends too early)" : "at byte \(offset + 1))")
    }
}

/// Why a text is not a usable condition. The description quotes none of the condition's string literals.
public struct ConditionError: Error, Equatable, Sendable, CustomStringConvertible {
    public let description: String
    /// True if the condition is refused only because it is outside our subset of CEL. blackbox_exporter may accept such a condition.
    public let isUnsupported: Bool
}
