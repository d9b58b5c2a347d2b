import RaftCore

/// The uptime of all targets and nodes over the last 90 days, derived from the committed rounds.
///
///     view.uptime?.targets.totals(of: UInt64(row.id.rawValue), last: UptimeWindow.month.milliseconds).ratio
///
/// Every round extends the history. Old stores lack all or part of it, so replicas may differ. A replica with less `coverage` then fetches
/// the history from another replica. No verdict and no digest depends on the history.
///
/// A wall clock that jumps by more than 5 s changes dates, but not durations. A suspension of all machines counts as no data, if the kernel
/// reports it. If all nodes were down, only the wall clocks can measure that gap, so a later jump corrects it (`UncertainGaps`). If the
/// data has more than 512 gaps, the gaps that are closest together are merged, and their total length stays exact.
public struct UptimeHistory: Equatable, Sendable {
    public internal(set) var targets = UptimeLedger()
    public internal(set) var nodes = UptimeLedger()
    /// The cluster time of the round that installed this history.
    public internal(set) var installedAt = ClusterTime(milliseconds: 0)
    private var uncertainGaps: UncertainGaps = UncertainGaps()
    /// Takes the place of `uncertainGaps` after a round without a `ClockChange`, as in old stores.
    private var restart: Restart?
    /// Whether open outages have their `Outage.Details`.
    var keepsDetails: Bool = false
    /// How many rounds with an `OutageRound` the history has applied. The count is part of `coverage`. So a node that has missed such
    /// rounds while it was downgraded falls behind, and fetches another replica's history.
    ///
    /// A round with `OutageRound.restsOnProbes` counts twice. An old store may have applied such a round differently, and counted it only
    /// once, so its replica falls behind too. `OutageRound.appliesOwnHolds` and `OutageRound.masksPages` each add a count for the
    /// same reason.
    private var detailedRounds: Int64 = 0
    /// The recent mass failures, oldest first. Only the last one can still be ongoing.
    public private(set) var massFailures: [MassFailure] = []

    /// The last gap in the data whose length only the wall clock could measure, as after a restart of all nodes. The wall clock is often
    /// wrong after a boot. So if it jumps within the next hour, the gap's length is corrected by the same amount.
    private struct Restart: Equatable, Sendable {
        let nodesPosition: Int64
        let targetsPosition: Int64
        /// What the wall clock would show without the gap.
        var wallWithout: Int64
        var length: Int64
    }

    /// How many milliseconds the wall clock may gain on cluster time between two rounds without counting as a jump.
    public static let longestLeaderChange: Int64 = 5_000
    /// The format version of `encoded`.
    private static let format: Int64 = 1
    /// The shortest gap that counts as a restart. Smaller differences between wall time and cluster time come from message delays.
    private static let shortestRestart: Int64 = 1_000

    public init() {}

    /// - Returns: nil unless the arguments are valid results of `encoded`, `encodedDeparted`, `encodedDetails` and `encodedGaps`.
    public init?(encoded: [UInt8], departed: [UInt8] = [], details: [UInt8] = [], gaps: [UInt8] = []) {
        var reader = PackedReader(encoded)
        guard reader.number() == UptimeHistory.format else { return nil }
        installedAt = ClusterTime(milliseconds: reader.word())
        if reader.number(atMost: 1) == 1 {
            restart = Restart(
                nodesPosition: reader.number(), targetsPosition: reader.number(), wallWithout: reader.number(), length: reader.number())
        }
        nodes = UptimeLedger(from: &reader)
        targets = UptimeLedger(from: &reader)
        guard reader.isAtEnd, !reader.isDamaged else { return nil }
        if !departed.isEmpty {
            reader = PackedReader(departed)
            nodes.departed = DepartedTracks(from: &reader, now: nodes.timeline.now)
            targets.departed = DepartedTracks(from: &reader, now: targets.timeline.now)
            guard reader.isAtEnd, !reader.isDamaged else { return nil }
        }
        if !gaps.isEmpty {
            reader = PackedReader(gaps)
            uncertainGaps = UncertainGaps(from: &reader)
            guard reader.isAtEnd, !reader.isDamaged else { return nil }
        }
        guard !details.isEmpty else { return }
        reader = PackedReader(details)
        detailedRounds = reader.number()
        keepsDetails = !reader.isAtEnd
        if keepsDetails {
            nodes.readDetails(from: &reader)
            targets.readDetails(from: &reader)
            for _ in 0..<reader.count(atMost: MassFailure.maximumKept) { massFailures.append(MassFailure(from: &reader)) }
        }
        guard reader.isAtEnd, !reader.isDamaged else { return nil }
    }

    /// - Returns: nil for bytes that are not an `archive`.
    public init?(archive: [UInt8]) {
        var reader = PackedReader(archive)
        var present: ArraySlice<UInt8> = reader.block(atMost: archive.count)
        var details: ArraySlice<UInt8> = []
        if present.isEmpty {
            details = reader.block(atMost: archive.count)
            present = reader.block(atMost: archive.count)
        }
        self.init(encoded: Array(present), departed: Array(archive[reader.position...]), details: Array(details))
    }

    /// The encoded history, without removed targets and nodes, and without outage details.
    public var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.pack(UptimeHistory.format)
        bytes.pack(word: installedAt.milliseconds)
        for number in restart.map({ [1, $0.nodesPosition, $0.targetsPosition, $0.wallWithout, $0.length] }) ?? [0] { bytes.pack(number) }
        nodes.pack(into: &bytes)
        targets.pack(into: &bytes)
        return bytes
    }

    /// The encoded histories of removed targets and nodes. Empty if there are none.
    public var encodedDeparted: [UInt8] {
        var bytes: [UInt8] = []
        guard !nodes.departed.isEmpty || !targets.departed.isEmpty else { return bytes }
        nodes.departed.pack(into: &bytes)
        targets.departed.pack(into: &bytes)
        return bytes
    }

    /// The encoded outage details. Empty if the history has never kept details.
    public var encodedDetails: [UInt8] {
        var bytes: [UInt8] = []
        if detailedRounds > 0 || keepsDetails { bytes.pack(detailedRounds) }
        guard keepsDetails else { return bytes }
        nodes.packDetails(into: &bytes)
        targets.packDetails(into: &bytes)
        bytes.pack(Int64(massFailures.count))
        for mass in massFailures { mass.pack(into: &bytes) }
        return bytes
    }

    /// The encoded gaps whose length may still be corrected. Empty if there are none.
    public var encodedGaps: [UInt8] {
        var bytes: [UInt8] = []
        if !uncertainGaps.gaps.isEmpty { uncertainGaps.pack(into: &bytes) }
        return bytes
    }

    /// The history as one byte array, without `encodedGaps`. If the first block is empty, `encodedDetails` follows it. The details are
    /// included only while every member's version can read them.
    public var archive: [UInt8] {
        var bytes: [UInt8] = []
        if keepsDetails { for block in [[], encodedDetails] { bytes.pack(block: block) } }
        bytes.pack(block: encoded)
        return bytes + encodedDeparted
    }

    /// A measure of how complete the history is. Of two copies at the same log index, the one with more coverage is the more complete.
    ///
    /// The value is how many milliseconds the history reaches back, summed over all targets and nodes. `detailedRounds` is added only while
    /// `keepsDetails` is true. At other times the history is from an old store, which has not counted those rounds.
    ///
    /// - Complexity: O(targets)
    public var coverage: UInt64 { nodes.coverage &+ targets.coverage &+ (keepsDetails ? UInt64(detailedRounds) : 0) }

    /// The ongoing mass failure, if any.
    public var massFailure: MassFailure? { massFailures.last { $0.closedAt == nil } }

    /// Records a gap without data.
    mutating func skip(_ milliseconds: Int64) {
        nodes.timeline.addGap(milliseconds.packable)
        targets.timeline.addGap(milliseconds.packable)
        restart = nil
        uncertainGaps = UncertainGaps()
    }

    /// The part of an earlier gap that no round has reported, because only a later step of the clocks has revealed it.
    ///
    /// - Parameter wall: the time of the last round.
    func untoldGap(before wall: WallTime) -> Unwatched? {
        guard let gap = uncertainGaps.untold.map({ uncertainGaps.gaps[$0] }) else { return nil }
        let end: Int64 = wall.milliseconds.packable - nodes.timeline.age(of: gap.nodesPosition)
        return Unwatched(from: WallTime(milliseconds: end - (gap.length - gap.told)), to: WallTime(milliseconds: end))
    }

    /// Advances the timelines from the last round to `round`.
    mutating func advance(to round: HealthRound, from time: ClusterTime, wall lastWall: WallTime, isBlind: Bool) {
        let wall = round.wallTime.milliseconds.packable
        let byWall = wall - lastWall.milliseconds.packable
        let byCluster = Int64(clamping: round.clusterTime.millisecondsSince(time)).packable
        // Measure the elapsed time by the wall clock, unless that clock has jumped. Cluster time is less exact: it loses a fraction of a
        // millisecond in each round, and often the whole duration of a leader change.
        let drift = 2 + byCluster / 100
        let unwatched: Unwatched? = round.clockChange == .lateGap ? nil : round.unwatched
        let lag = unwatched == nil ? UptimeHistory.longestLeaderChange : 0
        let elapsed = (max(0, byCluster - drift)...(byCluster + drift + lag)).contains(byWall) ? byWall : byCluster
        let gap = min(Int64(clamping: unwatched?.milliseconds ?? 0), max(elapsed, byWall))
        let watched = max(0, elapsed - gap)
        nodes.timeline.advance(by: watched)
        nodes.timeline.addGap(gap)
        targets.timeline.advance(by: isBlind ? 0 : watched)
        targets.timeline.addGap(isBlind ? watched + gap : gap)
        switch round.clockChange {
        case .uncertainGap: correctGaps(after: watched + gap, from: wall - byWall, to: wall, uncertain: max(0, gap - elapsed))
        case .step: correctGaps(after: watched + gap, from: wall - byWall, to: wall, uncertain: nil)
        case .lateGap:
            uncertainGaps.markTold()
            uncertainGaps.advance(by: byWall, to: nodes.timeline.now)
        case nil where gap - elapsed >= UptimeHistory.shortestRestart:
            uncertainGaps = UncertainGaps()
            restart = Restart(
                nodesPosition: nodes.timeline.now, targetsPosition: targets.timeline.now, wallWithout: wall - (gap - elapsed),
                length: gap - elapsed)
        case nil:
            uncertainGaps.advance(by: byWall, to: nodes.timeline.now)
            correctRestart(after: watched + gap, wall: wall)
        }
    }

    mutating func record(_ members: NodeMap<MemberRow>, at time: ClusterTime, wall: WallTime) {
        let rows = Array(members)
        nodes.record(
            rows.map { UptimeLedger.Reading(id: $0.rawValue, isUp: $1.isUp, isInMaintenance: $1.state == .maintenance) },
            Succession(), at: time, wall: wall.milliseconds.packable, name: { rows[$0].value.name },
            reason: { rows[$0].value.downReason?.label },
            details: { [keepsDetails] index, details, _ in
                if keepsDetails { details = details ?? Outage.Details(rows[index].value) }
            })
    }

    /// - Complexity: O(targets), with a small constant.
    mutating func record(_ targetSet: TargetSet, _ succession: Succession, at time: ClusterTime, wall: WallTime) {
        let readings = targetSet.rows.map { row in
            UptimeLedger.Reading(
                id: UInt64(row.id.rawValue), isUp: row.isUpUnlessBlind,
                isInMaintenance: targetSet.maintenance(of: row.id, at: time) != nil)
        }
        targets.record(
            readings, succession, at: time, wall: wall.milliseconds.packable, name: { targetSet.targets[$0].name },
            reason: { targetSet.rows[$0].problem?.label },
            details: { [keepsDetails] position, details, wasInMaintenance in
                guard keepsDetails else { return }
                var outage: Outage.Details = details ?? Outage.Details(targetSet.rows[position], since: wall, heldSince: time)
                if wasInMaintenance {
                    outage.followsMaintenance = true
                    outage.isUnconfirmed = true
                }
                details = outage
            })
    }

    /// Records the current mass failure, or its end if `mass` is nil. If the incident or the severity has changed, the former mass failure
    /// is closed and a new one begins, because the alert gets other labels.
    mutating func record(_ mass: MassFailure?, at time: ClusterTime) {
        if var former = massFailure {
            massFailures.removeLast()
            former.closedAt = time
            if former.incident != mass?.incident || former.isCritical != mass?.isCritical { massFailures.append(former) }
        }
        if let mass { massFailures = massFailures.suffix(MassFailure.maximumKept - 1) + [mass] }
    }

    mutating func take(_ round: OutageRound, at time: ClusterTime) {
        let weight: Int64 = 1 + (round.restsOnProbes ? 1 : 0) + (round.appliesOwnHolds ? 1 : 0) + (round.masksPages ? 1 : 0)
        keepsDetails = true
        detailedRounds = (detailedRounds + weight).packable
        for note in round.notes { targets.take(note) }
        targets.takeEvidence(of: round, at: time)
    }

    mutating func forgetClosedPages(at time: ClusterTime) {
        nodes.forgetClosedPages(at: time)
        targets.forgetClosedPages(at: time)
        massFailures.removeAll { time.millisecondsSince($0.closedAt ?? time) > ClosedPage.keptMilliseconds }
    }

    mutating func dropDetails() {
        nodes.dropDetails()
        targets.dropDetails()
        keepsDetails = false
        massFailures = []
    }

    /// - Parameters:
    ///   - milliseconds: how much the round has added to the timelines.
    ///   - part: the part of that which only the wall clocks have measured, if the round ends an uncertain gap.
    private mutating func correctGaps(after milliseconds: Int64, from lastWall: Int64, to wall: Int64, uncertain part: Int64?) {
        if let last = restart.take() {
            uncertainGaps.add(
                nodesPosition: last.nodesPosition, targetsPosition: last.targetsPosition, wallWithout: last.wallWithout, length: last.length
            )
        }
        let uncertain: Int64? = part != nil && uncertainGaps.admits(from: lastWall, to: wall) ? part : nil
        let certain: Int64 = milliseconds - (uncertain ?? 0)
        uncertainGaps.advance(by: certain, to: nodes.timeline.now)
        if let uncertain {
            uncertainGaps.add(
                nodesPosition: nodes.timeline.now, targetsPosition: targets.timeline.now, wallWithout: lastWall + certain, length: uncertain
            )
        }
        uncertainGaps.correct(to: wall, nodes: &nodes.timeline, targets: &targets.timeline)
    }

    private mutating func correctRestart(after milliseconds: Int64, wall: Int64) {
        guard var last = restart, nodes.timeline.now - last.nodesPosition <= UptimeTimeline.hour else { return restart = nil }
        last.wallWithout = (last.wallWithout + milliseconds).packable
        let change = max(0, wall - last.wallWithout) - last.length
        nodes.timeline.resizeGap(at: last.nodesPosition, by: change)
        targets.timeline.resizeGap(at: last.targetsPosition, by: change)
        last.length += change
        restart = last
    }
}
