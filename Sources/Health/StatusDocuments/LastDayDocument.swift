/// A target's last 24 hours, which the status page draws as a strip.
public struct LastDayDocument: Codable, Equatable, Sendable {
    /// A character for each half hour, oldest first: `u` up, `m` maintenance, `n` no data, `-` not monitored. A half hour with downtime has
    /// a digit instead: `1` for less than a minute of downtime, `2` for less than ten minutes, and `3` for more.
    public var slots: String
    public var uptime: UptimeTotalsDocument

    public init(slots: String, uptime: UptimeTotalsDocument) {
        self.slots = slots
        self.uptime = uptime
    }
}
