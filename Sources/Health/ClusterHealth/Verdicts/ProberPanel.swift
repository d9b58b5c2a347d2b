import RaftCore

/// Decides which probers vote, by judging each against the others.
///
/// A prober that reaches almost nothing cannot tell whether the targets have died or its own uplink has. It abstains while another prober
/// reaches clearly more. Otherwise it votes, so that targets which all probers have lost are down.
///
/// A prober without results is awaited, and counts with its last reach, in two cases:
///
/// - It runs and is not ready, for at most `RosterTiming.warmUp`.
/// - It still reached more an interval after the isolated one was cut off, for at most `RosterTiming.restartGrace`. So its restart causes
///   no false "down", and a prober that died together with the targets delays nothing.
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
        var ready: [(bit: UInt8, arrival: Arrival, reach: ProberReach)] = []
        var absent: [(seat: Seat, reach: ProberReach)] = []
        for (position, voter) in voters.prefix(UInt8.bitWidth).enumerated() {
            var seat = seats[voter] ?? Seat(readyAt: lastView, isolatedAt: lastView)
            let arrival = fresh.first { $0.report.observer == voter }
            if let arrival, arrival.report.isReady {
                let reach = ProberReach(arrival.report, of: roster)
                seat = Seat(reach: reach, readyAt: arrival.at, isolatedAt: reach.isIsolated ? now : seat.isolatedAt)
                ready.append((1 << UInt8(position), arrival, reach))
            } else {
                seat.notReadySince = seat.notReadySince ?? arrival?.at
                absent.append((seat, seat.reach ?? ProberReach(presumedFrom: roster)))
            }
            seats[voter] = seat
        }
        return ready.compactMap { bit, arrival, reach in
            let awaited = absent.filter { $0.reach.reached > reach.reached && awaits($0.seat, against: reach, of: arrival, at: now) }
            let others = ready.map(\.reach) + awaited.map(\.reach)
            if reach.isIsolated, others.contains(where: { $0.isClearlyMore(than: reach) }) { return nil }
            // After its uplink has returned, a prober needs a round of probes to learn that the targets are there.
            let wasIsolated = seats[arrival.report.observer]?.isolatedAt.map { now < $0 + timing.warmUp } ?? false
            return RosterRule.Place(
                bit: bit, report: arrival.report, ageTenths: (now - arrival.at).tenths, mayBeCutOff: wasIsolated,
                awaitsAnother: !awaited.isEmpty)
        }
    }

    private func awaits(_ seat: Seat, against reach: ProberReach, of arrival: Arrival, at now: MonotonicInstant) -> Bool {
        if let since = seat.notReadySince, now < since + timing.warmUp { return true }
        guard reach.isIsolated, let readyAt = seat.readyAt, now < readyAt + timing.restartGrace else { return false }
        return reach.silenceTenths > (arrival.at - readyAt + timing.interval).tenths
    }
}
