public import ClusterHealth
public import ProbeRuntime
import RaftCore

/// The latest probe of each target.
public struct ProbeMeasurements: Sendable {
    /// Ascending.
    public private(set) var ids: [TargetID] = []
    /// At the same positions.
    private var entries: [Entry] = []

    /// A result behind one reference, so that copying the table is cheap.
    final class Latest: Sendable {
        let result: ProbeResult

        init(_ result: ProbeResult) { self.result = result }
    }

    private struct Entry {
        var latest: Latest?
        var timing: TargetTiming
        var certificate: (expiry: Int64, shownAt: MonotonicInstant)?
    }

    /// Nil until its first probe has ended.
    /// - Complexity: O(log n)
    public func result(of target: TargetID) -> ProbeResult? { ids.position(of: target).flatMap { entries[$0].latest?.result } }

    /// With the timeout of its module on this node.
    /// - Complexity: O(log n)
    public func timing(of target: TargetID) -> TargetTiming? { ids.position(of: target).map { entries[$0].timing } }

    /// When the first of a target's certificates expires, in seconds since 1970; nil when it is not known.
    /// - Complexity: O(log n)
    public func certificateEnd(of target: TargetID) -> Int64? { ids.position(of: target).flatMap { entries[$0].certificate?.expiry } }

    /// Takes another list. Targets that stay keep their results.
    mutating func keep(_ wanted: [TargetID], timings: [TargetTiming]) {
        entries = zip(wanted, timings).map { id, timing in
            let known = ids.position(of: id).map { entries[$0] }
            return Entry(latest: known?.latest, timing: timing, certificate: known?.certificate)
        }
        ids = wanted
    }

    mutating func record(_ latest: Latest, of target: TargetID) {
        guard let position = ids.position(of: target) else { return }
        entries[position].latest = latest
        let now = latest.result.ended
        if let expiry = latest.result.certificateExpiry {
            entries[position].certificate = (expiry, now)
        } else if let shownAt = entries[position].certificate?.shownAt, now - shownAt > entries[position].timing.interval * 2 {
            // It may have another one by now, which this prober cannot see.
            entries[position].certificate = nil
        }
    }
}
