import ClusterHealth
import DNSMessages
import ProbeOptions
import RegularExpressions

/// Checks a DNS response against `valid_rcodes` and the three `validate_*_rrs` sections.
struct DNSValidator: Sendable {
    private let codes: [ResponseCode]
    /// The rules for the answer, authority and additional records, in that order.
    private let rules: [Rules]

    typealias Failure = (problem: TargetProblem, detail: String)

    static let malformed = TargetProblem(reason: "no DNS")

    init(_ options: OptionSection, queryType: RecordType) throws(OptionError) {
        let names = try options.strings("valid_rcodes")
        codes = options.has("valid_rcodes") ? names.compactMap(ResponseCode.init(name:)) : [.noError]
        if codes.count < names.count { options.unusable("valid_rcodes", "has an unknown code; allowed: codes such as NOERROR or NXDOMAIN") }
        rules = try [Rules("answer", options), Rules("authority", options), Rules("additional", options)]
        if queryType.isOpaque, !rules[0].all.isEmpty { options.unsupported("matching \(queryType) records", key: "validate_answer_rrs") }
    }

    /// An estimate of the steps of `failure(of:)`. Compressed names make the text of a large response up to about 128 times its size.
    func cost(responseBytes: Int) -> Int {
        responseBytes * min(128, responseBytes / 8) * rules.flatMap(\.all).reduce(8) { $0 + $1.programSize }
    }

    func failure(of response: DNSMessage) -> Failure? {
        let sections = [response.answers, response.authorities, response.additionals]
        var mismatch: String?
        for (rules, records) in zip(rules, sections) {
            var hasMatch = rules.noneMatches.isEmpty
            // Convert one record to text at a time, so that memory stays small.
            for record in records {
                guard let text = response.text(of: record) else { return (DNSValidator.malformed, "a \(record.type) record is malformed") }
                mismatch = mismatch ?? rules.violation(by: text)
                hasMatch = hasMatch || rules.noneMatches.contains { $0.matches(text) }
            }
            guard mismatch == nil else { continue }
            if !hasMatch { mismatch = "no \(rules.section) record matches fail_if_none_matches_regexp" }
            if records.isEmpty, !rules.notMatches.isEmpty {
                mismatch = "there is no \(rules.section) record for fail_if_not_matches_regexp"
            }
        }
        let code = response.responseCode
        guard codes.contains(code) else { return (TargetProblem(reason: "rcode \(code)"), "response code \(code) is not in valid_rcodes") }
        let hint = response.isTruncated ? "the response is truncated, so it may need transport_protocol: tcp; " : ""
        return mismatch.map { (TargetProblem(reason: "record mismatch"), hint + $0) }
    }

    private struct Rules {
        let section: String
        let matches: [RegularExpression]
        let notMatches: [RegularExpression]
        let noneMatches: [RegularExpression]
        /// The patterns of `fail_if_all_match_regexp`. Despite the option's name, blackbox_exporter fails the probe unless all records
        /// match.
        let allMatch: [RegularExpression]

        init(_ section: String, _ prober: OptionSection) throws(OptionError) {
            let options = try prober.section("validate_\(section)_rrs")
            self.section = section
            matches = try options.regularExpressions("fail_if_matches_regexp")
            notMatches = try options.regularExpressions("fail_if_not_matches_regexp")
            noneMatches = try options.regularExpressions("fail_if_none_matches_regexp")
            allMatch = try options.regularExpressions("fail_if_all_match_regexp")
        }

        var all: [RegularExpression] { matches + notMatches + noneMatches + allMatch }

        func violation(by record: String) -> String? {
            func detail(_ rule: String) -> String { "an \(section) record \(rule): " + String(record.map { $0.isWhitespace ? " " : $0 }) }
            if matches.contains(where: { $0.matches(record) }) { return detail("matches fail_if_matches_regexp") }
            if !notMatches.allSatisfy({ $0.matches(record) }) { return detail("does not match fail_if_not_matches_regexp") }
            if !allMatch.allSatisfy({ $0.matches(record) }) { return detail("does not match fail_if_all_match_regexp") }
            return nil
        }
    }
}
