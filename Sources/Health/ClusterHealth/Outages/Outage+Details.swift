import Diagnostics

extension Outage {
    /// What the status and the alerts need to know about an outage. Every output reads these details instead of deriving its own.
    ///
    ///     if let outage = view.outage(ofTargetAt: position), outage.page == nil { show(outage.wait) }
    ///
    /// Old stores have no details. An outage's details are dropped when it ends, unless a `ClosedPage` keeps them.
    public struct Details: Equatable, Sendable {
        /// `since` is the outage's start, and `reason` is its first cause. If a target is removed from the list and added again after more
        /// than `longestAbsenceMilliseconds`, it gets new details with a new start.
        public let since: WallTime
        public let reason: String
        public let incident: WallTime
        /// The time of the first "down" verdict. If the target failed during maintenance, this is earlier than `since`.
        public let verdictAt: ClusterTime
        public let verdictWall: WallTime
        /// When the page's hold last started. The hold is the wait before a page, like `for` in a Prometheus rule.
        var heldSince: ClusterTime
        /// The latest cause that most probers have reported. For a target, this is nil while the history keeps no details.
        public internal(set) var lastReason: String?
        /// Why the outage's page is not due. Nil once the page is due, and before the first decision.
        public internal(set) var wait: PageWait?
        /// The values for the labels of the outage's alert. They are set from when the alert becomes due until the target recovers, enters
        /// maintenance or is removed.
        public internal(set) var page: Page?
        /// Whether the details were reconstructed from the target's or member's row, because the outage began before the history kept
        /// details. If so, an alert about this outage may already be firing with other labels.
        public internal(set) var isAssumed: Bool = false
        /// Whether a maintenance of the target or member has ended since this outage's first verdict.
        var followsMaintenance: Bool = false
        /// Whether a maintenance has ended during this outage, and no probe has failed since. Until a probe fails, the time after the
        /// maintenance does not count as downtime.
        public internal(set) var isUnconfirmed: Bool = false
        /// Whether the outage needs no alert of its own for now. That is so while a twin has a firing alert, or while the target's parent
        /// is down and has a firing alert, is in maintenance, or is itself covered. A twin is the same target under another name (see
        /// `Lineage`). The hold restarts when this turns false.
        var isCovered: Bool = false
        /// Whether the target's parent is down, and so may be the cause. The hold restarts when the parent is no longer down.
        var isBehind: Bool = false
        /// Whether the hold has restarted because `isCovered` or `isBehind` has turned false.
        var isReleased: Bool = false
        /// Whether the target has responded while its parent was down. The parent then does not hold back the target's page.
        var isIndependent: Bool = false
        var inquiry: Inquiry?
        /// Whether the page has waited five minutes because the target's parent is down. If so, a warning goes to whoever receives the
        /// target's alerts. The warning lasts until the target recovers or enters maintenance, or its page becomes due.
        public internal(set) var hasWaitedLong: Bool = false
        /// When the target counts as having recovered, as a position on the `UptimeTimeline`. If its probes keep succeeding until the
        /// verdict "up", the history records this as the end of the outage. Nil while the target fails.
        var recoveredAt: Int64?
        /// The ID of the twin (see `Lineage`) from which the target inherited this outage. It is set only if both targets were in the
        /// list at the same time.
        var twin: UInt64?

        /// Whether the target responds to most probers again, and they are only confirming its recovery.
        public var respondsAgain: Bool { recoveredAt != nil }

        /// Whether the page waits for newer probes of the target or of its ancestors.
        public var awaitsProbes: Bool { inquiry != nil }

        /// How long the details of an outage are kept after the target is removed from the list. If the target's name is added again later
        /// than that, it may stand for another machine.
        static let longestAbsenceMilliseconds: Int64 = 300_000
    }

    /// A page that is due, with the values from which the labels of its alert are made.
    public struct Page: Equatable, Sendable {
        /// The target as its alert shows it. The name, the address and the `quorum_` labels are from when the page became due, and the
        /// other labels are current. `PageMembers` keeps the names of two pages apart.
        public internal(set) var subject: Target
        /// The label `since`. In a mass failure it is the incident's start, so that a route that groups by `since` sends one notification
        /// for all targets.
        public let since: WallTime
        public internal(set) var dueAt: WallTime

        /// The label `address`. Every version that may lead must make the same label of a page, or the page would be sent again. So the
        /// present masks are applied when the page becomes due, and only the former ones here.
        public var address: String { Redaction.Rule.former.masking(subject.address) }

        /// - Parameters:
        ///   - isMasked: see `OutageRound.masksPages`.
        ///   - level: the cluster's required level, which decides which labels are checks.
        public init(of target: Target, since: WallTime, dueAt: WallTime, isMasked: Bool = false, level: UInt32 = FeatureLevel.own) {
            let address: String = isMasked ? Redaction.address(target.address) : target.address
            subject = Target(name: target.name, address: address, labels: target.without { $0.isKnown(atRequiredLevel: level) }.labels)
            self.since = since
            self.dueAt = dueAt
        }
    }
}

/// The record of an outage's alert that has ended. A new leader builds the resolved notification from this record, if the Alertmanagers
/// have lost the alert.
public struct ClosedPage: Equatable, Sendable {
    /// The ID of the target or member. It is updated when the target is moved or renamed.
    public internal(set) var owner: UInt64
    /// The outage's last details, including the page.
    public let details: Outage.Details
    public let closedAt: ClusterTime

    /// How long a closed page is kept for its resolved notification. This is cluster time, which stops while all nodes are down.
    public static let keptMilliseconds: UInt64 = 3_600_000
    static let maximumCount: Int = 2 * TargetList.maximumTargets
}

extension Target {
    /// The labels by which Alertmanager routes the target's alert to its owner.
    var routingLabels: [Label] { labels.filter { !$0.isSetting } }

    /// Whether the bundled Alertmanager routes page for this target. They do unless its label `severity` is `warning`, `info` or `none`.
    public var isCritical: Bool { !labels.contains { $0.name == "severity" && ["warning", "info", "none"].contains($0.value) } }
}
