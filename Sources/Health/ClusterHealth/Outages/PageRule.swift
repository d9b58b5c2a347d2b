import RaftCore

/// How long something is down before its page is due: the leader's `--alert.for` and `--alert.stopped-for`.
public struct PageHolds: Equatable, Sendable {
    public let usualMilliseconds: UInt32
    /// Of a member that was shut down cleanly. It has no effect unless it is the longer one.
    public let stoppedMilliseconds: UInt32
    /// The longest interval of the targets that have none of their own. Only the rule of version 0.6.0 reads it.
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
    /// The target's parent is down, has just come back, or is being probed.
    case dependency
    /// The longer hold of a member that was shut down cleanly.
    case stopped
    /// The target is also listed under its former name, whose alert fires.
    case duplicate
}

/// Decides whether the page of an outage is due, and if not, why.
///
/// A needless page is better than a lost one. So each wait of something that is down has a bound, or an alert that tells its owner:
/// a twin's page, or the warning of `hasWaitedLong`. A parent's page is no such alert, because it may be silenced.
struct PageRule {
    let holds: PageHolds
    /// As in `OutageRound`.
    let restsOnProbes: Bool
    let time: ClusterTime

    /// What the view says of a target or member now.
    struct Situation {
        var isInMaintenance: Bool
        var hasData: Bool
        var isFlapping: Bool = false
        /// 0 for the default.
        var intervalMilliseconds: UInt32 = 0
        /// How much of the hold of a clean shutdown applies to this outage.
        var excusedMilliseconds: UInt64 = 0
        var doesTwinAlert: Bool = false
        var parent: Parent = .none
        /// Its own maintenance has ended within `PageRule.warningMilliseconds`.
        var wasLatelyInMaintenance: Bool = false
    }

    enum Parent {
        /// There is none that could withhold a page.
        case none
        /// It is up or unknown, as far as the view knows.
        case notDown
        /// It is down, and does not alert yet.
        case down
        /// It is down, and waits for probes or for a parent of its own.
        case waits
        /// It is down, and its alert fires, it is in maintenance, or it waits behind such a parent.
        case covers

        var isDown: Bool { self != .none && self != .notDown }
    }

    static let flappingMilliseconds: UInt64 = 300_000
    /// These two are the most that a reason adds to the hold.
    static let recoveringMilliseconds: UInt64 = 120_000
    static let parentMilliseconds: UInt64 = 60_000
    /// The least hold after a maintenance or a parent's outage, because the probers need a moment to find a repaired target up.
    static let afterMaintenanceMilliseconds: UInt64 = 10_000
    /// The least hold while no probe has failed since the end of a maintenance, and since the end of a parent's outage.
    static let unconfirmedMilliseconds: UInt64 = 60_000
    static let releasedMilliseconds: UInt64 = 120_000
    /// How long after its verdict a target may wait for a parent before its owner is warned.
    static let warningMilliseconds: UInt64 = 300_000

    /// Sets the outage's `wait`, which is nil when its page is due.
    func decide(_ outage: inout Outage.Details, _ given: Situation) {
        var situation: Situation = given
        if !restsOnProbes { outage.forgetEvidence() }
        if outage.isIndependent { situation.parent = .none }
        let endsMaintenance: Bool = outage.wait == .maintenance && !situation.isInMaintenance
        if endsMaintenance { outage.heldSince = time }
        if endsMaintenance || outage.wait == nil, situation.parent != .none { outage.inquiry = Inquiry(subject: .ancestors, askedAt: time) }
        let mayWait: Bool = outage.page == nil && !outage.isAssumed && !situation.isInMaintenance
        if situation.isInMaintenance { outage.isReleased = false }
        if situation.hasData { followOthers(&outage, situation, mayWait: mayWait) }
        if !restsOnProbes { outage.forgetEvidence() }
        outage.wait = wait(of: outage, situation)
        guard mayWait, outage.wait != nil else { return outage.stopWaiting() }
        let isLate: Bool = time.millisecondsSince(outage.verdictAt) >= max(Self.warningMilliseconds, UInt64(holds.usualMilliseconds))
        if isLate, outage.isBehind, outage.wait == .dependency, !situation.wasLatelyInMaintenance { outage.hasWaitedLong = true }
    }

    func hold(of outage: Outage.Details, _ situation: Situation) -> UInt64 {
        let released: UInt64 =
            restsOnProbes ? Self.afterMaintenanceMilliseconds : releaseHold(intervalMilliseconds: situation.intervalMilliseconds)
        return max(
            UInt64(holds.usualMilliseconds), situation.isFlapping ? Self.flappingMilliseconds : 0,
            outage.followsMaintenance ? Self.afterMaintenanceMilliseconds : 0, outage.isReleased ? released : 0,
            outage.isUnconfirmed ? Self.unconfirmedMilliseconds : 0)
    }

    /// Whether the waits of an outage that nothing covers have run out. A wait for ancestors that ends sooner asks for a probe by itself.
    func mayPageWithoutNewProbe(_ outage: Outage.Details, _ situation: Situation) -> Bool {
        let hold: UInt64 = hold(of: outage, situation)
        let forParent: UInt64 = outage.isBehind ? hold + Self.parentMilliseconds : hold
        let forAncestors: UInt64 = outage.inquiry?.subject == .ancestors ? inquiryTimeout(of: outage, hold: hold) : hold
        return time.millisecondsSince(outage.heldSince) >= max(forParent, forAncestors)
    }

    private func inquiryTimeout(of outage: Outage.Details, hold: UInt64) -> UInt64 {
        outage.isReleased ? max(hold, Self.releasedMilliseconds) : hold + Self.parentMilliseconds
    }

    /// When another target no longer explains the outage, the hold begins again, and the page needs a newer probe.
    private func followOthers(_ outage: inout Outage.Details, _ situation: Situation, mayWait: Bool) {
        let hasCover: Bool = situation.parent == .covers || situation.doesTwinAlert
        if outage.isCovered && !hasCover || outage.isBehind && !situation.parent.isDown {
            outage.heldSince = time
            outage.isReleased = true
            outage.inquiry = Inquiry(subject: .target, askedAt: time)
        }
        outage.isCovered = mayWait && hasCover
        outage.isBehind = mayWait && situation.parent.isDown
        // Its probes would only fail again. It is asked when that is over.
        if outage.isCovered || outage.isBehind, outage.inquiry?.subject == .target { outage.inquiry = nil }
    }

    private func wait(of outage: Outage.Details, _ situation: Situation) -> PageWait? {
        guard !situation.isInMaintenance else { return .maintenance }
        guard outage.page == nil else { return nil }
        guard situation.hasData else { return .noData }
        let (elapsed, hold): (UInt64, UInt64) = (time.millisecondsSince(outage.heldSince), hold(of: outage, situation))
        // These go before the hold, because Prometheus's rules have a hold of their own, and must learn of them before that ends.
        // An assumed outage may have paged under a version that did not know them.
        if !outage.isAssumed {
            let awaitsProbes: Bool = outage.inquiry != nil && elapsed < inquiryTimeout(of: outage, hold: hold)
            let awaitsParent: Bool = situation.parent == .down && elapsed < hold + Self.parentMilliseconds
            let followsParent: Bool = outage.twin == nil && (awaitsProbes || outage.isReleased && elapsed < hold)
            if situation.parent == .covers || situation.parent == .waits || awaitsParent || followsParent { return .dependency }
            if situation.doesTwinAlert { return .duplicate }
            if outage.respondsAgain, elapsed < hold + Self.recoveringMilliseconds { return .recovering }
            if elapsed < situation.excusedMilliseconds { return .stopped }
            if awaitsProbes { return .hold }
        }
        return elapsed >= hold ? nil : situation.isFlapping ? .flapping : .hold
    }
}

extension Outage.Details {
    /// Its page is due, or nothing can withhold it for now.
    fileprivate mutating func stopWaiting() {
        inquiry = nil
        isBehind = false
        hasWaitedLong = false
    }
}
