public import RaftCore

/// This node's failure detector for the other members, as a pure value.
///
/// The caller reports each contact, connection and refusal with the instant at which it happened, and calls `tick` once per interval. The
/// observer then says which members it has lost. The caller must pass in all received input before the next tick, so that after a stall,
/// this process does not declare members lost whose messages it has not read yet.
///
/// A member is lost
/// - by **silence**, when there has been no contact for `downAfter`. Only awake time counts, which is time in which this process was
///   running. `AwakeClock` measures it, and lengthens the timeout if this process's timers have been late.
/// - by **refusal**, when its connection broke at least `refusalDelay` of awake time ago, and a redial since then was refused.
///
/// Any contact or new connection ends both kinds of loss. A member is never lost within `downAfter` after the observer began to watch it,
/// because the observer may simply not have heard from it yet. A contact during that time is reported at once.
///
/// If the observer has lost a majority of the voters and then hears one of them again, all members get the same grace period. The
/// observer's own network may have been at fault, and its links to the other members then return one by one.
///
/// A member whose store was rolled back says that it "waits to heal", and cannot take part in Raft until it has healed. `report` treats
/// such a member as timed out, although `contacts` shows that it responds.
public struct Observer: Equatable, Sendable {
    public let configuration: ObserverConfiguration
    private var clock: AwakeClock
    /// The awake time of the latest input, in nanoseconds. It never decreases.
    private var latest: Int64 = 0
    private var watched = NodeMap<Watched>()
    private var voters: [NodeID] = []

    /// - Parameter startedAt: the instant of the process's own start, or any later one before its first input.
    public init(configuration: ObserverConfiguration = .standard, startedAt: MonotonicInstant) {
        self.configuration = configuration
        clock = AwakeClock(startedAt: startedAt, tickInterval: configuration.tickInterval, decayWindow: configuration.downAfter)
    }

    // MARK: - Inputs

    /// Replaces the set of members to watch. The observer keeps what it knows about remaining members, and has no opinion of new ones.
    ///
    /// - Parameters:
    ///   - members: the members to watch, in any order, without the observer itself.
    ///   - voters: all voters, including the observer if it is one.
    public mutating func watch(members: [NodeID], voters: [NodeID] = [], at now: MonotonicInstant) {
        advance(to: now)
        self.voters = voters
        var kept = NodeMap<Watched>()
        for member in members { kept[member] = watched[member] ?? Watched(since: latest) }
        watched = kept
    }

    /// Records that a message has arrived from the member.
    public mutating func contact(_ member: NodeID, at instant: MonotonicInstant) {
        advance(to: instant)
        if hasLost(member), voters.contains(member), voters.count(where: { !hasLost($0) }) < Quorum.majority(of: voters.count) {
            for other in watched.nodes { watched[other]?.reprieve(configuration, now: latest) }
        }
        watched[member]?.contact(at: clock.awake(at: instant))
    }

    /// Records that a connection to the member is established, which means that its hello has arrived.
    public mutating func connected(_ member: NodeID, at instant: MonotonicInstant) { contact(member, at: instant) }

    /// Records that the last connection to the member has closed.
    public mutating func disconnected(_ member: NodeID, at instant: MonotonicInstant) {
        advance(to: instant)
        watched[member]?.broke(at: clock.awake(at: instant))
    }

    /// Records a refused dial: the member's machine responds, but nothing listens on the port. A refusal counts only after a connection has
    /// broken, or before the first contact.
    public mutating func dialRefused(_ member: NodeID, at instant: MonotonicInstant) {
        advance(to: instant)
        watched[member]?.refused()
    }

    /// Records whether the member says that it waits to heal, because its store was rolled back. Call this before `contact` for the same
    /// frame.
    public mutating func said(by member: NodeID, waitsToHeal: Bool) { watched[member]?.said(waitsToHeal: waitsToHeal) }

    /// Handles one tick of the timer. Call this at `nextTick`.
    public mutating func tick(at instant: MonotonicInstant) {
        clock.tick(at: instant)
        advance(to: instant)
    }

    // MARK: - Queries

    /// The factor that stretches `downAfter`, in thousandths: 1000 while this observer meets its own deadlines, and at most 2000.
    public var timeoutFactorThousandths: UInt32 { clock.timeoutFactorThousandths }

    /// When to tick next: one interval after the last tick, or earlier if the result of `report` may change before then.
    public var nextTick: MonotonicInstant { min(clock.nextTick, nextChange ?? .never) }

    /// The earliest instant at which the report may change through the passage of time alone. Nil if it cannot.
    ///
    /// The result is exact within the current tick interval. A change after that may come earlier than predicted, because
    /// `timeoutFactorThousandths` may fall and shorten the timeout. So ask again after each tick.
    public var nextChange: MonotonicInstant? {
        var earliest: Int64?
        for (_, entry) in watched {
            guard let due = entry.nextChange(configuration, timeoutFactor: timeoutFactorThousandths, after: latest) else { continue }
            earliest = min(earliest ?? due, due)
        }
        return earliest.map(clock.earliest(awake:))
    }

    /// This observer's opinion of every other watched member, as of its latest input.
    public func report(observer: NodeID) -> ObserverReport {
        var report = ObserverReport(observer: observer)
        for (member, entry) in watched where member != observer {
            report.observations[member] = entry.reported(configuration, timeoutFactor: timeoutFactorThousandths, now: latest)
        }
        return report
    }

    /// Whether each member's process responds to this observer. Unlike in `report`, a member that waits to heal counts as reached if it
    /// responds.
    public var contacts: NodeMap<Observation> {
        var contacts: NodeMap<Observation> = NodeMap()
        for (member, entry) in watched {
            contacts[member] = entry.observation(configuration, timeoutFactor: timeoutFactorThousandths, now: latest)
        }
        return contacts
    }

    /// The members whose latest hello or ping said that they wait to heal.
    public var waitingToHeal: [NodeID] { watched.compactMap { $0.value.waitsToHeal ? $0.id : nil } }

    public func waitsToHeal(_ member: NodeID) -> Bool { watched[member]?.waitsToHeal ?? false }

    private func hasLost(_ member: NodeID) -> Bool {
        watched[member]?.observation(configuration, timeoutFactor: timeoutFactorThousandths, now: latest).isLost ?? false
    }

    private mutating func advance(to instant: MonotonicInstant) { latest = max(latest, clock.awake(at: instant)) }
}
