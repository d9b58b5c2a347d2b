/// Decides which rejected connections are worth a line in the log.
///
/// A peer that tries again every second must not fill the disk, and neither must a stranger that gives another name each time. So each kind
/// of rejection is logged once for each address, and all of them together have a budget.
struct RejectionLog {
    private var known: Set<Key> = []
    private var order: [Key] = []
    private let maximum: Int
    private var budget = LineBudget()

    /// One line is logged for each of these.
    struct Key: Hashable {
        /// The address without its port, which differs from attempt to attempt, for an inbound connection.
        let address: String
        /// Nil unless this node knows the name: a stranger may give any.
        let member: String?
        let kind: String
    }

    init(maximum: Int) { self.maximum = maximum }

    /// Whether to log this one: the first of its kind among the last `maximum` kinds. One that the budget holds back may be logged when it
    /// happens again.
    mutating func isNew(_ key: Key, at now: SuspendingClock.Instant) -> Bool {
        guard !known.contains(key), budget.allows(at: now) else { return false }
        known.insert(key)
        order.append(key)
        if order.count > maximum { known.remove(order.removeFirst()) }
        return true
    }
}

/// A number of lines for each minute. Others decide how often the events behind them happen.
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
