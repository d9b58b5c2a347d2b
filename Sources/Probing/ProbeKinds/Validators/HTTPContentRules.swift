import ProbeHTTP
import ProbeOptions
import RegularExpressions

/// The regular expressions for the headers and the body of a response.
///
/// A detail quotes neither the response nor a pattern, because both may hold a secret.
struct HTTPContentRules: Sendable {
    private var headerRules: [HeaderRule] = []
    private var bodyRules: [Rule] = []

    private struct Rule {
        /// Such as `fail_if_header_matches[0]`.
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

    init(_ options: OptionSection) throws(OptionError) {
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
        }
    }

    var needsBody: Bool { !bodyRules.isEmpty }

    /// The steps that `failure` takes at worst: one for each byte and instruction.
    func cost(headers: HeaderFields, bodyBytes: Int) -> Int {
        headerRules.reduce(bodyRules.reduce(0) { $0 + $1.expression.programSize * bodyBytes }) { cost, item in
            cost + item.rule.expression.programSize * headers.values(of: item.header).reduce(0) { $0 + $1.utf8.count }
        }
    }

    /// - Parameter body: nil to check only the headers.
    func failure(headers: HeaderFields, body: [UInt8]?) -> HTTPFailure? {
        for item in headerRules {
            let values = headers.values(of: item.header)
            if values.isEmpty ? item.allowsMissing : values.contains(where: item.rule.expression.matches) == item.rule.mustMatch {
                continue
            }
            return HTTPFailure(
                reason: "header mismatch", "the header \(item.header) \(values.isEmpty ? "is missing" : item.rule.violation)")
        }
        guard let body, let rule = bodyRules.first(where: { $0.expression.matches(body) != $0.mustMatch }) else { return nil }
        return HTTPFailure(reason: "body mismatch", "the body of \(body.count) bytes \(rule.violation)")
    }
}
