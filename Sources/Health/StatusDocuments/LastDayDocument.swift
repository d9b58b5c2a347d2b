/// A target's last 24 hours, for the strips of the status page.
public struct LastDayDocument: Codable, Equatable, Sendable {
    /// A letter for each half hour, oldest first: `u` up, `m` maintenance, `n` no data, `-` not monitored. With downtime it is `1` below a
    /// minute, `2` below ten minutes, and otherwise `3`.
    public var slots: String
    public var uptime: UptimeTotalsDocument

    public init(slots: String, uptime: UptimeTotalsDocument) {
        self.slots = slots
        self.uptime = uptime
    }
}
