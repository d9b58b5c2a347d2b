import JSONConditions
import ProbeOptions
import RegularExpressions

/// A condition on a JSON body, from a module or from a target's label.
struct JSONRule: Sendable {
    let condition: JSONCondition
    let mustHold: Bool
    /// The text after "expected:" in a failure's detail.
    let expectation: String

    /// Reads a module's JSON conditions. A failure message names the option instead of quoting the condition, which may hold a secret.
    static func all(in options: OptionSection) throws(OptionError) -> [JSONRule] {
        var rules: [JSONRule] = []
        for (key, mustHold) in [("fail_if_body_json_matches_cel", false), ("fail_if_body_json_not_matches_cel", true)] {
            guard options.has(key) else { continue }
            guard let text = try options.string(key) else { throw options.error(key, "is empty; quote a condition that begins with !") }
            switch Result(catching: { () throws(ConditionError) in try JSONCondition(text, patterns: options.patterns) }) {
            case .success(let condition):
                rules.append(JSONRule(condition: condition, mustHold: mustHold, expectation: "\(key) is \(mustHold)"))
            case .failure(let error):
                guard !options.patterns.isExhausted else { throw options.error(key, "cannot be compiled: \(PatternBudget.exhaustion)") }
                guard error.isUnsupported else { throw options.error(key, "is no valid CEL: \(error)") }
                options.unusable(key, "is outside the supported subset of CEL: \(error)")
            }
        }
        return rules
    }

    func verdict(on body: [UInt8], secrets: [Secret]) -> HTTPContentRules.Verdict {
        switch condition.check(body, expecting: mustHold, masking: { Secret.masking(secrets, in: $0) }) {
        case .expected: .accepted
        case .mismatch(let found): .jsonMismatch(reason: "JSON mismatch", (found.isEmpty ? "" : found + "; ") + "expected: \(expectation)")
        case .invalid(let flaw): .jsonMismatch(reason: "invalid JSON", "\(flaw); expected: \(expectation)")
        case .exhausted: .unknown("the JSON condition exceeds its limits on this body of \(body.count) bytes")
        }
    }
}
