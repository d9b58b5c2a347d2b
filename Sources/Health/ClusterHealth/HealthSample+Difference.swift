extension HealthSample {
    /// The age at which a replicated sample is replaced by a newer sample even if nothing has changed. The age is measured by the member's
    /// own clock.
    ///
    /// This bounds how far `quorum_member_report_timestamp_seconds` lags behind for a member whose figures are steady.
    public static let maximumAgeMilliseconds: Int64 = 15_000

    /// Whether this sample differs enough from the member's replicated sample to be worth replicating.
    ///
    /// Host figures count only if they have changed by a minimum amount: CPU usage by one percentage point, load by 0.1, and free memory or
    /// disk space by 1 % of the total. A change of a Raft counter is enough, except for the applied index, which changes with every round.
    /// Unknown fields of a later version do not count, because they might change all the time. The time of measurement counts once it
    /// differs by `maximumAgeMilliseconds` in either direction. Any change of the other fields counts.
    ///
    /// - Parameter other: the sample that is already replicated. If it is nil, the result is true.
    public func differsMeaningfully(from other: HealthSample?) -> Bool {
        guard let other else { return true }
        return version != other.version || featureLevel != other.featureLevel || stopping != other.stopping
            || degradedReasons != other.degradedReasons || modulesDigest != other.modulesDigest || windowsDigest != other.windowsDigest
            || reachesAlertmanager != other.reachesAlertmanager || hasHandedOver != other.hasHandedOver || setup != other.setup
            || findings != other.findings || areFindingsPending != other.areFindingsPending
            || resources.movedMeaningfully(from: other.resources) || RaftCounters.differ(raft, other.raft)
            || distance(measuredAt.milliseconds, other.measuredAt.milliseconds) >= UInt64(HealthSample.maximumAgeMilliseconds)
    }
}

extension HealthSample.RaftCounters {
    fileprivate static func differ(_ one: Self?, _ other: Self?) -> Bool {
        guard let one, let other else { return (one == nil) != (other == nil) }
        return one.term != other.term || one.electionsStarted != other.electionsStarted || one.electionsWon != other.electionsWon
    }
}

extension HealthSample.Resources {
    fileprivate func movedMeaningfully(from other: Self) -> Bool {
        bootTime != other.bootTime || memoryTotalBytes != other.memoryTotalBytes
            || moved(cpuUsageMillionths.map(UInt64.init), other.cpuUsageMillionths.map(UInt64.init), by: 10_000)
            || moved(load1Thousandths, other.load1Thousandths, by: 100)
            || moved(memoryAvailableBytes, other.memoryAvailableBytes, by: (memoryTotalBytes ?? 0) / 100)
            || filesystemsMoved(from: other.filesystems)
    }

    private func filesystemsMoved(from other: [HealthSample.Filesystem]) -> Bool {
        guard filesystems.count == other.count else { return true }
        return zip(filesystems, other).contains { now, before in
            now.mountpoint != before.mountpoint || now.sizeBytes != before.sizeBytes
                || moved(now.availableBytes, before.availableBytes, by: now.sizeBytes / 100)
        }
    }
}

/// Whether a number has appeared, disappeared, or moved by at least `threshold`. With a threshold of zero, every change counts.
private func moved(_ now: UInt64?, _ before: UInt64?, by threshold: UInt64) -> Bool {
    guard let now, let before else { return (now == nil) != (before == nil) }
    return now != before && max(now, before) - min(now, before) >= threshold
}

private func distance(_ one: Int64, _ other: Int64) -> UInt64 {
    one > other ? UInt64(bitPattern: one &- other) : UInt64(bitPattern: other &- one)
}
