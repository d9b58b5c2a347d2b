/// What `GET /api/v1/grid` returns: only the name and state of each target, so that thousands load quickly.
public struct TargetGridDocument: Encodable, Equatable, Sendable {
    /// These three are as in `TargetsDocument`.
    public var ageSeconds: Double?
    public var isStale = false
    public var isBlind = false
    /// As in `TargetsSummaryDocument`.
    public var revision: UInt64 = 0
    /// How many targets match.
    public var total = 0
    /// The label names of all targets, ascending.
    public var labels: [String] = []
    /// Ascending by value. Targets without the label come last, with an empty value.
    public var groups: [Group] = []

    public struct Group: Encodable, Equatable, Sendable {
        public var value: String
        public var names: [String]
        /// A letter for each name: `u` up, `d` down, `f` flapping, `m` maintenance, `n` unknown.
        public var states: String
        /// One for each name; absent when they say the same.
        public var titles: [String]?
        /// The positions of the names with a warning; absent when there are none.
        public var warned: [Int]?

        public init(value: String, names: [String], states: String) {
            self.value = value
            self.names = names
            self.states = states
        }
    }

    enum CodingKeys: String, CodingKey {
        case revision, total, labels, groups
        case ageSeconds = "age_seconds"
        case isStale = "stale"
        case isBlind = "blind"
    }

    public init() {}
}
