extension Outage.Details {
    /// Once a member has been up for this long, its earlier outages no longer reduce its `--alert.stopped-for`.
    private static let steadyMilliseconds: Int64 = 600_000

    /// For how many milliseconds this outage of a member is tolerated as a reboot. That is `--alert.stopped-for` minus the length of the
    /// member's recent outages. Without the subtraction, a member that keeps rebooting would never cause a page.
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
        // If `outages` has its maximum length, older outages may be missing from it. Assume that they have used up the remaining time.
        return outages?.count == Outage.maximumListed ? 0 : left
    }
}
