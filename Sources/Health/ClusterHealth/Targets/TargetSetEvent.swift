/// Something that happened to one or more targets at once.
///
/// For example, the failure of a whole rack is one event. A thousand separate events would push all earlier ones out of `TargetSet.events`.
public struct TargetSetEvent: Equatable, Sendable {
    public var kind: Kind
    public var count: UInt32
    /// The names of the first targets that joined the event, at most `maximumNames`. The targets of one round are in the order of their
    /// IDs.
    public var names: [String]
    /// The labels that all targets of the event share, sorted by name. Labels that every target in the target set has are left out.
    public var labels: [Target.Label]
    /// Why the first target is down. Nil unless the event is about targets that went down.
    public var problem: TargetProblem?
    /// For a `list` event, how many names of the former list are missing from the new one. The digests that replicas compare leave this
    /// count out, because old stores lack it.
    public var removed: UInt32 = 0
    /// The reasons why the targets went down, in order of first appearance, if there are several targets. At most `maximumCauses` are kept.
    /// Old stores have none.
    public var causes: [Cause] = []
    public var clusterTime: ClusterTime
    public var wallTime: WallTime

    public struct Cause: Equatable, Sendable {
        public let reason: String
        public var count: UInt32

        public init(reason: String, count: UInt32) {
            self.reason = reason
            self.count = count
        }
    }

    public enum Kind: UInt8, Equatable, Sendable, CaseIterable {
        case up = 1
        case down = 2
        /// Too few probers can vote, so the state of all targets is unknown.
        case blind = 3
        /// Enough probers can vote again.
        case sighted = 4
        /// Another target list has become active.
        case list = 5
    }

    /// How many names are kept of one event.
    public static let maximumNames = 32

    public static let maximumCauses: Int = 8

    /// If targets recover within this time after an "up" event, and no other event has followed, the targets are added to that event.
    static let joiningMilliseconds: UInt64 = 10_000

    /// Merges this event with a later one of the same kind. A merged "down" event has the earlier time, and an "up" event the later time.
    func joined(with later: TargetSetEvent) -> TargetSetEvent {
        var both = kind == .down ? self : later
        both.count = count &+ later.count
        both.names = Array((names + later.names).prefix(TargetSetEvent.maximumNames))
        both.labels = labels.filter { later.labels.contains($0) }
        both.causes = []
        for cause in countedCauses + later.countedCauses { both.add(cause) }
        return both
    }

    mutating func add(_ cause: Cause) {
        if let known = causes.firstIndex(where: { $0.reason == cause.reason }) {
            causes[known].count &+= cause.count
        } else if causes.count < TargetSetEvent.maximumCauses {
            causes.append(cause)
        }
    }

    /// The causes with their counts. An event about a single target stores its cause only in `problem`.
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
