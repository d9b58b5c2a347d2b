import ProbeRuntime

// When a probe logs in to MySQL. With the account, each probe should, because the server counts every other connection as an error.
// Without the account, hardly any may: `connection_control` holds each refused login longer than the last, until the server is full.
extension DatabaseLessons {
    private static let pauseAfterRefusal: Duration = .seconds(3_600)

    /// Decides what the next connection does.
    mutating func planMySQL(at now: ContinuousClock.Instant) -> MySQLDialogue.Plan {
        if let refusedAt, now < refusedAt + Self.pauseAfterRefusal { return .readGreeting(note: MySQLDialogue.missingAccount) }
        guard login.takeTurn() else {
            return .readGreeting(note: "the last login did not succeed. Check the account, as in docs/databases.md")
        }
        return .logIn(mayUseTLS: tls.takeTurn())
    }

    mutating func learn(from outcome: MySQLDialogue.Login, usedTLS: Bool, at now: ContinuousClock.Instant) {
        if usedTLS || outcome == .needsTLS { tls.succeeded() }
        switch outcome {
        case .notBegun: break
        // After `barred`, the next greeting shows that somebody has lifted the block, probably after creating the account. Without a
        // login, the server would soon block the prober again.
        case .accepted, .barred:
            refusedAt = nil
            login.succeeded()
        // A late login may be a refusal that the server delays, so it is not repeated with each probe either.
        case .unfinished, .needsTLS: login.failed()
        case .refused: refusedAt = now
        }
    }
}
