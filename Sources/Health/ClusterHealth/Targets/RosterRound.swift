public import RaftCore

/// The part of a health round that is about targets. A round has none while nothing changes.
public struct RosterRound: Equatable, Sendable {
    /// A change of the roster itself. A round with one has no verdicts.
    public var change: RosterChange?
    /// Set when the places lose their sight or have it again.
    public var isBlind: Bool?
    /// The places that could judge some targets, each as the bit of its position among the voters.
    public var fit: UInt8
    /// Ascending by target: only those whose state changes.
    public var verdicts: [TargetVerdict]
    /// Targets for which too few probers get a result from now on, ascending.
    public var dataLost: [TargetID] = []
    /// Targets whose last known state is confirmed again, ascending.
    public var dataRegained: [TargetID] = []
    /// All warnings from now on; nil when they stay.
    public var warnings: ClusterWarnings?
    /// The least `FeatureLevel` that can apply this round.
    public var requiredLevel = FeatureLevel.watchedServers

    public init(change: RosterChange? = nil, isBlind: Bool? = nil, fit: UInt8 = 0, verdicts: [TargetVerdict] = []) {
        self.change = change
        self.isBlind = isBlind
        self.fit = fit
        self.verdicts = verdicts
    }
}

/// A target's new state, with its evidence.
public struct TargetVerdict: Equatable, Sendable {
    public var target: TargetID
    /// Why it is down; nil when it is up.
    public var problem: TargetProblem?
    /// The fit places that have lost it, or that reach it when it is up, as in `RosterRound.fit`.
    public var places: UInt8
    /// Probers of this target that `RosterRound.fit` has only because they vote on targets with other probers.
    public var abstaining: UInt8

    public var isUp: Bool { problem == nil }

    public init(target: TargetID, problem: TargetProblem?, places: UInt8, abstaining: UInt8 = 0) {
        self.target = target
        self.problem = problem
        self.places = places
        self.abstaining = abstaining
    }
}

/// A change of the roster, as the leader derived it from a command and the roster before.
public struct RosterChange: Equatable, Sendable {
    /// Ascending.
    public var removed: [TargetID] = []
    /// Targets whose labels have changed, ascending.
    public var relabelled: [Relabelled] = []
    /// They get the next numbers, in this order.
    public var added: [Target] = []
    /// Set when another list comes into force.
    public var list: ListMark?
    /// The digest of a node's own file, as that node last had it.
    public var file: File?
    /// Targets that an operator sets aside, or takes back.
    public var maintained: [Maintained] = []
    /// Targets that keep their state with other labels, timing or job, ascending. Replaces `relabelled` from `FeatureLevel.modules` on.
    public var updated: [Updated] = []
    /// Ascending.
    public var listings: [Listed] = []
    /// The new state of the source that makes this change. It lists the added targets.
    public var source: TargetSource?
    /// The name of a source that an operator drops.
    public var droppedSource: String?
    /// The schedule from now on; nil when it stays.
    public var schedule: MaintenanceSchedule?
    /// The notices from now on; nil when they stay.
    public var notices: Notices?

    var changesTargets: Bool { !(removed.isEmpty && relabelled.isEmpty && added.isEmpty && updated.isEmpty) }

    public struct Updated: Equatable, Sendable {
        public var id: TargetID
        public var target: Target

        public init(id: TargetID, target: Target) {
            self.id = id
            self.target = target
        }
    }

    public struct Listed: Equatable, Sendable {
        public var target: TargetID
        public var listing: TargetListing

        public init(target: TargetID, listing: TargetListing) {
            self.target = target
            self.listing = listing
        }
    }

    public struct Relabelled: Equatable, Sendable {
        public var target: TargetID
        public var labels: [Target.Label]

        public init(target: TargetID, labels: [Target.Label]) {
            self.target = target
            self.labels = labels
        }
    }

    public struct File: Equatable, Sendable {
        public var node: NodeID
        public var digest: ListDigest

        public init(node: NodeID, digest: ListDigest) {
            self.node = node
            self.digest = digest
        }
    }

    public struct Maintained: Equatable, Sendable {
        public var target: TargetID
        /// Nil ends it.
        public var maintenance: Membership.Maintenance?

        public init(target: TargetID, maintenance: Membership.Maintenance?) {
            self.target = target
            self.maintenance = maintenance
        }
    }

    /// The list in force: where it came from, and when.
    public struct ListMark: Equatable, Sendable {
        public var digest: ListDigest
        /// The node whose file it was, or that an operator gave it to.
        public var source: String
        /// Whether an operator applied it, and no file.
        public var isByHand: Bool
        public var wallTime: WallTime

        public init(digest: ListDigest, source: String, isByHand: Bool, wallTime: WallTime) {
            self.digest = digest
            self.source = source
            self.isByHand = isByHand
            self.wallTime = wallTime
        }
    }

    public init() {}
}
