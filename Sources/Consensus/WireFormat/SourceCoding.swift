public import ClusterHealth
import RaftCore

// The encoding of the sources of imported targets, and of the nodes' reports about them.

func wireSource(_ source: TargetSource) -> WireTargetSource {
    var wire = WireTargetSource()
    wire.name = source.name
    wire.slot = UInt32(source.slot)
    wire.reporter = source.reporter.rawValue
    wire.intervalMilliseconds = source.intervalMilliseconds
    if let failure = source.failure { wire.failure = failure }
    wire.sinceWallMilliseconds = source.since.milliseconds
    wire.skipped = source.skipped
    if let time = source.countedAt { wire.countedMilliseconds = time.milliseconds }
    return wire
}

func readSource(_ wire: WireTargetSource, _ field: String) throws(WireFormatError) -> TargetSource {
    guard wire.slot < TargetSource.maximumCount else { throw .outOfRange(field: field + ".slot", value: UInt64(wire.slot)) }
    var source = TargetSource(
        name: try checkedName(wire.name, field + ".name"), slot: UInt8(wire.slot), reporter: NodeID(wire.reporter),
        intervalMilliseconds: wire.intervalMilliseconds, since: WallTime(milliseconds: wire.sinceWallMilliseconds))
    if wire.hasFailure { source.failure = try checkedText(wire.failure, field + ".failure", limit: SourceReport.maximumFailureBytes) }
    source.skipped = wire.skipped
    if wire.hasCountedMilliseconds { source.countedAt = try checkedTime(wire.countedMilliseconds, field + ".counted_milliseconds") }
    return source
}

func readSources(_ wire: [WireTargetSource], _ field: String) throws(WireFormatError) -> [TargetSource] {
    var sources: [TargetSource] = []
    for item in wire {
        if let last = sources.last, last.slot >= item.slot { throw .notAscending(field: field, position: sources.count) }
        sources.append(try readSource(item, field))
    }
    return sources
}

func wireListing(_ listing: TargetListing, of target: TargetID) -> WireTargetListing {
    var wire = WireTargetListing()
    wire.target = target.rawValue
    wire.sources = UInt32(listing.sources)
    if let since = listing.missingSince { wire.missingSinceMilliseconds = since.milliseconds }
    wire.missedPolls = UInt32(listing.missedPolls)
    return wire
}

func readListings(_ wire: [WireTargetListing], _ field: String) throws(WireFormatError) -> [TargetSetChange.Listed] {
    try checkTargets(wire.map(\.target), field, pairedWith: [])
    var items: [TargetSetChange.Listed] = []
    for item in wire {
        guard let sources = UInt8(exactly: item.sources), let polls = UInt8(exactly: item.missedPolls) else {
            throw .outOfRange(field: field, value: UInt64(max(item.sources, item.missedPolls)))
        }
        let since = item.hasMissingSinceMilliseconds ? try checkedTime(item.missingSinceMilliseconds, field) : nil
        let listing = TargetListing(sources: sources, missingSince: since, missedPolls: polls)
        items.append(TargetSetChange.Listed(target: TargetID(item.target), listing: listing))
    }
    return items
}

func wireSourceReport(_ report: SourceReport) -> WireSourceReport {
    var wire = WireSourceReport()
    wire.source = report.source
    wire.node = report.node.rawValue
    wire.intervalMilliseconds = report.intervalMilliseconds
    if let failure = report.failure { wire.failure = failure }
    wire.listed = wireList(report.listed)
    wire.missing = report.missing.map(\.rawValue)
    wire.missingWithJob = report.missingWithJob.map(\.rawValue)
    wire.skipped = report.skipped
    return wire
}

func readSourceReport(_ wire: WireSourceReport, _ field: String) throws(WireFormatError) -> SourceReport {
    var report = SourceReport(
        source: try checkedName(wire.source, field + ".source"), node: NodeID(wire.node), intervalMilliseconds: wire.intervalMilliseconds)
    if wire.hasFailure { report.failure = try checkedText(wire.failure, field + ".failure", limit: SourceReport.maximumFailureBytes) }
    report.listed = try readList(wire.listed, field + ".listed")
    try checkTargets(wire.missing, field + ".missing", pairedWith: [])
    try checkTargets(wire.missingWithJob, field + ".missing_with_job", pairedWith: [])
    report.missing = wire.missing.map(TargetID.init)
    report.missingWithJob = wire.missingWithJob.map(TargetID.init)
    report.skipped = wire.skipped
    return report
}

extension SourceReport {
    /// Why the leader would fail to decode this report, or nil if it is valid. Sending an invalid frame would close the connection to the
    /// leader.
    public var flaw: String? {
        do {
            _ = try readSourceReport(wireSourceReport(self), "poll")
            return nil
        } catch {
            return error.description
        }
    }
}
