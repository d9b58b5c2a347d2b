import ClusterHealth
import HealthTwin
import RaftCore
import WireFormat

/// The view at each index, held against a twin that reads the committed entries and decides for itself.
struct ViewOracle {
    private var twin = ViewTwin()
    /// The twin has applied the entries through here.
    private var applied = LogIndex.zero
    /// Committed entries that the twin has not applied yet.
    private var waiting: [LogEntry] = []

    /// Entries were committed.
    mutating func committed(_ entries: [LogEntry]) { waiting += entries }

    /// A node is the first to have applied everything through an index.
    mutating func reached(_ index: LogIndex, _ view: ClusterHealthView, by id: NodeID) throws(Violation) {
        guard index > applied else { return }
        for entry in waiting where entry.index <= index { try apply(entry) }
        waiting.removeAll { $0.index <= index }
        applied = index
        if let difference = twin.difference(from: view) {
            throw Violation("view-twin", "the view of \(id) at \(index) has \(difference)")
        }
    }

    private mutating func apply(_ entry: LogEntry) throws(Violation) {
        switch entry.content {
        case .noop: break
        case .membership(let membership): twin.apply(membership)
        case .command(let bytes):
            do throws(WireFormatError) {
                _ = twin.apply(try HealthRoundCoding.decode(bytes))
            } catch {
                throw Violation("view-twin", "entry \(entry.index) cannot be read: \(error)")
            }
        }
    }
}
