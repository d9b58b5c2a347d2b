/// The state of one target. It consists almost entirely of numbers, because thousands of rows are copied at once.
public struct TargetRow: Equatable, Sendable {
    public let id: TargetID
    /// The last verdict. Nil until the probers have agreed for the first time.
    public internal(set) var isUp: Bool?
    /// Why the target is down. It is set exactly while `isUp` is false.
    public internal(set) var problem: TargetProblem?
    /// When `isUp` last changed, or when the target was added.
    public internal(set) var since: ClusterTime
    public internal(set) var sinceWall: WallTime
    /// The start of the `Incident` that the target went down in. Set exactly while `isUp` is false.
    public internal(set) var incident: WallTime?
    /// Whether too few of the target's probers vote or get a result, so that `isUp` is only the last known state.
    public internal(set) var hasNoData = false
    public internal(set) var listing = TargetListing()
    public internal(set) var descent: Descent = Descent()
    public internal(set) var timesUp: UInt32
    public internal(set) var timesDown: UInt32
    /// The flapping score as of `changedAt`. Each change between up and down adds 1,000, and the score decays with time.
    var changeWeight: UInt32
    var changedAt: ClusterTime

    /// A target is flapping while its score (`changeWeight`) is above this limit times 1,000, the score of one up/down change.
    static let flapLimit: UInt32 = 5
    /// The time in which a score of `flapLimit` × 1,000 decays to zero.
    static let flapWindowMilliseconds: UInt64 = 600_000

    /// Creates the row of a target whose state is not known yet.
    ///
    /// - Parameter former: the row of a replaced target with the same name. The new row continues its counters, so that they never
    ///   decrease.
    init(id: TargetID, at time: ClusterTime, wallTime: WallTime, former: TargetRow? = nil) {
        self.id = id
        since = time
        sinceWall = wallTime
        timesUp = former?.timesUp ?? 0
        timesDown = former?.timesDown ?? 0
        changeWeight = former?.changeWeight ?? 0
        changedAt = former?.changedAt ?? time
    }

    /// Restores a stored row.
    public init(
        id: TargetID, isUp: Bool?, problem: TargetProblem?, since: ClusterTime, sinceWall: WallTime, timesUp: UInt32, timesDown: UInt32,
        changeWeight: UInt32, changedAt: ClusterTime, incident: WallTime? = nil, hasNoData: Bool = false,
        listing: TargetListing = TargetListing(), descent: Descent = Descent()
    ) {
        self.id = id
        self.isUp = isUp
        self.problem = problem
        self.since = since
        self.sinceWall = sinceWall
        self.incident = isUp == false ? incident ?? sinceWall : nil
        self.hasNoData = hasNoData
        self.listing = listing
        self.descent = descent
        self.timesUp = timesUp
        self.timesDown = timesDown
        self.changeWeight = changeWeight
        self.changedAt = changedAt
    }

    /// Whether the target was imported from Prometheus, rather than listed in a file or by `watch apply`.
    public var isImported: Bool { listing.sources != 0 }

    /// Whether the target was imported, and no source lists it any more. Such a target is probed until its removal, but cannot go down.
    public var isMissing: Bool { listing.missingSince != nil }

    /// The flapping score and its time, exposed only for the encoder.
    public var storedChanges: (weight: UInt32, at: ClusterTime) { (changeWeight, changedAt) }

    public func isFlapping(at time: ClusterTime) -> Bool { time.millisecondsSince(changedAt) < flappingMilliseconds }

    /// For how long after `changedAt` the weight stays above the limit.
    var flappingMilliseconds: UInt64 {
        UInt64(changeWeight - min(changeWeight, TargetRow.flapLimit * 1_000)) * TargetRow.fadingMilliseconds
    }

    /// The time in which the weight falls by 1.
    private static var fadingMilliseconds: UInt64 { flapWindowMilliseconds / (UInt64(flapLimit) * 1_000) }

    private func weight(at time: ClusterTime) -> UInt32 {
        // Divide instead of multiplying, because a stored time can have any value and a product could overflow.
        let faded = time.millisecondsSince(changedAt) / TargetRow.fadingMilliseconds
        return changeWeight - UInt32(min(UInt64(changeWeight), faded))
    }

    /// Backdates the row to the start of `outage`. An edit of the list has replaced the target's row during that outage, so the new row's
    /// first "down" verdict only continues the outage.
    mutating func resume(_ outage: Outage.Details) {
        since = outage.verdictAt
        sinceWall = outage.verdictWall
        incident = outage.incident
    }

    /// Applies a verdict of the probers.
    ///
    /// - Parameter isInMaintenance: whether the target is in maintenance. A change during maintenance does not count towards flapping.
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
