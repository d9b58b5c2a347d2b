import ProbeRuntime

// When a probe logs in to MySQL. With the account, each probe should, because the server counts every other connection as an error.
// Without the account, hardly any may: `connection_control` holds each refused login longer than the last, until the server is full.
extension DatabaseLessons {
    private static let pauseAfterRefusal: Duration = .seconds(3_600)
    /// The shortest time for which `connection_control` holds a connection.
    private static let shortestHold: Duration = .seconds(1)

    /// Decides what the next connection does. Returns nil if the probe must not connect, and counts the server as still full.
    ///
    /// `connection_control` also holds the logins that a full server turns away, and connections without a login. They would occupy the
    /// one connection that the server keeps for its administrator.
    mutating func planMySQL(at now: ContinuousClock.Instant) -> MySQLDialogue.Plan? {
        if let refusedAt, now < refusedAt + Self.pauseAfterRefusal { return .readGreeting(note: MySQLDialogue.missingAccount) }
        if login.takeTurn() { return .logIn(mayUseTLS: tls.takeTurn()) }
        guard !wasFull else { return nil }
        return .readGreeting(note: "the last login was late or failed. If this lasts, check the account as in docs/databases.md")
    }

    /// - Parameter duration: how long the connection has lasted.
    mutating func learn(from outcome: MySQLDialogue.Login, after duration: Duration, at now: ContinuousClock.Instant) {
        guard outcome != .notBegun else { return }
        let wasHeld: Bool = duration >= Self.shortestHold
        wasFull = outcome == .full || (wasFull && wasHeld && outcome == .unfinished)
        refusedAt = outcome == .refused ? now : nil
        if outcome == .needsTLS { tls.succeeded() }
        switch outcome {
        case .notBegun, .refused: break
        // After `barred`, the next greeting shows that somebody has lifted the block, probably after creating the account. Without a
        // login, the server would soon block the prober again.
        case .accepted, .barred: login.succeeded()
        case .full: if wasHeld { login.failed() } else { login.succeeded() }
        // A late login may be a refusal that the server holds, so it is not repeated with each probe either.
        case .unfinished, .needsTLS: login.failed()
        }
    }
}
