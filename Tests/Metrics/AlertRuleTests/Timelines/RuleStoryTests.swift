import Foundation
import TestSupport
import Testing

/// Runs each story of `Tests/Metrics/RuleStories` with the rule files that it names.
struct RuleStoryTests {
    private static let folder: String = "Tests/Metrics/RuleStories"
    private static let files: [String: String] = [
        "essential": "rules/essential.yml", "full": "rules/quorum.rules.yml",
        "former-essential": folder + "/0.6.0/essential.yml", "former-full": folder + "/0.6.0/quorum.rules.yml",
    ]

    @Test(.needs("promtool"), arguments: Repository.paths(below: folder, ending: ".story"))
    func `The alerts are those of the story`(path: String) throws {
        let lines: [Substring] = try Repository.text(path).split(separator: "\n")
        let names: [Substring] = try #require(lines.first { $0.hasPrefix("rules ") }).split(separator: " ")
        for name in names.dropFirst().map(String.init) {
            let story: Story = try Story(lines.filter { !$0.hasPrefix("rules ") }.joined(separator: "\n"), for: name)
            let checks: [String] = try story.checks()
            try #require(!checks.isEmpty)
            var rules: String = try Repository.text(try #require(Self.files[name]))
            if let absence = story.absence { rules = Self.silenced(rules, during: absence) }
            let text: String = try Timeline.text(
                [story.timeline], rules: "rules.yml", every: story.interval, checks: ["    promql_expr_test:"] + checks)
            try withTemporaryFolder { folder in
                try rules.write(to: folder.appending(path: "rules.yml"), atomically: true, encoding: .utf8)
                try ("# \(path) \(name)\n" + text).write(to: folder.appending(path: "test.yml"), atomically: true, encoding: .utf8)
                let result: Promtool.Result = try Promtool.run(["test", "rules", "test.yml"], in: folder)
                #expect(result.succeeded, "\(name): \(result.output)")
            }
        }
    }

    /// promtool cannot stop evaluating. Rules without results leave the same behind as an absence of more than five minutes.
    private static func silenced(_ text: String, during absence: Range<Int>) -> String {
        let away: String = "vector(time()) >= \(absence.lowerBound) < \(absence.upperBound)"
        return RulesFile.withoutTexts(
            RulesFile(text).rules.map { rule in
                var rule: RulesFile.Rule = rule
                rule.expression = "(\(rule.expression)\n) unless on () \(away)"
                return rule
            })
    }
}
