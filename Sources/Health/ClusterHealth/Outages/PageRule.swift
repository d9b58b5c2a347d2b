import RaftCore

/// How long something is down before its page is due: the leader's `--alert.for` and `--alert.stopped-for`.
public struct PageHolds: Equatable, Sendable {
    public let usualMilliseconds: UInt32
    /// Of a member that was shut down cleanly. It has no effect unless it is the longer one.
    public let stoppedMilliseconds: UInt32
    /// The longest interval of the targets that have none of their own.
    public let intervalMilliseconds: UInt32

    public init(usual: Duration = .seconds(30), stopped: Duration = .zero, interval: Duration = .seconds(5)) {
        intervalMilliseconds = UInt32(clamping: interval.wholeNanoseconds / 1_000_000)
        usualMilliseconds = UInt32(clamping: usual.wholeNanoseconds / 1_000_000)
        stoppedMilliseconds = UInt32(clamping: stopped.wholeNanoseconds / 1_000_000)
    }
}

/// Why the page of an outage is not due. The raw values are in the API and in metrics, and the order of the cases is stored.
public enum PageWait: String, CaseIterable, Sendable {
    case hold
    /// The longer hold of a flapping target.
    case flapping
    case maintenance
    case noData = "no_data"
    /// Most probers only confirm the target's recovery.
    case recovering
    /// The target's parent is down, or has just come back.
    case dependency
    /// The longer hold of a member that was shut down cleanly.
    case stopped
    /// The target is also listed under its former name, whose alert fires.
    case duplicate
}

/// Decides whether the page of an outage is due, and if not, why.
///
/// A needless page is better than a lost one. So each wait of something that is down has a bound, or a firing alert behind it.
struct PageRule {
    let holds: PageHolds
    let time: ClusterTime

    /// What the view says of a target or member now.
    struct Situation {
        var isInMaintenance: Bool
        var hasData: Bool
        var isFlapping: Bool = false
        /// 0 for the default.
        var intervalMilliseconds: UInt32 = 0
        var isStopped: Bool = false
        var doesTwinAlert: Bool = false
        var parent: Parent = .none
    }

    enum Parent {
        /// There is none that could explain the outage.
        case none
        /// It is down, and does not alert yet.
        case down
        /// Its alert fires, or it waits behind one that does.
        case alerts
    }

    static let flappingMilliseconds: UInt64 = 300_000
    /// These two are the most that a reason adds to the hold.
    static let recoveringMilliseconds: UInt64 = 120_000
    static let parentMilliseconds: UInt64 = 60_000
    /// The least hold after a maintenance, because the probers need a moment to find a repaired target up.
    static let afterMaintenanceMilliseconds: UInt64 = 10_000
    /// After another target's alert, the hold outlasts the target's interval by a confirming probe. Longer intervals count as this one.
    static let confirmationMilliseconds: UInt64 = 5_000
    static let longestIntervalMilliseconds: UInt64 = 300_000
    /// The least hold while no probe has failed since the end of a maintenance.
    static let unconfirmedMilliseconds: UInt64 = 60_000

    /// Sets the outage's `wait`, which is nil when its page is due.
    func decide(_ outage: inout Outage.Details, _ situation: Situation) {
        if outage.wait == .maintenance, !situation.isInMaintenance { outage.heldSince = time }
        let hasCover: Bool = situation.parent == .alerts || situation.doesTwinAlert
        let losesCover: Bool = outage.isCovered && !hasCover && situation.hasData
        if losesCover { outage.heldSince = time }
        let mayWait: Bool = outage.page == nil && !outage.isAssumed && !situation.isInMaintenance
        if situation.hasData { outage.isCovered = mayWait && hasCover }
        outage.isReleased = losesCover || outage.isReleased && !situation.isInMaintenance
        outage.wait = wait(of: outage, situation)
    }

    func hold(of outage: Outage.Details, _ situation: Situation) -> UInt64 {
        let interval: UInt64 = UInt64(situation.intervalMilliseconds > 0 ? situation.intervalMilliseconds : holds.intervalMilliseconds)
        return max(
            UInt64(holds.usualMilliseconds), situation.isFlapping ? Self.flappingMilliseconds : 0,
            outage.followsMaintenance ? Self.afterMaintenanceMilliseconds : 0,
            outage.isReleased ? min(interval, Self.longestIntervalMilliseconds) + Self.confirmationMilliseconds : 0,
            outage.isUnconfirmed ? Self.unconfirmedMilliseconds : 0)
    }

    private func wait(of outage: Outage.Details, _ situation: Situation) -> PageWait? {
        guard !situation.isInMaintenance else { return .maintenance }
        guard outage.page == nil else { return nil }
        guard situation.hasData else { return .noData }
        let (elapsed, hold): (UInt64, UInt64) = (time.millisecondsSince(outage.heldSince), hold(of: outage, situation))
        // These go before the hold, because Prometheus's rules have a hold of their own, and must learn of them before that ends.
        // An assumed outage may have paged under a version that did not know them.
        if !outage.isAssumed {
            let awaitsParent: Bool = situation.parent == .down && elapsed < hold + Self.parentMilliseconds
            let followsParent: Bool = outage.isReleased && outage.twin == nil && elapsed < hold
            if situation.parent == .alerts || awaitsParent || followsParent { return .dependency }
            if situation.doesTwinAlert { return .duplicate }
            if outage.respondsAgain, elapsed < hold + Self.recoveringMilliseconds { return .recovering }
            if situation.isStopped, elapsed < holds.stoppedMilliseconds { return .stopped }
        }
        return elapsed >= hold ? nil : situation.isFlapping ? .flapping : .hold
    }
}
