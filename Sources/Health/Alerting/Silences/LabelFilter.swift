public import ClusterHealth

/// The matchers of a silence or a route, ready to be applied.
///
/// Source: Alertmanager, pkg/labels/matcher.go. A pattern has to match the whole value, and a missing label is empty.
public struct LabelFilter: Equatable, Sendable {
    private(set) var tests: [Test] = []

    /// Compiles a regular expression in Go's syntax into a test, or returns nil if it is invalid. The caller passes it in, because a pure
    /// module cannot import the library.
    public typealias Compiler = @Sendable (String) -> (@Sendable (String) -> Bool)?

    struct Test: Sendable {
        let matcher: Silence.Matcher
        /// The sorted values, if the matcher is only a list of alternatives. Thousands of names would be too large a pattern for RE2.
        let literals: [String]?
        let pattern: (@Sendable (String) -> Bool)?

        /// Whether the matcher accepts `value`. An invalid pattern accepts nothing, so that an alert is never wrongly reported as silenced.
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
