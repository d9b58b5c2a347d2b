import DocumentFiles
import JSONConditions
import ProbeHTTP
import ProbeOptions
import RegularExpressions

/// What the headers and the body of a response must and must not have.
///
/// A failure's detail quotes no pattern of a module. From the response it quotes only the values that a JSON condition has read. Both
/// patterns and responses may hold a secret.
struct HTTPContentRules: Sendable {
    private var headerRules: [HeaderRule] = []
    private var bodyRules: [Rule] = []
    private var texts: [(text: String, mustOccur: Bool)] = []
    private var jsonRules: [JSONRule] = []
    /// The JSON condition from the target's label. Like `texts`, it applies to the decoded body.
    private var labelCondition: JSONRule?

    enum Verdict: Equatable, Sendable {
        case accepted
        case mismatch(reason: String, String)
        case jsonMismatch(reason: String, String)
        case unknown(String)
    }

    private struct Rule {
        /// The option that defines the rule, such as `fail_if_header_matches[0]`.
        let name: String
        let expression: RegularExpression
        let mustMatch: Bool

        var violation: String { (mustMatch ? "does not match " : "matches ") + name }
    }

    private struct HeaderRule {
        let header: String
        let allowsMissing: Bool
        let rule: Rule
    }

    init() {}

    init(_ options: OptionSection, readsCompressedBody: Bool = false) throws(OptionError) {
        jsonRules = try JSONRule.all(in: options)
        for (key, mustMatch) in [("fail_if_header_matches", false), ("fail_if_header_not_matches", true)] {
            for (index, item) in try options.sections(key).enumerated() {
                guard let header = try item.string("header") else { throw item.error("header", "is missing") }
                guard let expression = try item.regularExpression("regexp"), !expression.pattern.isEmpty else {
                    throw item.error("regexp", "is missing")
                }
                let rule = Rule(name: "\(key)[\(index)]", expression: expression, mustMatch: mustMatch)
                headerRules.append(HeaderRule(header: header, allowsMissing: try item.bool("allow_missing") ?? false, rule: rule))
            }
        }
        // The last two are the names in early versions of blackbox_exporter.
        for (key, mustMatch) in [
            ("fail_if_body_matches_regexp", false), ("fail_if_body_not_matches_regexp", true), ("fail_if_matches_regexp", false),
            ("fail_if_not_matches_regexp", true),
        ] {
            bodyRules += try options.regularExpressions(key).enumerated().map {
                Rule(name: "\(key)[\($0)]", expression: $1, mustMatch: mustMatch)
            }
            guard readsCompressedBody, options.has(key) else { continue }
            options.warn(
                key,
                "searches a body that Accept-Encoding lets the server compress, and then \(mustMatch ? "always" : "never") fails. "
                    + "Set compression, or remove the header")
        }
    }

    var needsBody: Bool { searchesBody || readsJSON }
    var searchesBody: Bool { !bodyRules.isEmpty || !texts.isEmpty }
    var readsJSON: Bool { !jsonRules.isEmpty || labelCondition != nil }
    /// Whether the module's own validators read the body.
    var hasModuleChecks: Bool { !bodyRules.isEmpty || !jsonRules.isEmpty }
    var hasLabelChecks: Bool { !texts.isEmpty || labelCondition != nil }
    /// Whether the only body check in the target's labels is a forbidden text. Such a check would wrongly pass on an undecoded body.
    var onlyForbidsText: Bool { labelCondition == nil && !texts.isEmpty && !texts.contains { $0.mustOccur } }

    mutating func add(_ checks: TargetChecks) {
        if let text = checks.body { texts.append((text, true)) }
        if let text = checks.forbiddenBody { texts.append((text, false)) }
        if let json = checks.json { labelCondition = JSONRule(condition: json.condition, mustHold: true, expectation: json.text) }
    }

    /// Estimates the worst-case work of `verdict`, in steps. A regular expression costs its program size for each byte that it searches.
    func cost(headers: HeaderFields, bodyBytes: Int) -> Int {
        let search: Int = bodyRules.reduce(texts.count) { $0 + $1.expression.programSize } * bodyBytes
        let label: Int = labelCondition?.condition.cost(bodyBytes: bodyBytes) ?? 0
        return headerRules.reduce(jsonRules.reduce(search + label) { $0 + $1.condition.cost(bodyBytes: bodyBytes) }) { cost, item in
            cost + item.rule.expression.programSize * headers.values(of: item.header).reduce(0) { $0 + $1.utf8.count }
        }
    }

    /// Checks a response against the rules, and returns the first violation, if any.
    ///
    /// - Parameters:
    ///   - body: nil to check only the headers.
    ///   - decoded: the decompressed body, if `body` is still compressed. Only the checks from the target's labels read it.
    ///   - secrets: the texts to mask in the values that the detail quotes from the response.
    func verdict(headers: HeaderFields, body: [UInt8]?, decoded: [UInt8]? = nil, secrets: [Secret] = []) -> Verdict {
        for item in headerRules {
            let values = headers.values(of: item.header)
            if values.isEmpty ? item.allowsMissing : values.contains(where: item.rule.expression.matches) == item.rule.mustMatch {
                continue
            }
            return .mismatch(reason: "header mismatch", "the header \(item.header) \(values.isEmpty ? "is missing" : item.rule.violation)")
        }
        guard let body else { return .accepted }
        if let rule = bodyRules.first(where: { $0.expression.matches(body) != $0.mustMatch }) { return Self.mismatch(body, rule.violation) }
        let plain: [UInt8] = decoded ?? body
        if let (text, mustOccur) = texts.first(where: { plain[...].includes(Array($0.text.utf8)[...]) != $0.mustOccur }) {
            return Self.mismatch(plain, mustOccur ? "lacks the expected \(text.quoted)" : "has the forbidden \(text.quoted)")
        }
        let own: Verdict = jsonRules.reduce(.accepted) { $0 == .accepted ? $1.verdict(on: body, secrets: secrets) : $0 }
        return own == .accepted ? labelCondition?.verdict(on: plain, secrets: secrets) ?? own : own
    }

    private static func mismatch(_ body: [UInt8], _ violation: String) -> Verdict {
        .mismatch(reason: "body mismatch", "the body of \(body.count) bytes \(violation)")
    }
}
