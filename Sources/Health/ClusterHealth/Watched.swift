import RaftCore

/// What an observer knows about one member. All instants are in nanoseconds of awake time.
struct Watched: Equatable, Sendable {
    /// When the observer began to watch the member.
    let since: Int64
    private var lastContact: Int64?
    private var brokenAt: Int64?
    private var refusedSinceBreak = false
    /// Whether the member has refused a dial before any contact. That happens if the member's process was already dead when this node
    /// started.
    private var refusedAtFirst: Bool = false
    /// The member does not count as lost before this instant, because this node's own links are only just returning.
    private var reprievedUntil: Int64?
    private var reprievesSinceContact: Int = 0
    /// If the member waits to heal its rolled-back store, the time of the last contact before it said so. Nil while the member does not
    /// wait. The value is kept when the member restarts.
    private var tookPartUntil: Int64?

    /// How often `reprieve` may grant a grace period without a contact in between. The limit ensures that a flapping link cannot hide a
    /// dead member.
    private static let maximumReprieves: Int = 3

    init(since: Int64) { self.since = since }

    /// Records a contact. A contact from before the connection broke does not cancel the break.
    mutating func contact(at instant: Int64) {
        lastContact = max(lastContact ?? instant, instant)
        reprievedUntil = nil
        reprievesSinceContact = 0
        guard let broken = brokenAt, instant >= broken else { return }
        brokenAt = nil
        refusedSinceBreak = false
    }

    mutating func broke(at instant: Int64) {
        guard brokenAt == nil else { return }
        brokenAt = instant
    }

    mutating func refused() {
        if brokenAt != nil { refusedSinceBreak = true }
        if lastContact == nil { refusedAtFirst = true }
    }

    var waitsToHeal: Bool { tookPartUntil != nil }

    mutating func said(waitsToHeal: Bool) { tookPartUntil = waitsToHeal ? tookPartUntil ?? lastContact ?? since : nil }

    /// Grants the member a grace period of `down-after` to reconnect, during which it does not count as lost.
    mutating func reprieve(_ configuration: ObserverConfiguration, now: Int64) {
        guard !isReprieved(now: now), reprievesSinceContact < Watched.maximumReprieves else { return }
        reprievedUntil = now + configuration.downAfterNanoseconds
        reprievesSinceContact += 1
    }

    /// The opinion that goes into the observer's report. It differs from `observation` only for a member that responds but waits to heal.
    /// The observer has no opinion of that member until `down-after` has passed, and then reports it as timed out.
    func reported(_ configuration: ObserverConfiguration, timeoutFactor: UInt32, now: Int64) -> Observation {
        let contact: Observation = observation(configuration, timeoutFactor: timeoutFactor, now: now)
        guard contact == .reaching, let due = absenceDue(configuration, timeoutFactor: timeoutFactor) else { return contact }
        return now >= due ? .lostBySilence : .noOpinion
    }

    /// Whether the member's process responds to the observer, regardless of whether the member waits to heal.
    func observation(_ configuration: ObserverConfiguration, timeoutFactor: UInt32, now: Int64) -> Observation {
        let heard: Observation = heard(configuration, timeoutFactor: timeoutFactor, now: now)
        guard heard.isLost else { return heard }
        if isReprieved(now: now) { return .noOpinion }
        // If a dial was refused before the first contact, report the refusal as the reason. Such a refusal does not make the member lost
        // any sooner, because the member may still be starting.
        return refusedAtFirst && lastContact == nil ? .lostByRefusal : heard
    }

    private func isReprieved(now: Int64) -> Bool { reprievedUntil.map { now < $0 } ?? false }

    private func heard(_ configuration: ObserverConfiguration, timeoutFactor: UInt32, now: Int64) -> Observation {
        if let due = refusalDue(configuration), now >= due { return mayLose(configuration, now: now) ? .lostByRefusal : .noOpinion }
        if now >= silenceDue(configuration, timeoutFactor: timeoutFactor) { return .lostBySilence }
        return lastContact == nil ? .noOpinion : .reaching
    }

    /// The earliest instant after `instant` at which `reported` may change through the passage of time alone. Nil if there is none.
    func nextChange(_ configuration: ObserverConfiguration, timeoutFactor: UInt32, after instant: Int64) -> Int64? {
        var earliest: Int64?
        func note(_ due: Int64?) {
            if let due, due > instant { earliest = min(earliest ?? due, due) }
        }
        note(silenceDue(configuration, timeoutFactor: timeoutFactor))
        let refusal: Int64? = refusalDue(configuration)
        note(refusal)
        note(reprievedUntil)
        note(absenceDue(configuration, timeoutFactor: timeoutFactor))
        if refusal != nil { note(firstOpinionDue(configuration)) }
        return earliest
    }

    private func silenceDue(_ configuration: ObserverConfiguration, timeoutFactor: UInt32) -> Int64 {
        (lastContact ?? since) + configuration.downAfterNanoseconds / 1_000 * Int64(timeoutFactor)
    }

    private func absenceDue(_ configuration: ObserverConfiguration, timeoutFactor: UInt32) -> Int64? {
        tookPartUntil.map { $0 + configuration.downAfterNanoseconds / 1_000 * Int64(timeoutFactor) }
    }

    private func refusalDue(_ configuration: ObserverConfiguration) -> Int64? {
        guard let brokenAt, refusedSinceBreak else { return nil }
        return brokenAt + configuration.refusalDelay.wholeNanoseconds
    }

    private func firstOpinionDue(_ configuration: ObserverConfiguration) -> Int64 { since + configuration.downAfterNanoseconds }

    private func mayLose(_ configuration: ObserverConfiguration, now: Int64) -> Bool { now >= firstOpinionDue(configuration) }
}
