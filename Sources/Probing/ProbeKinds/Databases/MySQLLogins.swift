import ProbeRuntime

/// Decides when this process logs in to one MySQL or MariaDB server, and what its probes report in between.
///
/// The server blocks an address after 100 handshakes that break off. So each connection logs in, and waits for the response even after its
/// probe has timed out. The plugin `connection_control` holds each failed login a second longer than the last one, and a held login takes
/// one of the server's connections. So only one login is in flight, and logins pause while the server holds them.
///
/// A proxy may turn each connection that is given up before the greeting into a broken handshake, which a frozen server counts when it
/// thaws. So a connection waits for the greeting ever longer. It is still replaced, because the network may have dropped it, or the
/// proxy may have switched to another server. The last probe before a page has it replaced at once.
///
/// MaxScale locks out an address after some refused logins, and forgets them only after a minute without one. So after a lockout, each
/// refused login is followed by a pause.
struct MySQLLogins {
    typealias Instant = ContinuousClock.Instant

    /// Without the account, nothing resets the server's count of errors. So the failed handshakes must stay below 100 for good.
    var tls: TLSAttempts = TLSAttempts(mostSkipped: Int.max / 8)
    private(set) var obstacle: LoginObstacle?
    /// How far the login in flight has come, or else the latest login. Nil before the first.
    private(set) var stage: Stage?
    /// When the login in flight began, and the longest timeout among its probes. Nil while no login is in flight.
    private var flight: (began: Instant, timeout: Duration)?
    /// How many logins in a row have failed slowly.
    private var slowLogins: Int = 0
    /// How many logins in a row have waited for the greeting in vain.
    private var ungreetedLogins: Int = 0
    /// Whether a probe needs a newer connection than the one that waits for the greeting.
    private var isReplacementDue: Bool = false
    /// The pause after a refused login. It is zero until a lockout, and again after an accepted login.
    private var pauseAfterRefusal: Duration = .zero
    private var pausedUntil: Instant?
    /// What the server's latest response means, and when it came. A greeting does not count, because a full server greets too.
    private var latest: (verdict: DatabaseVerdict, at: Instant)?
    /// When a probe last needed `latest`, unless that is long ago. Later logins may be as slow, so `latest` must stay.
    private var verdictNeededAt: Instant?

    enum Stage: Equatable {
        case connecting
        case connected
        case greeted(at: Instant)
    }

    enum Plan: Equatable {
        case logIn
        /// The probe takes the result of the login in flight.
        case join
        /// The probe only checks that the port is open, and then reports `lastVerdict`.
        case knock
    }

    /// The shortest time for which `connection_control` holds a login.
    private static let shortestHold: Duration = .seconds(1)
    /// A short stall of the server can slow down this many logins, so they cause no pause.
    private static let toleratedSlowLogins: Int = 2
    /// A pause is this many times as long as the hold before it. So a full server's last connection is mostly free for its administrator.
    private static let pausePerHold: Int = 30
    /// The least time that a login waits for the greeting. A greeting that is already on its way would become a broken handshake.
    private static let shortestWaitForGreeting: Duration = .seconds(5)
    /// The longest wait for the greeting, for the first `earlyLogins`, which last half an hour, and for the later ones. Three probers
    /// behind one proxy so stay below the server's 100 errors for about an hour.
    private static let longestWaitForGreeting: (early: Duration, late: Duration) = (.seconds(80), .seconds(300))
    private static let earlyLogins: Int = 26
    /// The first and the longest `pauseAfterRefusal`. It doubles with each lockout, because several probers may share an address.
    private static let pausesAfterRefusal: ClosedRange<Duration> = .seconds(65)...(.seconds(520))
    /// How long a login waits for its response, and how much longer after each slow login.
    private static let waitForResponse: Duration = .seconds(30)
    private static let verdictLifetime: Duration = .seconds(600)

    /// Whether the server is healthy and no login is in flight, so that a new value can replace this one.
    var isBlank: Bool {
        let wasUp: Bool = latest.map { $0.verdict == .up() } ?? true
        let hasTrouble: Bool = slowLogins > 0 || obstacle != nil || !wasUp || stage == .connecting || stage == .connected
        return flight == nil && !hasTrouble && verdictNeededAt == nil && tls == MySQLLogins().tls
    }

    /// Whether the server has greeted the login in flight, and may be holding it.
    var isHeld: Bool { if flight != nil, case .greeted = stage { true } else { false } }

    /// Decides what a new probe does. After `Plan.logIn`, the caller must call `ended`.
    ///
    /// - Parameter lastChance: see `ProbeLessons.lastChance`.
    mutating func plan(timeout: Duration, lastChance: Instant? = nil, at now: Instant) -> Plan {
        if let pausedUntil, now < pausedUntil { return .knock }
        guard let current = flight else {
            flight = (now, max(timeout, Self.shortestWaitForGreeting))
            stage = .connecting
            if let needed = verdictNeededAt, now - needed > Self.verdictLifetime { verdictNeededAt = nil }
            return .logIn
        }
        if case .greeted(let time) = stage, now - time >= Self.shortestHold { return .knock }
        flight = (current.began, max(current.timeout, timeout))
        if let lastChance, stage == .connected, lastChance - current.began >= Self.shortestWaitForGreeting { isReplacementDue = true }
        return .join
    }

    /// Whether the login in flight must now close its connection, and open another one.
    mutating func takeReplacement(at now: Instant) -> Bool {
        guard exchange(&isReplacementDue, with: false), stage == .connected, let current = flight else { return false }
        flight = (now, current.timeout)
        stage = .connecting
        ungreetedLogins += 1
        return true
    }

    mutating func connected() { if stage == .connecting { stage = .connected } }

    mutating func greeted(at now: Instant) {
        stage = .greeted(at: now)
        ungreetedLogins = 0
        if obstacle == .blocked { obstacle = nil }
    }

    /// How much longer the login in flight may wait. It needs a limit, because the server may be gone without having closed the connection.
    func timeLeft(at now: Instant) -> Duration {
        if case .greeted(let time) = stage { return time + Self.waitForResponse * (slowLogins + 1) - now }
        return flight.map { $0.began + max($0.timeout, stage == .connected ? waitForGreeting : .zero) - now } ?? .zero
    }

    private var waitForGreeting: Duration {
        guard ungreetedLogins < Self.earlyLogins else { return Self.longestWaitForGreeting.late }
        return min(Self.shortestWaitForGreeting * (1 << ungreetedLogins), Self.longestWaitForGreeting.early)
    }

    /// Records the end of the login in flight.
    ///
    /// - Parameters:
    ///   - response: nil if the server has not responded.
    ///   - hold: how long ago the probe sent its last message, or zero if it has sent none.
    mutating func ended(with response: MySQLDialogue.Response?, after hold: Duration, at now: Instant) {
        let hasWaitedInVain: Bool = stage == .connected && response == nil && timeLeft(at: now) <= .zero
        if hasWaitedInVain { ungreetedLogins += 1 } else if response != nil { ungreetedLogins = 0 }
        flight = nil
        isReplacementDue = false
        if let response {
            latest = (response.verdict, now)
        } else if latest?.verdict == .up() {
            // The plugin does not hold the logins of a server that accepts them, so this server may hang.
            latest = nil
        }
        switch response {
        case .accepted: pauseAfterRefusal = .zero
        case .refused(let cause, _):
            obstacle = cause
            pausedUntil = now + pauseAfterRefusal
        case .lockedOut:
            obstacle = .missingAccount
            pauseAfterRefusal = min(max(pauseAfterRefusal * 2, Self.pausesAfterRefusal.lowerBound), Self.pausesAfterRefusal.upperBound)
            pausedUntil = now + pauseAfterRefusal
        case .failed, nil: break
        }
        // The plugin neither holds nor forgets anything for a connection that the server has not greeted.
        guard case .greeted = stage else { return }
        if response == .accepted { obstacle = nil }
        slowLogins = response != .accepted && hold >= Self.shortestHold ? slowLogins + 1 : 0
        guard slowLogins > Self.toleratedSlowLogins else { return }
        // Count no more than the plugin would hold by default, so that a long stall does not cause a far longer pause.
        pausedUntil = now + max(min(hold, Self.shortestHold * slowLogins) * Self.pausePerHold, pauseAfterRefusal)
    }

    /// Records that the server's port is closed. A server that restarts has forgotten the failed logins, so the pause ends.
    mutating func foundClosed() {
        pausedUntil = nil
        ungreetedLogins = 0
    }

    /// The verdict for a probe that has reached the server, but has no response of its own. Nil without a recent response.
    mutating func lastVerdict(at now: Instant) -> DatabaseVerdict? {
        verdictNeededAt = now
        return latest.flatMap { now - $0.at <= Self.verdictLifetime ? $0.verdict : nil }
    }
}
