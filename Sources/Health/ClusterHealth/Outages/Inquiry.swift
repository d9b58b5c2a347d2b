/// A request for new probes. A target's page waits for their results, because the target's parent may have failed or recovered since the
/// last probes.
///
/// Each prober reads the `WantedProbe`s from its own view, and reports which ones it has completed. Once most probers have completed them,
/// the leader ends the inquiry through `OutageRound.responded`.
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

/// A request for a new probe of a target. The probe must begin after the round at `askedAt`. Once the probe has a clear result, the prober
/// lists this request in `TargetReport.responses`.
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

    /// When the parents that are down were last asked for. `wantedProbes` reads no other time.
    var lastRepeat: ClusterTime? {
        clusterTime.map { ClusterTime(milliseconds: $0.milliseconds - $0.milliseconds % Self.repeatMilliseconds) }
    }

    /// The probes that pages wait for, ascending by target. Each target has only its latest request.
    ///
    /// While the pages of targets wait for a parent that is down, that parent is probed every 15 s. Suppose that a gateway is probed
    /// hourly, and an extra probe finds it down during a short outage. Without the repeats, the gateway would count as down for up to an
    /// hour, and the pages of the targets that depend on it would wait just as long.
    ///
    /// - Complexity: O(open outages), and O(targets) while a page waits for a probe or a parent.
    public var wantedProbes: [WantedProbe] {
        guard let ledger = uptime?.targets, let repeated = lastRepeat else { return [] }
        var latest: [ClusterTime?] = []
        func want(_ position: Int, at askedAt: ClusterTime) {
            if latest.isEmpty { latest = targetSet.rows.map { _ in nil } }
            latest[position] = max(latest[position] ?? askedAt, askedAt)
        }
        for index in ledger.open {
            guard let details = ledger.tracks[index].details, details.isBehind || details.awaitsProbes,
                let position = targetSet.position(of: TargetID(UInt32(truncatingIfNeeded: ledger.tracks[index].id)))
            else { continue }
            if let inquiry = details.inquiry {
                for asked in targetSet.subjects(of: inquiry, at: position) { want(asked, at: inquiry.askedAt) }
            }
            guard details.isBehind, let parent = targetSet.dependencies.parent(of: position) else { continue }
            // Skip a parent whose own parent is down, because a host behind a dead gateway cannot respond.
            if targetSet.dependencies.parent(of: parent).map(targetSet.isDown(at:)) != true { want(parent, at: repeated) }
        }
        return zip(targetSet.rows, latest).compactMap { row, time in time.map { WantedProbe(target: row.id, askedAt: $0) } }
    }
}

extension TargetSet {
    /// The positions of the targets to probe for `inquiry`, which belongs to the outage of the target at `position`.
    func subjects(of inquiry: Inquiry, at position: Int) -> [Int] {
        inquiry.subject == .ancestors ? dependencies.ancestors(of: position) : [position]
    }
}
