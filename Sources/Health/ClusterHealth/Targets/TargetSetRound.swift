public import RaftCore

/// The part of a `HealthRound` that is about targets. A round omits this part if nothing about the targets changes.
public struct TargetSetRound: Equatable, Sendable {
    /// A change of the target set or its settings. A round that has such a change has no verdicts.
    public var change: TargetSetChange?
    /// The new value of `TargetSet.isBlind`, or nil if that does not change.
    public var isBlind: Bool?
    /// The probers that could vote on at least some targets, as a bit mask. Bit n stands for the nth voter.
    public var fit: UInt8
    /// The verdicts of the targets whose state changes, sorted by target.
    public var verdicts: [TargetVerdict]
    /// The targets that have no data from now on, because too few probers get a result. Sorted by ID.
    public var dataLost: [TargetID] = []
    /// The targets that have data again, because the probers have confirmed their last known state. Sorted by ID.
    public var dataRegained: [TargetID] = []
    /// The complete new set of warnings, or nil if the warnings do not change.
    public var warnings: ClusterWarnings?
    /// The least `FeatureLevel` that can apply this round.
    public var requiredLevel = FeatureLevel.targets

    public init(change: TargetSetChange? = nil, isBlind: Bool? = nil, fit: UInt8 = 0, verdicts: [TargetVerdict] = []) {
        self.change = change
        self.isBlind = isBlind
        self.fit = fit
        self.verdicts = verdicts
    }
}

/// A target's new state, with its evidence.
public struct TargetVerdict: Equatable, Sendable {
    public var target: TargetID
    /// Why the target is down, or nil if it is up.
    public var problem: TargetProblem?
    /// The probers that agree with the verdict, as a bit mask like `TargetSetRound.fit`. For "down" these are the probers whose probes
    /// fail, and for "up" those that reach the target.
    public var probers: UInt8
    /// The probers that abstain on this target, as a bit mask. They remain in `TargetSetRound.fit`, because they do vote on the targets of
    /// another `ProberSet`.
    public var abstaining: UInt8

    public var isUp: Bool { problem == nil }

    public init(target: TargetID, problem: TargetProblem?, probers: UInt8, abstaining: UInt8 = 0) {
        self.target = target
        self.problem = problem
        self.probers = probers
        self.abstaining = abstaining
    }
}

/// A change of the target set. The leader derives it from a command and the current target set.
public struct TargetSetChange: Equatable, Sendable {
    /// The targets to remove, sorted by ID.
    public var removed: [TargetID] = []
    /// Targets whose labels have changed, ascending.
    public var relabelled: [Relabelled] = []
    /// The new targets. They get the next IDs, in this order.
    public var added: [Target] = []
    /// The digest and origin of the new active list, or nil if the active list stays.
    public var list: ListMark?
    /// The new digest of one node's own target file.
    public var file: File?
    /// The targets whose maintenance begins or ends.
    public var maintained: [Maintained] = []
    /// The targets that keep their state but get other labels, timing or job, sorted by ID. At `FeatureLevel.modules` and above, this is
    /// used instead of `relabelled`.
    public var updated: [Updated] = []
    /// The targets whose `TargetListing` changes, sorted by ID.
    public var listings: [Listed] = []
    /// If a poll of a source causes this change, the new state of that source. The targets in `added` then belong to that source.
    public var source: TargetSource?
    /// The name of a source that an operator drops.
    public var droppedSource: String?
    /// The new maintenance schedule, or nil if it does not change.
    public var schedule: MaintenanceSchedule?
    /// The new notices, or nil if they do not change.
    public var notices: Notices?
    /// The added targets that have a predecessor in the `Lineage`, in the order of `added`. A predecessor that stays is a twin.
    public var heirs: [Heir] = []
    /// Whether `heirs` is the whole lineage. The leader says so only if all members have `FeatureLevel.lineage`. Otherwise each replica
    /// guesses the rest, as `UnpairedEntries.swift` describes.
    public var isPaired: Bool = false

    public var changesTargets: Bool { !(removed.isEmpty && relabelled.isEmpty && added.isEmpty && updated.isEmpty) }

    public struct Heir: Equatable, Sendable {
        /// The new target's index in `added`.
        public var index: Int
        public var predecessor: TargetID

        public init(index: Int, predecessor: TargetID) {
            self.index = index
            self.predecessor = predecessor
        }
    }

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
        /// The target's new maintenance. Nil ends its maintenance.
        public var maintenance: Membership.Maintenance?

        public init(target: TargetID, maintenance: Membership.Maintenance?) {
            self.target = target
            self.maintenance = maintenance
        }
    }

    /// Identifies the active list, and says where and when it was applied.
    public struct ListMark: Equatable, Sendable {
        public var digest: ListDigest
        /// The name of the node whose file had the list, or through which an operator applied it.
        public var source: String
        /// Whether the list came from `watch apply` rather than from a file.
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

    func predecessor(ofAdded index: Int) -> TargetID? { heirs.position(of: index, by: \.index).map { heirs[$0].predecessor } }

    mutating func add(_ target: Target, after predecessor: TargetID?) {
        if let predecessor { heirs.append(Heir(index: added.count, predecessor: predecessor)) }
        added.append(target)
    }
}
