import RaftCore

/// Keeps a problem that comes and goes from filling the log, such as a disk whose writes take about an election timeout.
///
/// The problem's first start and end are logged at once, and so is its first relapse. After that, nothing is logged until the problem has
/// stayed away for a minute. So the log's last line never says that a present problem is over.
struct RelapseLog {
    private var states: [Subject: State] = [:]

    enum Subject: Hashable {
        case slowDisk
        case degraded(NodeID)
    }

    private enum State {
        case present(isRelapse: Bool)
        /// The problem has ended. `heldLine` is the postponed log line about its end, or nil if that line has been logged.
        case absent(since: MonotonicInstant, heldLine: String?)
    }

    private static let calm: Duration = .seconds(60)

    /// Returns whether to log that the problem has begun.
    mutating func began(_ subject: Subject) -> Bool {
        switch states[subject] {
        case nil:
            states[subject] = .present(isRelapse: false)
            return true
        case .present: return false
        case .absent(_, let heldLine):
            states[subject] = .present(isRelapse: true)
            return heldLine == nil
        }
    }

    /// Records that the problem has ended, and returns `line` if it should be logged now. If the problem was a relapse, the line is
    /// postponed, and `takeHeldLines` returns it later.
    mutating func ended(_ subject: Subject, line: String, at now: MonotonicInstant) -> String? {
        guard case .present(let isRelapse) = states[subject] else { return nil }
        states[subject] = .absent(since: now, heldLine: isRelapse ? line : nil)
        return isRelapse ? nil : line
    }

    /// Whether the problem is present, or has been within the last minute.
    func knows(_ subject: Subject) -> Bool { states[subject] != nil }

    /// Forgets a problem and its postponed line. Call this when a newer log line makes the problem obsolete, for example when a degraded
    /// member goes down.
    mutating func forget(_ subject: Subject) { states[subject] = nil }

    /// Forgets the problems that have stayed away for a minute, and returns the lines that were held back about their ends.
    mutating func takeHeldLines(at now: MonotonicInstant) -> [String] {
        var lines: [String] = []
        for case (let subject, .absent(let since, let heldLine)) in states where now - since >= Self.calm {
            forget(subject)
            if let heldLine { lines.append("\(heldLine): the problem has stayed away for a minute") }
        }
        return lines.sorted()
    }
}
