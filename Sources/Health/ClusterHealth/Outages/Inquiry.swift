/// A request for new probes that a target's page waits for. The page cannot rest on the existing results, because the target's parent may
/// have failed or recovered since those probes.
///
/// Each prober reads the `WantedProbe`s from its own view, and reports which ones it has completed. The leader's `OutageRound` ends the
/// inquiry once most probers have completed them.
struct Inquiry: Equatable, Sendable {
    let subject: Subject
    /// The time of the round that began the inquiry.
    let askedAt: ClusterTime

    enum Subject: Sendable {
        /// Probe the target's ancestors. They may have died together with the target, and still count as up.
        case ancestors
        /// Probe the target itself. Its parent is up, but may have been down when the target's last probes failed.
        case target
    }
}

/// A request for a new probe of a target. The probe must begin after the round at `askedAt`. A prober repeats the request in its report
/// once the probe has had a clear result.
public struct WantedProbe: Equatable, Sendable {
    public let target: TargetID
    public let askedAt: ClusterTime

    public init(target: TargetID, askedAt: ClusterTime) {
        self.target = target
        self.askedAt = askedAt
    }
}

extension ClusterHealthView {
    private static let repeatMilliseconds: UInt64 = 15_000

    /// The probes that pages wait for, ascending by target. Each target has only its latest request.
    ///
    /// A parent is probed repeatedly while targets wait behind it. Without that, an extra probe could find an hourly probed gateway down
    /// during a short outage. The gateway would then count as down until its next regular probe, and its targets would wait as long.
    ///
    /// - Complexity: O(open outages), and O(targets) while a page waits for a probe or a parent.
    public var wantedProbes: [WantedProbe] {
        guard let ledger = uptime?.targets, let time = clusterTime else { return [] }
        var latest: [ClusterTime?] = []
        func want(_ position: Int, at askedAt: ClusterTime) {
            if latest.isEmpty { latest = roster.rows.map { _ in nil } }
            latest[position] = max(latest[position] ?? askedAt, askedAt)
        }
        let repeated: ClusterTime = ClusterTime(milliseconds: time.milliseconds - time.milliseconds % Self.repeatMilliseconds)
        for index in ledger.open {
            guard let details = ledger.tracks[index].details, details.isBehind || details.awaitsProbes,
                let position = roster.position(of: TargetID(UInt32(truncatingIfNeeded: ledger.tracks[index].id)))
            else { continue }
            if let inquiry = details.inquiry {
                for asked in roster.subjects(of: inquiry, at: position) { want(asked, at: inquiry.askedAt) }
            }
            guard details.isBehind, let parent = roster.dependencies.parent(of: position) else { continue }
            // Skip a parent whose own parent is down, because a host behind a dead gateway cannot respond.
            if roster.dependencies.parent(of: parent).map(roster.isDown(at:)) != true { want(parent, at: repeated) }
        }
        return zip(roster.rows, latest).compactMap { row, time in time.map { WantedProbe(target: row.id, askedAt: $0) } }
    }
}

extension Roster {
    /// The positions of the targets that must be probed for the inquiry of one target.
    func subjects(of inquiry: Inquiry, at position: Int) -> [Int] {
        inquiry.subject == .ancestors ? dependencies.ancestors(of: position) : [position]
    }
}
