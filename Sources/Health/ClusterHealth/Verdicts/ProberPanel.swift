import RaftCore

/// Decides which probers vote, by judging each against the others.
///
/// A prober that reaches almost nothing cannot tell whether the targets have died or its own uplink has. It abstains while another prober
/// reaches clearly more. Otherwise it votes, so that targets which all probers have lost are down.
///
/// A prober without results is awaited, and counts with its last reach, in two cases:
///
/// - It runs and is not ready, for at most `RosterTiming.warmUp`.
/// - It still reached more after the isolated one was cut off, so that its restart causes no false "down". It may also have died with the
///   targets. So the wait depends on how long it outlived the cut: none within an interval, `RosterTiming.warmUp` within two, and
///   `RosterTiming.restartGrace` after that, when targets that had really died would be down already.
struct ProberPanel: Equatable, Sendable {
    private let timing: RosterTiming
    /// When the former leader last judged. Any prober may have been ready until then.
    private let lastView: MonotonicInstant?
    private var seats = NodeMap<Seat>()

    private struct Seat: Equatable, Sendable {
        /// Of the last report with results.
        var reach: ProberReach?
        var readyAt: MonotonicInstant?
        /// The first report without results after that.
        var notReadySince: MonotonicInstant?
        var isolatedAt: MonotonicInstant?
        var witnessCycle: UInt32 = 0
        /// How long after `readyAt` isolated probers wait for it. It does not shrink meanwhile, because a new target shortens their silence.
        var grace = Duration.zero
    }

    /// A report, and when it reached the leader.
    struct Arrival: Equatable, Sendable {
        var report: TargetReport
        var at: MonotonicInstant
    }

    init(timing: RosterTiming, lastView: MonotonicInstant?) {
        self.timing = timing
        self.lastView = lastView
    }

    /// The probers that vote now.
    ///
    /// - Complexity: O(targets × voters)
    mutating func voting(_ fresh: [Arrival], of voters: [NodeID], _ roster: Roster, at now: MonotonicInstant) -> [RosterRule.Place] {
        seats.keep { node, _ in voters.contains(node) }
        var ready: [(bit: UInt8, arrival: Arrival, reach: ProberReach, classes: TimingClasses?)] = []
        var absent: [(voter: NodeID, reach: ProberReach)] = []
        for (position, voter) in voters.prefix(UInt8.bitWidth).enumerated() {
            var seat = seats[voter] ?? Seat(readyAt: lastView, isolatedAt: lastView)
            let arrival = fresh.first { $0.report.observer == voter }
            if let arrival, arrival.report.isReady {
                let reach = ProberReach(arrival.report, of: roster)
                let known = ready.first { $0.classes != nil && $0.arrival.report.timing == arrival.report.timing }?.classes
                let classes =
                    arrival.report.exceptions.isEmpty
                    ? nil : known ?? TimingClasses(roster.targets, of: arrival.report.timing, defaults: timing)
                let witnessCycle = classes?.witnessCycle(of: arrival.report, roster.rows) ?? 0
                // When quicker targets respond again, an isolation may have ended before the slow ones could show it.
                let isolatedAt = reach.isIsolated || witnessCycle < seat.witnessCycle ? now : seat.isolatedAt
                seat = Seat(reach: reach, readyAt: arrival.at, isolatedAt: isolatedAt, witnessCycle: witnessCycle)
                ready.append((1 << UInt8(position), arrival, reach, classes))
            } else {
                seat.notReadySince = seat.notReadySince ?? arrival?.at
                absent.append((voter, seat.reach ?? ProberReach(presumedFrom: roster)))
            }
            seats[voter] = seat
        }
        let isAnyIsolated: Bool = seats.contains { $0.value.isolatedAt.map { now < $0 + timing.warmUp } ?? false }
        for (voter, lastReach) in absent {
            // A wait is for one isolation. When the next one begins, this prober has already been away.
            if !isAnyIsolated, !ready.isEmpty { seats[voter]?.grace = .zero }
            for (_, arrival, reach, _) in ready where reach.isIsolated && lastReach.reached > reach.reached {
                extendGrace(of: voter, by: arrival, silenceTenths: reach.silenceTenths)
            }
        }
        return ready.compactMap { bit, arrival, reach, classes in
            // After its uplink has returned, a prober needs a round of probes to learn that the targets are there.
            let wasIsolated = seats[arrival.report.observer]?.isolatedAt.map { now < $0 + timing.warmUp } ?? false
            let awaited = absent.filter { $0.reach.reached > reach.reached && awaits($0.voter, isolated: wasIsolated, at: now) }
            let others = ready.map(\.reach) + awaited.map(\.reach)
            if reach.isIsolated, others.contains(where: { $0.isClearlyMore(than: reach) }) { return nil }
            return RosterRule.Place(
                bit: bit, report: arrival.report, ageTenths: (now - arrival.at).tenths, classes: classes,
                witnessCycle: seats[arrival.report.observer]?.witnessCycle ?? 0,
                sinceIsolationTenths: seats[arrival.report.observer]?.isolatedAt.map { (now - $0).tenths } ?? .max,
                awaitsAnother: !awaited.isEmpty)
        }
    }

    private mutating func extendGrace(of voter: NodeID, by isolated: Arrival, silenceTenths: UInt32) {
        guard let seat = seats[voter], let readyAt = seat.readyAt else { return }
        let outlived = Duration.milliseconds(100 * Int64(silenceTenths)) - (isolated.at - readyAt)
        guard outlived > timing.interval else { return }
        let grace = outlived > timing.interval * 2 ? timing.restartGrace : timing.warmUp
        seats[voter]?.grace = max(seat.grace, grace)
    }

    private func awaits(_ voter: NodeID, isolated: Bool, at now: MonotonicInstant) -> Bool {
        guard let seat = seats[voter] else { return false }
        if let since = seat.notReadySince, now < since + timing.warmUp { return true }
        return isolated && seat.readyAt.map { now < $0 + seat.grace } ?? false
    }
}
