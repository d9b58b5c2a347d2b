import ClusterHealth
import RaftCore
import WireFormat

/// One step of the view.
enum Committed: Equatable, Sendable {
    case entry(LogEntry)
    case snapshot(Snapshot)

    enum Result: Sendable {
        case noop
        case membership(Membership)
        case round(HealthRound, ClusterHealthView.ApplyOutcome)
        /// `keptHistory`: the former view's history was the longer one.
        case restored(keptHistory: Bool)
        /// The view is unchanged.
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

    /// Whether it changes which targets there are, or the states of more than so many. It decodes an entry to find out.
    func changesTargets(beyond limit: Int) -> Bool {
        guard case .entry(let entry) = self else { return true }
        guard case .command(let bytes) = entry.content else { return false }
        do {
            return try HealthRoundCoding.decode(bytes).roster.map { $0.change != nil || $0.verdicts.count > limit } ?? false
        } catch {
            // Applying it reports that.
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
