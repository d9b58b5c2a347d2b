extension Outage.Details {
    /// After a member has run for this long, its full `--alert.stopped-for` applies again.
    private static let steadyMilliseconds: Int64 = 600_000

    /// How long this outage of a member is tolerated as a reboot. Recent outages use up the same allowance, because otherwise a member that
    /// keeps rebooting would never page.
    ///
    /// - Parameters:
    ///   - whole: the milliseconds of `--alert.stopped-for`.
    ///   - outages: the member's latest outages, newest first.
    func excuse(of whole: UInt64, after outages: [Outage]?) -> UInt64 {
        guard reason == DownReason.stopped.label else { return 0 }
        var left: UInt64 = whole
        var next: WallTime = since
        for earlier in outages ?? [] {
            guard let end = earlier.end else { continue }
            guard next.milliseconds &- end.milliseconds < Self.steadyMilliseconds else { return left }
            left -= min(left, UInt64(clamping: earlier.downMilliseconds))
            next = earlier.start
        }
        // If the list is full, older outages that it omits may have used up the rest of the allowance.
        return outages?.count == Outage.maximumListed ? 0 : left
    }
}
