/// Decides which rejected connections are worth a line in the log.
///
/// A peer that tries again every second must not fill the disk, and neither must a non-member that gives another name each time. So each
/// kind of rejection is logged once for each address, and `LineBudget` limits the total number of lines per minute.
struct RejectionLog {
    private var known: Set<Key> = []
    private var order: [Key] = []
    /// The latest texts that were logged with their advice.
    private var explained: [String] = []
    private let maximum: Int
    private var budget = LineBudget()

    /// What makes a rejection distinct. One line is logged for each key.
    struct Key: Hashable {
        /// The peer's address. For an inbound connection the port is left out, because it differs with each attempt.
        let address: String
        /// The peer's name, if it is a name that this node knows. Otherwise nil, because a non-member could claim a new name each time, and
        /// get a new line for each.
        let member: String?
        let kind: String
    }

    init(maximum: Int) { self.maximum = maximum }

    /// Whether to log a rejection: its key is not among the last `maximum` logged keys, and the budget allows a line. A rejection that the
    /// budget suppresses may be logged when it recurs.
    mutating func isNew(_ key: Key, at now: SuspendingClock.Instant) -> Bool {
        guard !known.contains(key), budget.allows(at: now) else { return false }
        known.insert(key)
        order.append(key)
        if order.count > maximum { known.remove(order.removeFirst()) }
        return true
    }

    /// Whether a line needs the whole text. The same refusal usually occurs in both directions, and its advice is needed only once.
    mutating func isUnexplained(_ text: String) -> Bool {
        guard !explained.contains(text) else { return false }
        explained = (explained + [text]).suffix(LineBudget.linesPerMinute)
        return true
    }
}

/// Limits the log lines per minute, for events whose rate other machines control.
struct LineBudget {
    private var minuteBegan: SuspendingClock.Instant?
    private var used = 0

    static let linesPerMinute = 30

    mutating func allows(at now: SuspendingClock.Instant) -> Bool {
        if minuteBegan.map({ now - $0 >= .seconds(60) }) ?? true {
            minuteBegan = now
            used = 0
        }
        guard used < LineBudget.linesPerMinute else { return false }
        used += 1
        return true
    }
}
