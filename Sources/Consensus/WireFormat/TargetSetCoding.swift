import ClusterHealth
import RaftCore

// The encoding of the target set in rounds and in snapshots.

func wireTargetSetRound(_ round: TargetSetRound) -> WireRosterRound {
    var wire = WireRosterRound()
    if let change = round.change { wire.change = wireTargetSetChange(change, level: round.requiredLevel) }
    if let isBlind = round.isBlind { wire.blind = isBlind }
    wire.fit = UInt32(round.fit)
    wire.targets = round.verdicts.map(\.target.rawValue)
    wire.problems = round.verdicts.map { wireProblem($0.problem) }
    if let reasons = wireReasons(round.verdicts.lazy.map(\.problem)) { wire.reasons = reasons }
    wire.places = round.verdicts.map(\.probers)
    if round.verdicts.contains(where: { $0.abstaining != 0 }) { wire.abstaining = round.verdicts.map(\.abstaining) }
    wire.dataLost = round.dataLost.map(\.rawValue)
    wire.dataRegained = round.dataRegained.map(\.rawValue)
    wire.requiredLevel = wireLevel(round.requiredLevel)
    if let warnings = round.warnings { wire.warnings = wireWarnings(warnings) }
    return wire
}

func readTargetSetRound(_ wire: WireRosterRound) throws(WireFormatError) -> TargetSetRound {
    let field = "health_round.roster"
    let level = try readLevel(wire.requiredLevel, with: wire.change.addedTable, field + ".required_level")
    guard let fit = UInt8(exactly: wire.fit) else { throw .outOfRange(field: field + ".fit", value: UInt64(wire.fit)) }
    try checkTargets(wire.targets, field + ".targets", pairedWith: [wire.problems.count, wire.places.count])
    var round = TargetSetRound(
        change: wire.hasChange ? try readTargetSetChange(wire.change, field + ".change") : nil, isBlind: wire.hasBlind ? wire.blind : nil,
        fit: fit)
    round.verdicts.reserveCapacity(wire.targets.count)
    let problems = try readProblems(wire.problems, wire.reasons, field + ".problems")
    for (position, probers) in wire.places.enumerated() {
        round.verdicts.append(TargetVerdict(target: TargetID(wire.targets[position]), problem: problems[position], probers: probers))
    }
    if !wire.abstaining.isEmpty { try checkPaired([wire.abstaining.count], with: wire.targets.count, field + ".abstaining") }
    for (position, abstaining) in wire.abstaining.enumerated() { round.verdicts[position].abstaining = abstaining }
    try checkTargets(wire.dataLost, field + ".data_lost", pairedWith: [])
    try checkTargets(wire.dataRegained, field + ".data_regained", pairedWith: [])
    round.dataLost = wire.dataLost.map(TargetID.init)
    round.dataRegained = wire.dataRegained.map(TargetID.init)
    round.requiredLevel = level
    round.warnings = wire.hasWarnings ? try readWarnings(wire.warnings, field + ".warnings") : nil
    return round
}

/// The value to encode for a required `FeatureLevel`. The lowest level is written as 0, because every target set needs at least that level
/// anyway.
private func wireLevel(_ level: UInt32) -> UInt32 { level > FeatureLevel.targets ? level : 0 }

/// Validates a required feature level. A level above this version's is refused, because this version would silently drop parts of the
/// content.
///
/// If `table` has targets, a level below `FeatureLevel.modules` is refused too. At such a level, this node would later encode the targets
/// as a plain list, and so lose their modules.
private func readLevel(_ level: UInt32, with table: WireTargetTable, _ field: String) throws(WireFormatError) -> UInt32 {
    let fitsTable: Bool = level >= FeatureLevel.modules || table.names.isEmpty
    guard level <= FeatureLevel.own, fitsTable else { throw .outOfRange(field: field, value: UInt64(level)) }
    return max(level, FeatureLevel.targets)
}

private func wireTargetSetChange(_ change: TargetSetChange, level: UInt32) -> WireRosterChange {
    var wire = WireRosterChange()
    wire.removed = change.removed.map(\.rawValue)
    wire.relabelled = change.relabelled.map { item in
        var wire = WireRosterChange.Relabelled()
        wire.target = item.target.rawValue
        wire.labels = wireLabels(item.labels)
        return wire
    }
    if level >= FeatureLevel.modules { wire.addedTable = wireTable(change.added) } else { wire.added = change.added.map(wireTarget) }
    wire.updated = change.updated.map(\.id.rawValue)
    if !change.updated.isEmpty { wire.updatedTable = wireTable(change.updated.map(\.target)) }
    wire.listings = change.listings.map { wireListing($0.listing, of: $0.target) }
    if let source = change.source { wire.source = wireSource(source) }
    if let name = change.droppedSource { wire.droppedSource = name }
    if let list = change.list { wire.list = wireMark(list) }
    if let file = change.file { wire.file = wireFile(file.node, file.digest) }
    wire.maintained = change.maintained.map(wireMaintained)
    if let schedule = change.schedule { wire.schedule = wireSchedule(schedule) }
    if let notices = change.notices { wire.notices = wireNotices(notices) }
    wire.heirs = change.heirs.map { UInt32(clamping: $0.index) }
    wire.predecessors = change.heirs.map(\.predecessor.rawValue)
    wire.paired = change.isPaired
    return wire
}

private func readTargetSetChange(_ wire: WireRosterChange, _ field: String) throws(WireFormatError) -> TargetSetChange {
    try checkTargets(wire.removed, field + ".removed", pairedWith: [])
    try checkTargets(wire.relabelled.map(\.target), field + ".relabelled", pairedWith: [])
    try checkTargets(wire.updated, field + ".updated", pairedWith: [wire.updatedTable.names.count])
    try checkTargets(wire.heirs, field + ".heirs", pairedWith: [wire.predecessors.count])
    var change = TargetSetChange()
    change.heirs = zip(wire.heirs, wire.predecessors).map { TargetSetChange.Heir(index: Int($0), predecessor: TargetID($1)) }
    change.isPaired = wire.paired
    change.removed = wire.removed.map(TargetID.init)
    for item in wire.relabelled {
        let labels = try readLabels(item.labels, field + ".relabelled.labels")
        change.relabelled.append(TargetSetChange.Relabelled(target: TargetID(item.target), labels: labels))
    }
    change.added = try readTargets(wire.added, or: wire.addedTable, field + ".added")
    let updated = try readTable(wire.updatedTable, field + ".updated_table")
    change.updated = zip(wire.updated, updated).map { TargetSetChange.Updated(id: TargetID($0), target: $1) }
    change.listings = try readListings(wire.listings, field + ".listings")
    if wire.hasSource { change.source = try readSource(wire.source, field + ".source") }
    if wire.hasDroppedSource { change.droppedSource = try checkedName(wire.droppedSource, field + ".dropped_source") }
    change.list = wire.hasList ? try readMark(wire.list, field + ".list") : nil
    change.file = wire.hasFile ? try readFile(wire.file, field + ".file") : nil
    change.maintained = try readMaintained(wire.maintained, field + ".maintained")
    change.schedule = wire.hasSchedule ? try readSchedule(wire.schedule, field + ".schedule") : nil
    change.notices = wire.hasNotices ? try readNotices(wire.notices, field + ".notices") : nil
    return change
}

private func wireMark(_ list: TargetSetChange.ListMark) -> WireRosterChange.ListMark {
    var wire = WireRosterChange.ListMark()
    wire.digest = list.digest.checksum
    wire.sha256 = list.digest.sha256 ?? []
    wire.source = list.source
    wire.byHand = list.isByHand
    wire.wallTimeMilliseconds = list.wallTime.milliseconds
    return wire
}

private func readMark(_ wire: WireRosterChange.ListMark, _ field: String) throws(WireFormatError) -> TargetSetChange.ListMark {
    TargetSetChange.ListMark(
        digest: try readListDigest(wire.digest, wire.sha256, field), source: try checkedName(wire.source, field + ".source"),
        isByHand: wire.byHand,
        wallTime: WallTime(milliseconds: wire.wallTimeMilliseconds))
}

func wireFile(_ node: NodeID, _ digest: ListDigest) -> WireRosterChange.FileMark {
    var wire = WireRosterChange.FileMark()
    wire.node = node.rawValue
    wire.digest = digest.checksum
    wire.sha256 = digest.sha256 ?? []
    return wire
}

func readFile(_ wire: WireRosterChange.FileMark, _ field: String) throws(WireFormatError) -> TargetSetChange.File {
    TargetSetChange.File(node: NodeID(wire.node), digest: try readListDigest(wire.digest, wire.sha256, field))
}

private func readListDigest(_ checksum: UInt64, _ sha256: [UInt8], _ field: String) throws(WireFormatError) -> ListDigest {
    guard sha256.isEmpty || sha256.count == 32 else { throw .unpaired(field: field + ".sha256", count: sha256.count, expected: 32) }
    return ListDigest(checksum: checksum, sha256: sha256.isEmpty ? nil : sha256)
}

private func wireMaintained(_ item: TargetSetChange.Maintained) -> WireRosterChange.Maintained {
    var wire = WireRosterChange.Maintained()
    wire.target = item.target.rawValue
    if let maintenance = item.maintenance { wire.maintenance = wireMaintenance(maintenance) }
    return wire
}

private func readMaintained(
    _ wire: [WireRosterChange.Maintained], _ field: String
) throws(WireFormatError) -> [TargetSetChange.Maintained] {
    try checkTargets(wire.map(\.target), field, pairedWith: [])
    var items: [TargetSetChange.Maintained] = []
    for item in wire {
        let maintenance = item.hasMaintenance ? try readMaintenance(item.maintenance, field + ".maintenance") : nil
        items.append(TargetSetChange.Maintained(target: TargetID(item.target), maintenance: maintenance))
    }
    return items
}

// MARK: Snapshots

func wireTargetSet(_ targetSet: TargetSet) -> WireRoster {
    var wire = WireRoster()
    wire.ids = targetSet.rows.map(\.id.rawValue)
    if targetSet.requiredLevel >= FeatureLevel.modules {
        wire.table = wireTable(targetSet.targets)
    } else {
        wire.targets = targetSet.targets.map(wireTarget)
    }
    if let reasons = wireReasons(targetSet.rows.lazy.map(\.problem)) { wire.reasons = reasons }
    wire.sources = targetSet.sources.map(wireSource)
    wire.listings = targetSet.rows.filter(\.isImported).map { wireListing($0.listing, of: $0.id) }
    wire.states = targetSet.rows.map { row in row.isUp.map { $0 ? 1 : 2 } ?? 0 }
    wire.problems = targetSet.rows.map { wireProblem($0.problem) }
    wire.sinceMilliseconds = targetSet.rows.map(\.since.milliseconds)
    wire.sinceWallMilliseconds = targetSet.rows.map(\.sinceWall.milliseconds)
    wire.timesUp = targetSet.rows.map(\.timesUp)
    wire.timesDown = targetSet.rows.map(\.timesDown)
    wire.changeWeights = targetSet.rows.map(\.storedChanges.weight)
    wire.changedMilliseconds = targetSet.rows.map(\.storedChanges.at.milliseconds)
    wire.lastID = targetSet.lastID.rawValue
    if let list = targetSet.list { wire.list = wireMark(list) }
    wire.files = targetSet.files.map { wireFile($0, $1) }
    wire.maintained = targetSet.maintained.map(wireMaintained)
    wire.blind = targetSet.isBlind
    wire.events = targetSet.events.map(wireEvent)
    wire.revision = targetSet.revision
    wire.chain = targetSet.chain
    let offsets = targetSet.rows.map { $0.sinceWall.milliseconds &- ($0.incident ?? $0.sinceWall).milliseconds }
    if offsets.contains(where: { $0 != 0 }) { wire.incidentOffsetsMilliseconds = offsets }
    wire.withoutData = targetSet.rows.filter(\.hasNoData).map(\.id.rawValue)
    wire.requiredLevel = wireLevel(targetSet.requiredLevel)
    if targetSet.warnings != ClusterWarnings() { wire.warnings = wireWarnings(targetSet.warnings) }
    if targetSet.schedule != MaintenanceSchedule() { wire.schedule = wireSchedule(targetSet.schedule) }
    if targetSet.notices != Notices() { wire.notices = wireNotices(targetSet.notices) }
    wire.descents = targetSet.rows.filter { $0.descent != Descent() }.map(wireDescent)
    return wire
}

private func wireDescent(of row: TargetRow) -> WireRoster.Descent {
    var wire = WireRoster.Descent()
    wire.target = row.id.rawValue
    wire.origin = row.descent.origin
    wire.predecessor = row.descent.predecessor?.rawValue ?? 0
    wire.twin = row.descent.twin?.rawValue ?? 0
    return wire
}

private func readDescent(of id: UInt32, in all: [WireRoster.Descent]) -> Descent {
    guard let wire = all.position(of: id, by: \.target).map({ all[$0] }) else { return Descent() }
    return Descent(
        origin: wire.origin, predecessor: wire.predecessor == 0 ? nil : TargetID(wire.predecessor),
        twin: wire.twin == 0 ? nil : TargetID(wire.twin))
}

func readTargetSet(_ wire: WireRoster, _ field: String) throws(WireFormatError) -> TargetSet {
    let level = try readLevel(wire.requiredLevel, with: wire.table, field + ".required_level")
    // Refuse revision 0. It stands for "no target set", so the next snapshot would leave these targets out.
    guard wire.revision > 0 else { throw .missing(field: field + ".revision") }
    let offsets = wire.incidentOffsetsMilliseconds.isEmpty ? wire.ids.map { _ in 0 } : wire.incidentOffsetsMilliseconds
    try checkTargets(wire.withoutData, field + ".without_data", pairedWith: [])
    try checkTargets(wire.descents.map(\.target), field + ".descents", pairedWith: [])
    let withoutData = wire.withoutData.map(TargetID.init)
    let targets = try readTargets(wire.targets, or: wire.table, field + ".targets")
    let listings = try readListings(wire.listings, field + ".listings")
    // A listing says which sources an imported target comes from. Refuse one that names no source, because the target would not count as
    // imported, and the next snapshot would drop the listing.
    guard listings.allSatisfy({ $0.listing.sources != 0 }) else { throw .missing(field: field + ".listings.sources") }
    try checkTargets(
        wire.ids, field + ".ids",
        pairedWith: [
            targets.count, wire.states.count, wire.problems.count, wire.sinceMilliseconds.count, wire.sinceWallMilliseconds.count,
            wire.timesUp.count, wire.timesDown.count, wire.changeWeights.count, wire.changedMilliseconds.count, offsets.count,
        ])
    let problems = try readProblems(wire.problems, wire.reasons, field + ".problems")
    var rows: [TargetRow] = []
    rows.reserveCapacity(wire.ids.count)
    for (position, state) in wire.states.enumerated() {
        guard state <= 2 else { throw .outOfRange(field: field + ".states", value: UInt64(state)) }
        rows.append(
            TargetRow(
                id: TargetID(wire.ids[position]), isUp: state == 0 ? nil : state == 1,
                problem: problems[position],
                since: try checkedTime(wire.sinceMilliseconds[position], field + ".since_milliseconds"),
                sinceWall: WallTime(milliseconds: wire.sinceWallMilliseconds[position]), timesUp: wire.timesUp[position],
                timesDown: wire.timesDown[position], changeWeight: wire.changeWeights[position],
                changedAt: try checkedTime(wire.changedMilliseconds[position], field + ".changed_milliseconds"),
                incident: WallTime(milliseconds: wire.sinceWallMilliseconds[position] &- offsets[position]),
                hasNoData: withoutData.position(of: TargetID(wire.ids[position])) != nil,
                listing: listings.position(of: TargetID(wire.ids[position]), by: \.target).map { listings[$0].listing } ?? TargetListing(),
                descent: readDescent(of: wire.ids[position], in: wire.descents)))
    }
    var files = try AscendingMembers<ListDigest>(field + ".files", count: wire.files.count)
    for file in wire.files { try files.append(NodeID(file.node), try readFile(file, field + ".files").digest) }
    try checkedCount(wire.events.count, field + ".events", limit: TargetSet.maximumEvents)
    var events: [TargetSetEvent] = []
    for event in wire.events { events.append(try readEvent(event, field + ".events")) }
    let targetSet = TargetSet(
        rows: rows, targets: targets, lastID: TargetID(wire.lastID), list: wire.hasList ? try readMark(wire.list, field + ".list") : nil,
        files: files.map, maintained: try readMaintained(wire.maintained, field + ".maintained"), isBlind: wire.blind, events: events,
        revision: wire.revision, chain: wire.chain, requiredLevel: level, sources: try readSources(wire.sources, field + ".sources"),
        warnings: try readWarnings(wire.warnings, field + ".warnings"), schedule: try readSchedule(wire.schedule, field + ".schedule"),
        notices: try readNotices(wire.notices, field + ".notices"))
    guard let targetSet else { throw .outOfRange(field: field + ".last_id", value: UInt64(wire.lastID)) }
    return targetSet
}

private func wireEvent(_ event: TargetSetEvent) -> WireRoster.Event {
    var wire = WireRoster.Event()
    wire.kind = wireCase(event.kind)
    wire.count = event.count
    wire.removed = event.removed
    wire.names = event.names
    wire.labels = wireLabels(event.labels)
    wire.problem = wireProblem(event.problem)
    wire.reason = event.problem?.reason ?? ""
    wire.causes = event.causes.map { cause in
        var one: WireRoster.Cause = WireRoster.Cause()
        one.reason = cause.reason
        one.count = cause.count
        return one
    }
    wire.clusterTimeMilliseconds = event.clusterTime.milliseconds
    wire.wallTimeMilliseconds = event.wallTime.milliseconds
    return wire
}

private func readEvent(_ wire: WireRoster.Event, _ field: String) throws(WireFormatError) -> TargetSetEvent {
    try checkedCount(wire.names.count, field + ".names", limit: TargetSetEvent.maximumNames)
    for name in wire.names { _ = try checkedName(name, field + ".names", limit: WireLimits.textBytes) }
    try checkedCount(wire.causes.count, field + ".causes", limit: TargetSetEvent.maximumCauses)
    for cause in wire.causes { _ = try checkedText(cause.reason, field + ".causes", limit: WireLimits.textBytes) }
    var event: TargetSetEvent = TargetSetEvent(
        kind: try checkedCase(wire.kind, field + ".kind"), count: wire.count, names: wire.names,
        labels: try readLabels(wire.labels, field + ".labels"),
        problem: try readProblem(wire.problem, reason: wire.reason, field + ".problem"),
        clusterTime: try checkedTime(wire.clusterTimeMilliseconds, field + ".cluster_time_milliseconds"),
        wallTime: WallTime(milliseconds: wire.wallTimeMilliseconds))
    event.removed = wire.removed
    event.causes = wire.causes.map { TargetSetEvent.Cause(reason: $0.reason, count: $0.count) }
    return event
}
