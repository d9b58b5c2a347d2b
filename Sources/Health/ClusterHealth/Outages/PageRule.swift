import RaftCore

/// How long a target or member must be down before its page is due. These are the leader's `--alert.for` and `--alert.stopped-for`.
public struct PageHolds: Equatable, Sendable {
    public let usualMilliseconds: UInt32
    /// The hold for a member that was shut down cleanly. It has an effect only if it is longer than the usual hold.
    public let stoppedMilliseconds: UInt32
    /// The longest default probe interval, for targets without an interval of their own. Only `PageRule+Timers.swift` uses it.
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
    /// The target is flapping, so it has a longer hold.
    case flapping
    case maintenance
    case noData = "no_data"
    /// The target responds to most probers again, and they are only confirming its recovery.
    case recovering
    /// The target's parent is down, has just come back, or is being probed.
    case dependency
    /// The member was shut down cleanly, so it has a longer hold.
    case stopped
    /// The same target is also listed under its former name, and the alert for that name is firing.
    case duplicate
}

/// Decides whether the page of an outage is due, and if not, why.
///
/// A needless page is better than a lost one. So a wait may be unlimited only if another alert reaches whoever is responsible for the
/// target. That alert is either the page of a twin (the same target under another name), or the warning that `Outage.Details.hasWaitedLong`
/// raises. A parent's page is not enough, because it may be silenced.
struct PageRule {
    let holds: PageHolds
    /// Whether pages wait for new probes (see `Inquiry`). If false, the timers in `PageRule+Timers.swift` apply instead.
    let restsOnProbes: Bool
    let time: ClusterTime

    /// What the view says of a target or member now.
    struct Situation {
        var isInMaintenance: Bool
        var hasData: Bool
        var isFlapping: Bool = false
        /// The target's own probe interval, or 0 for the default.
        var intervalMilliseconds: UInt32 = 0
        /// The target's own hold, which replaces `--alert.for`.
        var ownHoldMilliseconds: UInt32?
        /// How much of `--alert.stopped-for` is left for this outage of a member that was shut down cleanly.
        var excusedMilliseconds: UInt64 = 0
        var doesTwinAlert: Bool = false
        var parent: Parent = .none
        /// Whether the target itself was in maintenance within the last `PageRule.warningMilliseconds`.
        var wasLatelyInMaintenance: Bool = false
    }

    enum Parent {
        /// The target has no parent that could hold back its page.
        case none
        /// The parent is up or unknown in the view.
        case notDown
        /// The parent is down, and its alert does not fire yet.
        case down
        /// The parent is down, and its page waits for probes or for a parent of its own.
        case waits
        /// The parent is down, and the target needs no page of its own. The parent has a firing alert, is in maintenance, or is itself
        /// covered (`Outage.Details.isCovered`).
        case covers

        var isDown: Bool { self != .none && self != .notDown }
    }

    static let flappingMilliseconds: UInt64 = 300_000
    /// How much longer than its hold a page may wait while the probers confirm a recovery.
    static let recoveringMilliseconds: UInt64 = 120_000
    /// How much longer than its hold a page may wait for the parent's alert, or for new probes.
    static let parentMilliseconds: UInt64 = 60_000
    /// The minimum hold after a maintenance or a parent's outage, because the probers need a moment to see that a repaired target is up.
    static let afterMaintenanceMilliseconds: UInt64 = 10_000
    /// The minimum hold after a maintenance, for as long as no new probe has failed (`Outage.Details.isUnconfirmed`).
    static let unconfirmedMilliseconds: UInt64 = 60_000
    /// The timeout for new probes after a parent or twin has stopped holding back a page. If the hold is longer, the hold is the timeout.
    static let releasedMilliseconds: UInt64 = 120_000
    /// If a page still waits for a parent this long after the target's "down" verdict, a warning is raised
    /// (`Outage.Details.hasWaitedLong`). If the target's hold is longer, the warning is raised after that time instead.
    static let warningMilliseconds: UInt64 = 300_000

    /// Sets the outage's `wait`, which is nil when its page is due.
    ///
    /// - Parameter deadlines: every comparison with the present time must go through it, or `PageSchedule` would miss that deadline.
    func decide(_ outage: inout Outage.Details, _ given: Situation, _ deadlines: inout Deadlines) {
        var situation: Situation = given
        if !restsOnProbes { outage.forgetEvidence() }
        if outage.isIndependent { situation.parent = .none }
        let endsMaintenance: Bool = outage.wait == .maintenance && !situation.isInMaintenance
        if endsMaintenance { outage.heldSince = time }
        let mayStartWaiting: Bool = endsMaintenance || outage.wait == nil
        if mayStartWaiting, situation.parent != .none { outage.inquiry = Inquiry(subject: .ancestors, askedAt: time) }
        let mayWait: Bool = outage.page == nil && !outage.isAssumed && !situation.isInMaintenance
        if situation.isInMaintenance { outage.isReleased = false }
        if situation.hasData { followOthers(&outage, situation, mayWait: mayWait) }
        if !restsOnProbes { outage.forgetEvidence() }
        outage.wait = wait(of: outage, situation, &deadlines)
        guard mayWait, outage.wait != nil else { return outage.stopWaiting() }
        let isLate: Bool = !deadlines.isWithin(max(Self.warningMilliseconds, configuredHold(situation)), of: outage.verdictAt)
        let waitsBehindParent: Bool = outage.isBehind && outage.wait == .dependency
        if isLate, waitsBehindParent, !situation.wasLatelyInMaintenance { outage.hasWaitedLong = true }
    }

    func hold(of outage: Outage.Details, _ situation: Situation) -> UInt64 {
        let released: UInt64 =
            restsOnProbes ? Self.afterMaintenanceMilliseconds : releaseHold(intervalMilliseconds: situation.intervalMilliseconds)
        return max(
            configuredHold(situation), situation.isFlapping ? Self.flappingMilliseconds : 0,
            outage.followsMaintenance ? Self.afterMaintenanceMilliseconds : 0, outage.isReleased ? released : 0,
            outage.isUnconfirmed ? Self.unconfirmedMilliseconds : 0)
    }

    /// Whether the outage's page could become due without a new probe of the target, because the waits for the parent and for probes of the
    /// ancestors have timed out. This ignores whether the alert of a parent or twin holds the page back.
    ///
    /// A wait for probes of the ancestors is assumed to last until its timeout. If it ends earlier, a new probe of the target is requested
    /// anyway.
    func mayPageWithoutNewProbe(_ outage: Outage.Details, _ situation: Situation, _ deadlines: inout Deadlines) -> Bool {
        let hold: UInt64 = hold(of: outage, situation)
        let forParent: UInt64 = outage.isBehind ? hold + Self.parentMilliseconds : hold
        let forAncestors: UInt64 = outage.inquiry?.subject == .ancestors ? inquiryTimeout(of: outage, hold: hold) : hold
        return !deadlines.isWithin(max(forParent, forAncestors), of: outage.heldSince)
    }

    private func configuredHold(_ situation: Situation) -> UInt64 { UInt64(situation.ownHoldMilliseconds ?? holds.usualMilliseconds) }

    private func inquiryTimeout(of outage: Outage.Details, hold: UInt64) -> UInt64 {
        outage.isReleased ? max(hold, Self.releasedMilliseconds) : hold + Self.parentMilliseconds
    }

    /// Records whether a parent or twin holds back the outage's page. When it stops doing so, the hold restarts, and the page waits for a
    /// new probe of the target.
    private func followOthers(_ outage: inout Outage.Details, _ situation: Situation, mayWait: Bool) {
        let hasCover: Bool = situation.parent == .covers || situation.doesTwinAlert
        let hasLostCover: Bool = outage.isCovered && !hasCover
        let isParentNoLongerDown: Bool = outage.isBehind && !situation.parent.isDown
        if hasLostCover || isParentNoLongerDown {
            outage.heldSince = time
            outage.isReleased = true
            outage.inquiry = Inquiry(subject: .target, askedAt: time)
        }
        outage.isCovered = mayWait && hasCover
        outage.isBehind = mayWait && situation.parent.isDown
        let isExplained: Bool = outage.isCovered || outage.isBehind
        // While a parent or twin holds back the page, drop the request to probe the target, because that probe would only fail again. The
        // code above requests a new probe when the page is no longer held back.
        if isExplained, outage.inquiry?.subject == .target { outage.inquiry = nil }
    }

    private func wait(of outage: Outage.Details, _ situation: Situation, _ deadlines: inout Deadlines) -> PageWait? {
        guard !situation.isInMaintenance else { return .maintenance }
        guard outage.page == nil else { return nil }
        guard situation.hasData else { return .noData }
        let hold: UInt64 = hold(of: outage, situation)
        func isWithin(_ milliseconds: UInt64) -> Bool { deadlines.isWithin(milliseconds, of: outage.heldSince) }
        // Report the following reasons even while the hold is still running, because they can delay the page beyond it. Skip these reasons
        // if the details were reconstructed (`isAssumed`), because an old store does not say whether the outage has paged.
        if !outage.isAssumed {
            let awaitsProbes: Bool = outage.inquiry != nil && isWithin(inquiryTimeout(of: outage, hold: hold))
            let awaitsParent: Bool = situation.parent == .down && isWithin(hold + Self.parentMilliseconds)
            let isInRestartedHold: Bool = outage.isReleased && isWithin(hold)
            let followsParent: Bool = outage.twin == nil && (awaitsProbes || isInRestartedHold)
            let isHeldByParent: Bool = situation.parent == .covers || situation.parent == .waits
            if isHeldByParent || awaitsParent || followsParent { return .dependency }
            if situation.doesTwinAlert { return .duplicate }
            let awaitsRecovery: Bool = outage.respondsAgain && isWithin(hold + Self.recoveringMilliseconds)
            if awaitsRecovery { return .recovering }
            if isWithin(situation.excusedMilliseconds) { return .stopped }
            if awaitsProbes { return .hold }
        }
        guard isWithin(hold) else { return nil }
        return situation.isFlapping ? .flapping : .hold
    }
}

extension Outage.Details {
    /// Clears the state of a wait for a parent, because the page is due or no parent can hold it back for now.
    fileprivate mutating func stopWaiting() {
        inquiry = nil
        isBehind = false
        hasWaitedLong = false
    }
}
