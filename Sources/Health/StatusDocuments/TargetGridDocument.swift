/// What `GET /api/v1/grid` returns: only the name and state of each target, so that thousands load quickly.
public struct TargetGridDocument: Encodable, Equatable, Sendable {
    /// `ageSeconds`, `isStale` and `isBlind` mean the same as in `TargetsDocument`.
    public var ageSeconds: Double?
    public var isStale = false
    public var isBlind = false
    /// A counter that increases with every change of a target or its state.
    public var revision: UInt64 = 0
    /// How many targets match.
    public var total = 0
    /// The label names of all targets, ascending.
    public var labels: [String] = []
    /// The targets, grouped and sorted by the value of a label. Targets without the label come last, with an empty value.
    public var groups: [Group] = []

    /// The most targets for which `lastDays` is returned. The status page shows no more names than this.
    public static let mostLastDays: Int = 500

    public struct Group: Encodable, Equatable, Sendable {
        public var value: String
        public var names: [String]
        /// A letter for each name: `u` up, `d` down, `f` flapping, `m` maintenance, `n` unknown.
        public var states: String
        /// The title for each of `names`. Absent if the titles equal the names.
        public var titles: [String]?
        /// The indices in `names` of the targets that have a warning. Absent if there are none.
        public var warned: [Int]?
        /// The last 24 hours for each of `names`. Present only on request, and only if at most `mostLastDays` targets match.
        public var lastDays: [LastDayDocument]?

        enum CodingKeys: String, CodingKey {
            case value, names, states, titles, warned
            case lastDays = "last_days"
        }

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
