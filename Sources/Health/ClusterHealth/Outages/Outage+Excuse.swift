extension Outage.Details {
    /// After running for this long, a member has the whole of `--alert.stopped-for` again.
    private static let steadyMilliseconds: Int64 = 600_000

    /// How long this outage of a member may pass for a reboot. The times away add up, or a member that keeps rebooting would never page.
    ///
    /// - Parameters:
    ///   - whole: the milliseconds of `--alert.stopped-for`.
    ///   - outages: the member's latest ones, newest first.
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
        // The history does not list the older ones, which may have used up the rest.
        return outages?.count == Outage.maximumListed ? 0 : left
    }
}
