/// Chooses the rows to delete when the record is full. The caller passes all rows twice, oldest first, so that they need not be held in
/// memory.
///
///     for row in rows { eviction.count(row) }
///     eviction.decide(excess: 0.01)
///     let doomed = rows.filter { eviction.takes($0) }
///
/// Each row belongs to a `Tier`. Rows are deleted from the least valuable tier that takes more space than its `Tier.reserve`. Within that
/// tier, the owners (`EventRow.owner`) with the most rows lose their oldest rows. Owners are compared by rows and not by bytes, because the
/// large row of a mass outage is still only one event for each of its targets.
struct Eviction {
    private var shares: [Tier: [String: Share]] = [:]
    private var chosen: Tier = .loneProbes
    /// How many rows of the chosen tier each owner may keep. An owner is usually the target or member that the event is about
    /// (`EventRow.owner`).
    private var level: Int64 = 0
    private var bytesToFree: Int64 = 0

    /// The classes of rows, from the least to the most valuable.
    enum Tier: CaseIterable {
        case loneProbes, crowdProbes, oldDecisions, recentDecisions
        /// Recent commands, and recent rows with a shared owner, such as mass outages, changes of the list and gaps. These rows have only a
        /// few owners, so each owner has many rows. In a tier with other rows, they would therefore be deleted before the rows of thousands
        /// of noisy targets.
        case landmarks

        /// How many eighths of the record this tier may keep, even if more valuable tiers need room. Without a reserve, the verdicts of
        /// noisy targets would push out the history of a quiet target.
        fileprivate var reserve: Int64 {
            switch self {
            case .loneProbes, .oldDecisions: 2
            case .crowdProbes, .recentDecisions: 1
            case .landmarks: 0
            }
        }
    }

    struct Row {
        let owner: String
        let bytes: Int64
        let tier: Tier

        init(owner: String, bytes: Int64, isProbe: Bool, isCommand: Bool, isRecent: Bool) {
            self.owner = owner
            self.bytes = bytes
            let isShared: Bool = owner.hasPrefix(EventRow.sharedPrefix)
            let probes: Tier = isShared ? .crowdProbes : .loneProbes
            let recent: Tier = isShared || isCommand ? .landmarks : .recentDecisions
            tier = isProbe ? probes : isRecent ? recent : .oldDecisions
        }
    }

    private struct Share {
        var rows: Int64 = 0
        var bytes: Int64 = 0

        mutating func add(_ row: Row) {
            rows += 1
            bytes += row.bytes
        }
    }

    /// How long a row counts as recent. With three days, Friday night is still recent on Monday.
    static let recentMilliseconds: Int64 = 3 * 86_400_000

    mutating func count(_ row: Row) { shares[row.tier, default: [:]][row.owner, default: Share()].add(row) }

    /// - Parameter excess: the part of the record that is above its limit, from 0 to 1.
    mutating func decide(excess: Double) {
        let sizes: [Tier: Int64] = shares.mapValues { $0.values.reduce(0) { $0 + $1.bytes } }
        let total: Int64 = sizes.values.reduce(0, +)
        // Free at least a twentieth of the record at a time. Each eviction reads all rows, so evictions should be rare.
        let goal: Int64 = Int64(Double(total) * max(0.05, excess / 2)) + 1
        func surplus(_ tier: Tier) -> Int64 { sizes[tier, default: 0] - (total - goal) / 8 * tier.reserve }
        chosen = Tier.allCases.first { surplus($0) > goal / 2 } ?? Tier.allCases.max { surplus($0) < surplus($1) } ?? chosen
        bytesToFree = min(goal, surplus(chosen))
        let owners: [Share] = Array(shares[chosen, default: [:]].values)
        var tooHigh: Int64 = owners.map(\.rows).max() ?? 0
        while tooHigh - level > 1 {
            let middle: Int64 = (level + tooHigh) / 2
            var freed: Int64 = 0
            for share in owners where share.rows > middle { freed += share.bytes / share.rows * (share.rows - middle) }
            if freed >= bytesToFree { level = middle } else { tooHigh = middle }
        }
    }

    mutating func takes(_ row: Row) -> Bool {
        guard bytesToFree > 0, row.tier == chosen, shares[chosen]?[row.owner]?.rows ?? 0 > level else { return false }
        shares[chosen]?[row.owner]?.rows -= 1
        bytesToFree -= row.bytes
        return true
    }
}
