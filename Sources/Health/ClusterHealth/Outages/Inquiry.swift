/// The probes that the page of a target waits for, because its last results may be older than what has happened to its parent.
///
/// Each prober reads the `WantedProbe`s from its own view, and reports which ones it has answered. The leader's `OutageRound` ends an
/// inquiry once most probers have.
struct Inquiry: Equatable, Sendable {
    let subject: Subject
    /// The time of the round that began it.
    let askedAt: ClusterTime

    enum Subject: Sendable {
        /// They may have died with the target, and still count as up.
        case ancestors
        /// Its parent is up, but may have been away while the target's last probes failed.
        case target
    }
}

/// The wish for a probe of a target that begins after a round. As a prober's answer, it says that such a probe has had a clear result.
public struct WantedProbe: Equatable, Sendable {
    public let target: TargetID
    public let askedAt: ClusterTime

    public init(target: TargetID, askedAt: ClusterTime) {
        self.target = target
        self.askedAt = askedAt
    }
}

extension ClusterHealthView {
    /// The probes that pages wait for, ascending by target. Each target has only its latest request.
    ///
    /// - Complexity: O(open outages), and O(targets) while a page waits for a probe.
    public var wantedProbes: [WantedProbe] {
        guard let ledger = uptime?.targets else { return [] }
        var latest: [ClusterTime?] = []
        for index in ledger.open {
            guard let inquiry = ledger.tracks[index].details?.inquiry,
                let position = roster.position(of: TargetID(UInt32(truncatingIfNeeded: ledger.tracks[index].id)))
            else { continue }
            if latest.isEmpty { latest = roster.rows.map { _ in nil } }
            for asked in roster.subjects(of: inquiry, at: position) {
                latest[asked] = max(latest[asked] ?? inquiry.askedAt, inquiry.askedAt)
            }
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
