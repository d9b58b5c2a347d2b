import RaftCore

/// 90 days of up and down, derived from the committed rounds.
///
///     view.uptime?.targets.totals(of: UInt64(row.id.rawValue), last: UptimeWindow.month.milliseconds).ratio
///
/// Each round extends it, whichever version proposed that one. Earlier versions drop all or parts of it, so replicas may differ. The one
/// with less `coverage` then fetches another's. No verdict and no digest depends on it.
///
/// A jump of a wall clock by more than 5 s changes dates, and no duration. A suspension of all machines is no data, if the kernel reports
/// it. A machine that boots with a time in the past does not record how long all nodes were down. Beyond 512 separate times without data,
/// the closest ones are joined, and their sum stays exact.
public struct UptimeHistory: Equatable, Sendable {
    public internal(set) var targets = UptimeLedger()
    public internal(set) var nodes = UptimeLedger()
    /// The time of the round that installed it.
    public internal(set) var installedAt = ClusterTime(milliseconds: 0)
    private var restart: Restart?
    /// Whether open outages have their `Outage.Details`.
    var keepsDetails: Bool = false
    /// How many rounds with an `OutageRound` it has taken. A node that has been downgraded for a while has missed some.
    /// A round that rests on probes counts twice. Version 0.6.0 decides it otherwise and counts it once, so it fetches another's copy.
    private var detailedRounds: Int64 = 0
    /// Oldest first. Only the last one may still last.
    public private(set) var massFailures: [MassFailure] = []

    /// The last gap that only wall clocks have measured. A clock is often wrong after a boot, so the gap follows its steps for an hour.
    private struct Restart: Equatable, Sendable {
        let nodesPosition: Int64
        let targetsPosition: Int64
        /// What the wall clock would show without the gap.
        var wallWithout: Int64
        var length: Int64
    }

    /// A wall clock that gains up to so many milliseconds on cluster time between two rounds has not jumped.
    public static let longestLeaderChange: Int64 = 5_000
    /// The version of `encoded`.
    private static let format: Int64 = 1
    /// Smaller differences between the clocks are delays of messages.
    private static let shortestRestart: Int64 = 1_000

    public init() {}

    /// - Returns: nil for bytes that are not `encoded`, `encodedDeparted` and `encodedDetails`.
    public init?(encoded: [UInt8], departed: [UInt8] = [], details: [UInt8] = []) {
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
        guard !details.isEmpty else { return }
        reader = PackedReader(details)
        (detailedRounds, keepsDetails) = (reader.number(), !reader.isAtEnd)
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
        var (present, details): (ArraySlice<UInt8>, ArraySlice<UInt8>) = (reader.block(atMost: archive.count), [])
        if present.isEmpty { (details, present) = (reader.block(atMost: archive.count), reader.block(atMost: archive.count)) }
        self.init(encoded: Array(present), departed: Array(archive[reader.position...]), details: Array(details))
    }

    /// All but the departed targets and nodes, which version 0.1.0 could not read.
    public var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.pack(UptimeHistory.format)
        bytes.pack(word: installedAt.milliseconds)
        for number in restart.map({ [1, $0.nodesPosition, $0.targetsPosition, $0.wallWithout, $0.length] }) ?? [0] { bytes.pack(number) }
        nodes.pack(into: &bytes)
        targets.pack(into: &bytes)
        return bytes
    }

    /// Empty when nothing has departed.
    public var encodedDeparted: [UInt8] {
        var bytes: [UInt8] = []
        guard !nodes.departed.isEmpty || !targets.departed.isEmpty else { return bytes }
        nodes.departed.pack(into: &bytes)
        targets.departed.pack(into: &bytes)
        return bytes
    }

    /// What version 0.5.0 could not read. Empty when it has never kept details.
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

    /// All of it. An empty block announces details, which it has only while every member can read them.
    public var archive: [UInt8] {
        var bytes: [UInt8] = []
        if keepsDetails { for block in [[], encodedDetails] { bytes.pack(block: block) } }
        bytes.pack(block: encoded)
        return bytes + encodedDeparted
    }

    /// The milliseconds that it reaches back, summed over all targets and nodes. Of two copies at one index, the greater is the richer.
    /// Rounds with details count too, but not beside an earlier version, which could never catch up with them.
    ///
    /// - Complexity: O(targets)
    public var coverage: UInt64 { nodes.coverage &+ targets.coverage &+ (keepsDetails ? UInt64(detailedRounds) : 0) }

    /// The one that lasts.
    public var massFailure: MassFailure? { massFailures.last { $0.closedAt == nil } }

    /// Books a time of which nothing is known.
    mutating func skip(_ milliseconds: Int64) {
        nodes.timeline.addGap(milliseconds.packable)
        targets.timeline.addGap(milliseconds.packable)
        restart = nil
    }

    /// Books the time from the last round to this one.
    mutating func advance(to round: HealthRound, from time: ClusterTime, wall lastWall: WallTime, isBlind: Bool) {
        let wall = round.wallTime.milliseconds.packable
        let byWall = wall - lastWall.milliseconds.packable
        let byCluster = Int64(clamping: round.clusterTime.millisecondsSince(time)).packable
        // Cluster time loses a fraction of a millisecond in each round, and often the whole of a leader change. So the wall clock
        // counts, unless it has jumped.
        let drift = 2 + byCluster / 100
        let lag = round.unwatched == nil ? UptimeHistory.longestLeaderChange : 0
        let elapsed = (max(0, byCluster - drift)...(byCluster + drift + lag)).contains(byWall) ? byWall : byCluster
        let gap = min(Int64(clamping: round.unwatched?.milliseconds ?? 0), max(elapsed, byWall))
        let watched = max(0, elapsed - gap)
        nodes.timeline.advance(by: watched)
        nodes.timeline.addGap(gap)
        targets.timeline.advance(by: isBlind ? 0 : watched)
        targets.timeline.addGap(isBlind ? watched + gap : gap)
        guard gap - elapsed >= UptimeHistory.shortestRestart else { return correctRestart(after: watched + gap, wall: wall) }
        restart = Restart(
            nodesPosition: nodes.timeline.now, targetsPosition: targets.timeline.now, wallWithout: wall - (gap - elapsed),
            length: gap - elapsed)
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
    mutating func record(_ roster: Roster, _ succession: Succession, at time: ClusterTime, wall: WallTime) {
        let readings = roster.rows.map { row in
            UptimeLedger.Reading(
                id: UInt64(row.id.rawValue), isUp: row.hasNoData ? nil : row.isUp,
                isInMaintenance: roster.maintenance(of: row.id, at: time) != nil)
        }
        targets.record(
            readings, succession, at: time, wall: wall.milliseconds.packable, name: { roster.targets[$0].name },
            reason: { roster.rows[$0].problem?.label },
            details: { [keepsDetails] position, details, wasInMaintenance in
                guard keepsDetails else { return }
                var outage: Outage.Details = details ?? Outage.Details(roster.rows[position], since: wall, heldSince: time)
                if wasInMaintenance { (outage.followsMaintenance, outage.isUnconfirmed) = (true, true) }
                details = outage
            })
    }

    /// One with other labels closes the former one.
    mutating func record(_ mass: MassFailure?, at time: ClusterTime) {
        if var former = massFailure {
            massFailures.removeLast()
            former.closedAt = time
            if former.incident != mass?.incident || former.isCritical != mass?.isCritical { massFailures.append(former) }
        }
        if let mass { massFailures = massFailures.suffix(MassFailure.maximumKept - 1) + [mass] }
    }

    mutating func take(_ round: OutageRound, at time: ClusterTime) {
        (keepsDetails, detailedRounds) = (true, (detailedRounds + (round.restsOnProbes ? 2 : 1)).packable)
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
        (keepsDetails, massFailures) = (false, [])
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
