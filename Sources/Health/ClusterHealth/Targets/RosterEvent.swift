/// Something that happened to one or more targets at once.
///
/// A rack that dies is one event, so that a thousand deaths do not push everything before them out of the history.
public struct RosterEvent: Equatable, Sendable {
    public var kind: Kind
    public var count: UInt32
    /// The first targets by their number, at most `maximumNames`.
    public var names: [String]
    /// The labels that all of them have, ascending by name. Labels that every watched target has are left out.
    public var labels: [Target.Label]
    /// The reason of the first one; nil when they are not down.
    public var problem: TargetProblem?
    /// Of a list: how many names of the former one it lacks. No digest includes it, because earlier versions drop it.
    public var removed: UInt32 = 0
    /// Why several went down, in the order of first appearance. It leaves out those beyond `maximumCauses`, and those that a version
    /// before 0.4.0 has recorded.
    public var causes: [Cause] = []
    public var clusterTime: ClusterTime
    public var wallTime: WallTime

    public struct Cause: Equatable, Sendable {
        public let reason: String
        public var count: UInt32

        public init(reason: String, count: UInt32) { (self.reason, self.count) = (reason, count) }
    }

    public enum Kind: UInt8, Equatable, Sendable, CaseIterable {
        case up = 1
        case down = 2
        /// Too few places can judge, so that the state of all targets is unknown.
        case blind = 3
        /// Enough places can judge again.
        case sighted = 4
        /// Another list is in force.
        case list = 5
    }

    /// How many names are kept of one event.
    public static let maximumNames = 32

    public static let maximumCauses: Int = 8

    /// Targets that come back within this time after the one before are one event.
    static let joiningMilliseconds: UInt64 = 10_000

    /// This event and a later one of its kind as one. An outage keeps its start, and a recovery gets the later time.
    func joined(with later: RosterEvent) -> RosterEvent {
        var both = kind == .down ? self : later
        both.count = count &+ later.count
        both.names = Array((names + later.names).prefix(RosterEvent.maximumNames))
        both.labels = labels.filter { later.labels.contains($0) }
        both.causes = []
        for cause in countedCauses + later.countedCauses { both.add(cause) }
        return both
    }

    mutating func add(_ cause: Cause) {
        if let known = causes.firstIndex(where: { $0.reason == cause.reason }) {
            causes[known].count &+= cause.count
        } else if causes.count < RosterEvent.maximumCauses {
            causes.append(cause)
        }
    }

    /// The cause of a single target is its `problem`.
    private var countedCauses: [Cause] { count == 1 ? problem.map { [Cause(reason: $0.label, count: 1)] } ?? [] : causes }

    public init(
        kind: Kind, count: UInt32, names: [String] = [], labels: [Target.Label] = [], problem: TargetProblem? = nil,
        clusterTime: ClusterTime,
        wallTime: WallTime
    ) {
        self.kind = kind
        self.count = count
        self.names = names
        self.labels = labels
        self.problem = problem
        self.clusterTime = clusterTime
        self.wallTime = wallTime
    }
}
