/// The state of one target. It holds little but numbers, because thousands of rows are copied at once.
public struct TargetRow: Equatable, Sendable {
    public let id: TargetID
    /// Nil until the places have agreed for the first time.
    public internal(set) var isUp: Bool?
    /// Set exactly while `isUp` is false.
    public internal(set) var problem: TargetProblem?
    /// When `isUp` last changed, or when the target was added.
    public internal(set) var since: ClusterTime
    public internal(set) var sinceWall: WallTime
    /// The start of the `Incident` that the target went down in. Set exactly while `isUp` is false.
    public internal(set) var incident: WallTime?
    /// Too few of its probers vote or get a result, so `isUp` is only the last known state.
    public internal(set) var hasNoData = false
    public internal(set) var listing = TargetListing()
    public internal(set) var timesUp: UInt32
    public internal(set) var timesDown: UInt32
    /// Changes between up and down that count for flapping, each as 1,000. They fade with time.
    var changeWeight: UInt32
    var changedAt: ClusterTime

    /// More changes than this within a window make a target flapping.
    static let flapLimit: UInt32 = 5
    /// In this time, as many changes fade.
    static let flapWindowMilliseconds: UInt64 = 600_000

    /// A target of which nothing is known yet.
    ///
    /// - Parameter former: the row of a target with the same name and another address. Counters never fall.
    init(id: TargetID, at time: ClusterTime, wallTime: WallTime, former: TargetRow? = nil) {
        self.id = id
        since = time
        sinceWall = wallTime
        timesUp = former?.timesUp ?? 0
        timesDown = former?.timesDown ?? 0
        changeWeight = former?.changeWeight ?? 0
        changedAt = former?.changedAt ?? time
    }

    /// A row as it was stored.
    public init(
        id: TargetID, isUp: Bool?, problem: TargetProblem?, since: ClusterTime, sinceWall: WallTime, timesUp: UInt32, timesDown: UInt32,
        changeWeight: UInt32, changedAt: ClusterTime, incident: WallTime? = nil, hasNoData: Bool = false,
        listing: TargetListing = TargetListing()
    ) {
        self.id = id
        self.isUp = isUp
        self.problem = problem
        self.since = since
        self.sinceWall = sinceWall
        self.incident = isUp == false ? incident ?? sinceWall : nil
        self.hasNoData = hasNoData
        self.listing = listing
        self.timesUp = timesUp
        self.timesDown = timesDown
        self.changeWeight = changeWeight
        self.changedAt = changedAt
    }

    /// Whether the target belongs to sources, and not to the files or `watch apply`.
    public var isImported: Bool { listing.sources != 0 }

    /// Whether no source lists it any more. It is probed until its removal, but does not go down.
    public var isMissing: Bool { listing.missingSince != nil }

    /// The parts that only an encoder needs.
    public var storedChanges: (weight: UInt32, at: ClusterTime) { (changeWeight, changedAt) }

    /// Whether the target goes up and down again and again.
    public func isFlapping(at time: ClusterTime) -> Bool { weight(at: time) > TargetRow.flapLimit * 1_000 }

    private func weight(at time: ClusterTime) -> UInt32 {
        // Divided first: a stored time may be anything, and a product of it could overflow.
        let faded = time.millisecondsSince(changedAt) / (TargetRow.flapWindowMilliseconds / (UInt64(TargetRow.flapLimit) * 1_000))
        return changeWeight - UInt32(min(UInt64(changeWeight), faded))
    }

    /// The first verdict after an edit has only confirmed an outage.
    mutating func resume(_ outage: Outage.Details) {
        (since, sinceWall, incident) = (outage.verdictAt, outage.verdictWall, outage.incident)
    }

    /// The places have agreed on another state.
    ///
    /// - Parameter isInMaintenance: such a change does not count for flapping.
    mutating func take(
        isUp newState: Bool, problem newProblem: TargetProblem?, isInMaintenance: Bool, at time: ClusterTime, wallTime: WallTime
    ) {
        if isUp != nil, isUp != newState, !isInMaintenance {
            changeWeight = min(weight(at: time), 1_000_000) + 1_000
            changedAt = time
        }
        isUp = newState
        problem = newState ? nil : newProblem ?? .silent
        since = time
        sinceWall = wallTime
        hasNoData = false
        if newState { timesUp &+= 1 } else { timesDown &+= 1 }
    }
}
