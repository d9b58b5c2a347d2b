public import RaftCore

/// The target set with the state of each target, as a part of the replicated view.
///
/// Until a round changes the target set, its `requiredLevel` is 0.
public struct TargetSet: Equatable, Sendable {
    /// The state of each target, sorted by target ID.
    public private(set) var rows: [TargetRow] = []
    /// The targets, in the same order as `rows`.
    public private(set) var targets: [Target] = []
    /// The greatest ID that any target has had.
    public private(set) var lastID = TargetID(0)
    /// The digest and origin of the active list. Nil before the first list.
    public private(set) var list: TargetSetChange.ListMark?
    /// The digest of each node's own target file, as that node last reported it.
    public private(set) var files = NodeMap<ListDigest>()
    /// The servers from which targets are imported, ascending by slot.
    public private(set) var sources: [TargetSource] = []
    /// The targets that were put in maintenance, sorted by ID. Some of these maintenances may have ended.
    public private(set) var maintained: [TargetSetChange.Maintained] = []
    /// The planned maintenance of both targets and members.
    public private(set) var schedule: MaintenanceSchedule = MaintenanceSchedule()
    public private(set) var notices: Notices = Notices()
    /// Whether no target can get a verdict, because in every `ProberSet` too few probers are able to vote. All targets are then unknown.
    public private(set) var isBlind = false
    /// The committed warnings, including those that are hidden because their target is in maintenance.
    public internal(set) var warnings: ClusterWarnings = ClusterWarnings()
    /// The latest events, oldest first. At most `maximumEvents` are kept.
    public private(set) var events: [TargetSetEvent] = []
    /// A counter that increases with every change of the target set.
    public private(set) var revision: UInt64 = 0
    /// A running checksum of the changes and verdicts, without the no-data marks, warnings and incidents. Replicas in the same state have
    /// the same value.
    public private(set) var chain: UInt64 = 0
    /// The lowest `FeatureLevel` that understands this target set. It never decreases.
    public private(set) var requiredLevel: UInt32 = 0
    private(set) var groupsByProbers: ProberGroups = ProberGroups()
    public private(set) var dependencies: Dependencies = Dependencies([])
    public private(set) var ownHolds: OwnHolds = OwnHolds([])
    /// The highest `Target.levelOfChecks`.
    private(set) var levelOfChecks: UInt32 = 0

    /// How many events are kept.
    public static let maximumEvents = 256

    public init() {}

    /// Restores a stored target set.
    ///
    /// - Parameter rows: the rows, sorted by ID, in the same order as `targets`.
    /// - Returns: nil if rows and targets differ in number, the rows are out of order, or a row's ID exceeds `lastID`.
    public init?(
        rows: [TargetRow], targets: [Target], lastID: TargetID, list: TargetSetChange.ListMark?, files: NodeMap<ListDigest>,
        maintained: [TargetSetChange.Maintained], isBlind: Bool, events: [TargetSetEvent], revision: UInt64, chain: UInt64,
        requiredLevel: UInt32 = FeatureLevel.targets, sources: [TargetSource] = [],
        warnings: ClusterWarnings = ClusterWarnings(), schedule: MaintenanceSchedule = MaintenanceSchedule(), notices: Notices = Notices()
    ) {
        guard rows.count == targets.count, zip(rows, rows.dropFirst()).allSatisfy({ $0.id < $1.id }), rows.last?.id ?? lastID <= lastID
        else {
            return nil
        }
        self.rows = rows
        self.targets = targets
        self.lastID = lastID
        self.list = list
        self.files = files
        self.sources = sources
        self.warnings = warnings
        self.maintained = maintained
        self.schedule = schedule
        self.notices = notices
        self.isBlind = isBlind
        self.events = Array(events.suffix(TargetSet.maximumEvents))
        self.revision = revision
        self.chain = chain
        self.requiredLevel = requiredLevel
        readSettings()
    }

    /// Whether no round has ever changed the target set.
    public var isUnused: Bool { revision == 0 }

    /// Whether the target set has ever had a list, a source or a target. Planned maintenance of members alone does not count.
    public var hasHadTargets: Bool { list != nil || !sources.isEmpty || lastID.rawValue > 0 }

    /// The position of a target; nil when there is none with this ID.
    /// - Complexity: O(log n)
    public func position(of id: TargetID) -> Int? { rows.position(of: id, by: \.id) }

    /// The positions of all targets, ascending by name.
    var positionsByName: [Int] { targets.indices.sorted { targets[$0].name < targets[$1].name } }

    /// The target's maintenance at `time`, or nil if the target is not in maintenance then.
    public func maintenance(of id: TargetID, at time: ClusterTime) -> Membership.Maintenance? {
        guard !maintained.isEmpty else { return nil }
        return maintained.position(of: id, by: \.target).flatMap { maintained[$0].maintenance }.flatMap { $0.holds(at: time) ? $0 : nil }
    }

    /// The targets that are in maintenance at `time`, sorted by ID.
    public func targetsInMaintenance(at time: ClusterTime) -> [TargetID] {
        maintained.compactMap { $0.maintenance?.holds(at: time) == true ? $0.target : nil }
    }

    // MARK: Applying

    /// What a round did to the target set.
    public struct Outcome: Equatable, Sendable {
        public var events: [TargetSetEvent] = []
        /// Why the round's verdicts do not follow from their evidence; nil when they do.
        public var divergence: String?

        public init() {}
    }

    /// Applies the part of a round that concerns the target set.
    ///
    /// - Parameters:
    ///   - members: the membership before the round.
    ///   - history: the uptime history. It shows whether a target was already down before an edit of the list gave it a new row.
    mutating func apply(
        _ round: TargetSetRound, members: Membership?, history: UptimeLedger? = nil, at time: ClusterTime, wallTime: WallTime
    )
        -> Outcome
    {
        var outcome = Outcome()
        revision += 1
        let isLevelRaised: Bool = round.requiredLevel > requiredLevel
        requiredLevel = max(requiredLevel, round.requiredLevel)
        var checksum = WordChecksum(purpose: 7)
        checksum.add(chain)
        if let change = round.change { outcome.events += apply(change, at: time, wallTime: wallTime, &checksum) }
        if isLevelRaised || round.change?.changesTargets == true { readSettings() }
        if let isBlind = round.isBlind, isBlind != self.isBlind {
            self.isBlind = isBlind
            checksum.add(isBlind ? 1 : 0)
            outcome.events.append(
                TargetSetEvent(kind: isBlind ? .blind : .sighted, count: UInt32(rows.count), clusterTime: time, wallTime: wallTime))
        }
        outcome.divergence = round.verdicts.first { verdict in
            let set: ProberSet = ProberSet(names: position(of: verdict.target).flatMap(proberNames(at:)), in: members)
            return !TargetVerdictRule.isJustified(verdict, fit: round.fit, set: set)
        }.map {
            "the verdict about \($0.target) does not follow from its evidence"
        }
        events += outcome.events
        outcome.events += apply(round.verdicts, history, at: time, wallTime: wallTime, &checksum)
        // `chain` leaves out the no-data marks, the warnings and the incidents, because the digests in old stores do not cover them.
        for position in round.dataLost.compactMap(position(of:)) { rows[position].hasNoData = true }
        for position in round.dataRegained.compactMap(position(of:)) { rows[position].hasNoData = false }
        if round.warnings != nil || round.change != nil {
            var kept: ClusterWarnings = rows.isEmpty ? ClusterWarnings() : round.warnings ?? warnings
            kept.targets.removeAll { position(of: $0.target) == nil }
            warnings = kept
        }
        chain = checksum.value
        events.removeFirst(max(0, events.count - TargetSet.maximumEvents))
        return outcome
    }

    private mutating func readSettings() {
        groupsByProbers = ProberGroups(targets, isSetting: requiredLevel >= FeatureLevel.probers)
        dependencies = Dependencies(targets)
        ownHolds = OwnHolds(targets)
        levelOfChecks = targets.lazy.map(\.levelOfChecks).max() ?? 0
    }

    /// Forgets the digest of a node's target file, if that file matches the active list. The next file that the node reports then does not
    /// count as an edit, and so does not replace the active list.
    mutating func forgetFile(ifActive node: NodeID) {
        guard let active = list?.digest else { return }
        files.keep { other, digest in other != node || digest.differs(from: active) }
    }

    /// Forgets the files of nodes that have left the cluster, and the `ProberTrouble` of nodes that are no longer voters.
    mutating func keepNodes(of membership: Membership) {
        files.keep { node, _ in membership.member(node) != nil }
        warnings.probers.keep { node, _ in membership.member(node)?.role == .voter }
    }

    private mutating func apply(
        _ verdicts: [TargetVerdict], _ history: UptimeLedger?, at time: ClusterTime, wallTime: WallTime, _ checksum: inout WordChecksum
    ) -> [TargetSetEvent] {
        var changed: (up: [Int], down: [Int]) = ([], [])
        let incident: WallTime? = Incident.open(among: rows, at: time, wallTime: wallTime)
        var outage: Int? = incident == nil ? nil : events.lastIndex { $0.kind == .down }
        for verdict in verdicts {
            guard let position = position(of: verdict.target) else { continue }
            // Record no event for an imported target's first success. Service discovery adds targets all the time, and events about those
            // targets would push the outages out of `events`.
            let isRoutine = verdict.isUp && rows[position].isUp == nil && rows[position].isImported
            let isFirstFailure: Bool = !verdict.isUp && rows[position].isUp == nil
            let continued: Outage.Details? = isFirstFailure ? history?.track(of: UInt64(verdict.target.rawValue))?.details : nil
            // Targets of one incident normally share one "down" event. But if this target has recovered since that event, start a new one.
            // Otherwise the target's new outage would be listed before its recovery.
            if let earlier = outage, !verdict.isUp, continued == nil, rows[position].timesDown > 0,
                rows[position].since >= events[earlier].clusterTime
            {
                outage = nil
            }
            let isInMaintenance: Bool = maintenance(of: verdict.target, at: time) != nil
            rows[position].take(
                isUp: verdict.isUp, problem: verdict.problem, isInMaintenance: isInMaintenance, at: time, wallTime: wallTime)
            rows[position].incident = verdict.isUp ? nil : incident ?? wallTime
            if let continued { rows[position].resume(continued) }
            checksum.add(UInt64(verdict.target.rawValue) << 32 | UInt64(verdict.problem?.code ?? 0))
            checksum.add(UInt64(rows[position].timesUp) << 32 | UInt64(rows[position].timesDown))
            if requiredLevel >= FeatureLevel.modules, let problem = verdict.problem { checksum.add(Array(problem.reason.utf8)) }
            guard !isRoutine, continued == nil else { continue }
            if verdict.isUp { changed.up.append(position) } else { changed.down.append(position) }
        }
        let down = event(.down, changed.down, at: time, wallTime)
        let up = event(.up, changed.up, at: time, wallTime)
        if let down { remember(down, joining: outage) }
        if let up {
            let follows: Bool =
                events.last.map { $0.kind == .up && time.millisecondsSince($0.clusterTime) < TargetSetEvent.joiningMilliseconds } ?? false
            remember(up, joining: follows ? events.count - 1 : nil)
        }
        return [down, up].compactMap { $0 }
    }

    private mutating func remember(_ event: TargetSetEvent, joining position: Int?) {
        if let position { events[position] = events[position].joined(with: event) } else { events.append(event) }
    }

    private func event(_ kind: TargetSetEvent.Kind, _ positions: [Int], at time: ClusterTime, _ wallTime: WallTime) -> TargetSetEvent? {
        guard let first = positions.first else { return nil }
        var common = targets[first].without { $0.isSecret && $0.isKnown(atRequiredLevel: requiredLevel) }.labels
        for position in positions.dropFirst() where !common.isEmpty { common.removeAll { !targets[position].labels.contains($0) } }
        // Drop the labels that every target in the target set has, because they do not distinguish the targets of this event.
        common.removeAll { label in targets.allSatisfy { $0.labels.contains(label) } }
        var event: TargetSetEvent = TargetSetEvent(
            kind: kind, count: UInt32(positions.count), names: positions.prefix(TargetSetEvent.maximumNames).map { targets[$0].name },
            labels: common, problem: rows[first].problem, clusterTime: time, wallTime: wallTime)
        for position in positions where positions.count > 1 {
            if let problem = rows[position].problem { event.add(TargetSetEvent.Cause(reason: problem.label, count: 1)) }
        }
        return event
    }

    private mutating func apply(
        _ change: TargetSetChange, at time: ClusterTime, wallTime: WallTime, _ checksum: inout WordChecksum
    ) -> [TargetSetEvent] {
        let descents: [Descent] = change.removed.isEmpty && change.added.isEmpty ? [] : self.descents(after: change)
        let former = remove(change.removed, &checksum)
        for relabelled in change.relabelled {
            guard let position = position(of: relabelled.target) else { continue }
            targets[position].labels = relabelled.labels
            targets[position].add(to: &checksum)
        }
        for updated in change.updated {
            guard let position = position(of: updated.id) else { continue }
            targets[position] = updated.target
            updated.target.add(to: &checksum)
        }
        applySources(of: change, &checksum)
        for target in change.added {
            lastID = TargetID(lastID.rawValue &+ 1)
            let namesake = former.position(of: target.name, by: \.name).map { former[$0] }
            rows.append(TargetRow(id: lastID, at: time, wallTime: wallTime, former: namesake?.row))
            rows[rows.count - 1].listing.sources = change.source?.bit ?? 0
            if let maintenance = namesake?.maintenance {
                maintained.append(TargetSetChange.Maintained(target: lastID, maintenance: maintenance))
            }
            targets.append(target)
            target.add(to: &checksum)
        }
        for (position, descent) in zip(rows.indices, descents) { rows[position].descent = descent }
        if !change.maintained.isEmpty {
            let changed = change.maintained.map(\.target).sorted()
            maintained.removeAll { changed.position(of: $0.target) != nil || !($0.maintenance?.holds(at: time) ?? false) }
            maintained += change.maintained.filter { $0.maintenance != nil && position(of: $0.target) != nil }
            maintained.sort { $0.target < $1.target }
            for item in change.maintained { checksum.add(UInt64(item.target.rawValue) << 1 | (item.maintenance == nil ? 0 : 1)) }
        }
        if let schedule = change.schedule {
            self.schedule = schedule
            for plan in schedule.plans { checksum.add(UInt64(truncatingIfNeeded: plan.start.milliseconds ^ plan.end.milliseconds << 16)) }
            checksum.add(UInt64(schedule.exemptions.count))
        }
        if let notices = change.notices {
            self.notices = notices
            notices.add(to: &checksum)
        }
        if let file = change.file {
            files[file.node] = file.digest
            checksum.add(file.digest.checksum)
        }
        guard let list = change.list else { return [] }
        self.list = list
        checksum.add(list.digest.checksum)
        var event: TargetSetEvent = TargetSetEvent(
            kind: .list, count: UInt32(rows.count { !$0.isImported }), clusterTime: time, wallTime: wallTime)
        event.removed = UInt32(clamping: former.count - change.added.count { former.position(of: $0.name, by: \.name) != nil })
        return [event]
    }

    private mutating func applySources(of change: TargetSetChange, _ checksum: inout WordChecksum) {
        for item in change.listings {
            guard let position = position(of: item.target) else { continue }
            rows[position].listing = item.listing
            checksum.add(UInt64(item.target.rawValue) << 32 | UInt64(item.listing.current) << 8 | UInt64(item.listing.missedPolls))
        }
        sources.removeAll { $0.name == change.droppedSource || $0.slot == change.source?.slot }
        if let source = change.source { sources = (sources + [source]).sorted { $0.slot < $1.slot } }
        for source in sources {
            checksum.add(Array(source.name.utf8))
            checksum.add(UInt64(source.slot) << 1 | (source.isStale ? 1 : 0))
        }
    }

    /// What a removed target passes on to an added target with the same name: the counters of its series, and its maintenance unless the
    /// change says otherwise.
    private typealias Former = (name: String, row: TargetRow, maintenance: Membership.Maintenance?)

    /// - Returns: the removed targets, sorted by name.
    private mutating func remove(_ removed: [TargetID], _ checksum: inout WordChecksum) -> [Former] {
        guard !removed.isEmpty else { return [] }
        var gone: [Former] = []
        var keptRows: [TargetRow] = []
        var keptTargets: [Target] = []
        var next = removed[...]
        for (row, target) in zip(rows, targets) {
            while let first = next.first, first < row.id { next.removeFirst() }
            if next.first == row.id {
                let maintenance = maintained.position(of: row.id, by: \.target).flatMap { maintained[$0].maintenance }
                gone.append((target.name, row, maintenance))
                checksum.add(UInt64(row.id.rawValue))
            } else {
                keptRows.append(row)
                keptTargets.append(target)
            }
        }
        rows = keptRows
        targets = keptTargets
        let left = maintained.filter { position(of: $0.target) != nil }
        maintained = left
        return gone.sorted { $0.name < $1.name }
    }
}
