import ClusterHealth
import RaftCore
import WireFormat

/// A committed entry or a leader's snapshot, which is to be applied to the view.
enum Committed: Equatable, Sendable {
    case entry(LogEntry)
    case snapshot(Snapshot)

    enum Result: Sendable {
        case noop
        case membership(Membership)
        case round(HealthRound, ClusterHealthView.ApplyOutcome)
        /// A snapshot has replaced the view. `keptHistory` is true if the old view had more uptime history than the snapshot, and that
        /// history was carried over.
        case restored(keptHistory: Bool)
        /// The entry or snapshot could not be decoded, so the view is unchanged.
        case unreadable(String)
    }

    var size: Int {
        switch self {
        case .entry(let entry): entry.size
        case .snapshot(let snapshot): snapshot.bytes.count
        }
    }

    func apply(to view: inout ClusterHealthView) -> Result {
        switch self {
        case .entry(let entry): Committed.apply(entry, to: &view)
        case .snapshot(let snapshot): Committed.restore(snapshot, over: &view)
        }
    }

    /// Whether applying this value may change the target set, or the verdicts of more than `limit` targets. It is always true for a
    /// snapshot. An entry is decoded to find out.
    func changesTargets(beyond limit: Int) -> Bool {
        guard case .entry(let entry) = self else { return true }
        guard case .command(let bytes) = entry.content else { return false }
        do {
            return try HealthRoundCoding.decode(bytes).targetSet.map { $0.change != nil || $0.verdicts.count > limit } ?? false
        } catch {
            // The decoding error is reported when the entry is applied.
            return false
        }
    }

    private static func apply(_ entry: LogEntry, to view: inout ClusterHealthView) -> Result {
        switch entry.content {
        case .noop: return .noop
        case .membership(let membership):
            view.apply(membership)
            return .membership(membership)
        case .command(let bytes):
            do {
                let round: HealthRound = try HealthRoundCoding.decode(bytes)
                return .round(round, view.apply(round))
            } catch {
                return .unreadable("entry \(entry.index) holds a round this version cannot read: \(error)")
            }
        }
    }

    private static func restore(_ snapshot: Snapshot, over view: inout ClusterHealthView) -> Result {
        let former: ClusterHealthView = view
        do {
            view = try SnapshotCoding.decode(snapshot.bytes)
        } catch {
            return .unreadable("snapshot \(snapshot.position) holds a state this version cannot read: \(error)")
        }
        return .restored(keptHistory: view.keepOlderHistory(of: former))
    }
}
