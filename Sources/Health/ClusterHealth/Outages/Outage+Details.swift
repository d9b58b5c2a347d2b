extension Outage {
    /// What the status and an alert need to know of an outage. Every outlet reads it, and none works it out from the rows.
    ///
    ///     if let outage = view.outage(ofTargetAt: position), outage.page == nil { show(outage.wait) }
    ///
    /// The history keeps details while all members have `FeatureLevel.outages`. They end with the outage, unless it leaves a `ClosedPage`.
    public struct Details: Equatable, Sendable {
        /// The outage's start and first cause. They are new, like all details, for a name that returns after a long absence.
        public let since: WallTime
        public let reason: String
        public let incident: WallTime
        /// The time of the first verdict "down". It is before `since` for a target that failed in maintenance.
        public let verdictAt: ClusterTime
        public let verdictWall: WallTime
        /// When the hold last began.
        var heldSince: ClusterTime
        /// What most probers have reported last. Nil while the history keeps no details.
        public internal(set) var lastReason: String?
        /// Why its page is not due. Nil once it is, and while nothing has been decided.
        public internal(set) var wait: PageWait?
        /// Set from when its page is due until recovery, maintenance or removal.
        public internal(set) var page: Page?
        /// It began before the history kept details, so these come from its row. An alert with other labels may fire already.
        public internal(set) var isAssumed: Bool = false
        /// A maintenance has ended since the first verdict.
        var followsMaintenance: Bool = false
        /// No probe has failed since that end. Until one does, the time is no downtime.
        public internal(set) var isUnconfirmed: Bool = false
        /// Another target's alert speaks for it, so its hold begins again when that alert ends.
        var isCovered: Bool = false
        /// Its parent is down, and may be the cause. Its hold begins again when that is over.
        var isBehind: Bool = false
        /// Its hold has begun again for one of these two reasons.
        var isReleased: Bool = false
        /// It has worked while its parent was down, so the parent withholds nothing.
        var isIndependent: Bool = false
        var inquiry: Inquiry?
        /// It has waited for a parent for five minutes, so its owner is warned. That lasts until recovery, maintenance or its page.
        public internal(set) var hasWaitedLong: Bool = false
        /// The position on the `UptimeTimeline` at which it ends, if the present run of successes brings the target back.
        var recoveredAt: Int64?
        /// The ID of the twin from which it has inherited the outage, while both were listed.
        var twin: UInt64?

        /// Whether most probers only confirm its recovery.
        public var respondsAgain: Bool { recoveredAt != nil }

        /// Whether its page waits for newer probes of itself or of its ancestors.
        public var awaitsProbes: Bool { inquiry != nil }

        /// A name that returns later may stand for another machine.
        static let longestAbsenceMilliseconds: Int64 = 300_000
    }

    /// What the labels of an outage's alert are made from.
    public struct Page: Equatable, Sendable {
        /// The name, the address and the settings that the target had when the page became due, with its present other labels.
        public internal(set) var subject: Target
        /// The label `since`. In a mass failure it is the incident's start, for routes that group by it.
        public let since: WallTime
        public internal(set) var dueAt: WallTime

        public init(of target: Target, since: WallTime, dueAt: WallTime) {
            subject = Target(name: target.name, address: target.address, labels: target.withoutChecks.labels)
            (self.since, self.dueAt) = (since, dueAt)
        }
    }
}

/// A page that is no longer due. A new leader makes its resolve from this, if the Alertmanagers have lost the alert.
public struct ClosedPage: Equatable, Sendable {
    /// The ID of the target or member. It follows moves and renames.
    public internal(set) var owner: UInt64
    /// As they were last, with the page.
    public let details: Outage.Details
    public let closedAt: ClusterTime

    /// How long a resolve may be owed. Cluster time stops while all nodes are down.
    public static let keptMilliseconds: UInt64 = 3_600_000
    static let maximumCount: Int = 2 * TargetList.maximumTargets
}

extension Target {
    /// The labels by which Alertmanager finds the owner of its alert.
    var routingLabels: [Label] { labels.filter { !$0.isSetting } }

    /// Whether the bundled routes page for it.
    public var isCritical: Bool { !labels.contains { $0.name == "severity" && ["warning", "info", "none"].contains($0.value) } }
}
