import ClusterHealth
import StatusDocuments

extension LastDayDocument {
    private static let slotMilliseconds: Int64 = 30 * 60_000

    /// Describes the target's last 24 hours. Returns nil while the view has no history.
    init?(_ status: TargetStatus, _ view: ClusterHealthView) {
        guard let ledger = view.uptime?.targets else { return nil }
        let id: UInt64 = UInt64(status.id.rawValue)
        let day: UptimeTotals = ledger.totals(of: id, last: UptimeWindow.day.milliseconds)
        let slots: String = Self.slots(0..<UptimeWindow.day.milliseconds / Self.slotMilliseconds, day) { slots in
            ledger.totals(of: id, ages: slots.lowerBound * Self.slotMilliseconds..<slots.upperBound * Self.slotMilliseconds)
        }
        self.init(slots: slots, uptime: UptimeTotalsDocument(day))
    }

    /// Returns one letter for each slot, oldest first. It halves the range until each part is in one state, because most targets are up all
    /// day, and each call of `totals` reads the target's whole history.
    ///
    /// - Parameter range: the slots to describe. Slot 0 is the newest.
    private static func slots(_ range: Range<Int64>, _ sum: UptimeTotals, totals: (Range<Int64>) -> UptimeTotals) -> String {
        let isUniform: Bool = [sum.up, sum.down, sum.maintenance, sum.noData].contains(Int64(range.count) * slotMilliseconds)
        if range.count == 1 || isUniform || sum.length == 0 { return String(repeating: letter(sum), count: range.count) }
        let middle: Int64 = range.lowerBound + Int64(range.count / 2)
        let newer: UptimeTotals = totals(range.lowerBound..<middle)
        var older: UptimeTotals = sum
        older -= newer
        return slots(middle..<range.upperBound, older, totals: totals) + slots(range.lowerBound..<middle, newer, totals: totals)
    }

    /// The letter that shows a half-hour slot's state. Any downtime marks the slot as down. The slot counts as "no data" only if data is
    /// missing for over a minute or for most of the recorded time, because each new target lacks data for its first seconds.
    private static func letter(_ sum: UptimeTotals) -> Character {
        if sum.down > 0 { return sum.down < 60_000 ? "1" : sum.down < 600_000 ? "2" : "3" }
        if sum.noData > min(60_000, max(0, sum.up + sum.maintenance)) { return "n" }
        return sum.maintenance > 0 ? "m" : sum.up > 0 ? "u" : "-"
    }
}
