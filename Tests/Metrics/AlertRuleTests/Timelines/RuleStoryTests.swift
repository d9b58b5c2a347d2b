import TestSupport
import Testing

/// Runs each story of `Tests/Metrics/RuleStories`.
struct RuleStoryTests {
    @Test(.needs("promtool"), arguments: Repository.paths(below: "Tests/Metrics/RuleStories", ending: ".story"))
    func `The alerts are those of the story`(path: String) throws {
        let story: Story = try Story(try Repository.text(path))
        let checks: [String] = try story.checks()
        try #require(!checks.isEmpty)
        var rules: String = try Repository.text("rules/quorum.rules.yml")
        if let absence = story.absence { rules = Self.silenced(rules, during: absence) }
        try Timeline.expectSuccess([story.timeline], rules: rules, every: story.interval, checks: ["    promql_expr_test:"] + checks)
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
