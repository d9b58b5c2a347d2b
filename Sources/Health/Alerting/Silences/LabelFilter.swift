public import ClusterHealth

/// The matchers of a silence or a route, ready to be applied.
///
/// Source: Alertmanager, pkg/labels/matcher.go. A pattern has to match the whole value, and a missing label is empty.
public struct LabelFilter: Equatable, Sendable {
    private(set) var tests: [Test] = []

    /// Makes the test of a pattern in Go's syntax, or nil if it is invalid. The library for that is not pure.
    public typealias Compiler = @Sendable (String) -> (@Sendable (String) -> Bool)?

    struct Test: Sendable {
        let matcher: Silence.Matcher
        /// Ascending. Thousands of names would be too large a pattern for RE2.
        let literals: [String]?
        let pattern: (@Sendable (String) -> Bool)?

        /// False for an invalid pattern, because nobody is told that an alert is silenced unless that is known.
        func accepts(_ value: String) -> Bool { (literals.map { $0.position(of: value) != nil } ?? pattern?(value)) == matcher.isEqual }
    }

    init() {}

    public init(_ matchers: [Silence.Matcher], compile: Compiler) {
        tests = matchers.map { matcher in
            let literals: [String]? = matcher.literals?.distinct
            return Test(matcher: matcher, literals: literals, pattern: literals == nil ? compile("^(?:\(matcher.value))$") : nil)
        }
    }

    public static func == (lhs: LabelFilter, rhs: LabelFilter) -> Bool { lhs.tests.map(\.matcher) == rhs.tests.map(\.matcher) }

    public func matches(_ labels: [Target.Label]) -> Bool { tests.allSatisfy { $0.accepts(labels[$0.matcher.name]) } }
}
