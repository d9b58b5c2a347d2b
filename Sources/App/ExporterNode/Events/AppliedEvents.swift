import ClusterHealth
import EventRecord
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments

/// Follows the node's published state, and tells what has changed in the view and who leads.
struct AppliedEvents {
    private var view: ClusterHealthView?
    private var leadership: (term: Term, name: String)?
    /// When the leader became known, while its event waits for the election's cause. That comes with one of its first rounds.
    private var untoldSince: Int64?
    private var latestTerm: Term?

    /// A leader of an earlier version tells no cause.
    private static let causeWaitMilliseconds: Int64 = 3_000

    mutating func events(upTo snapshot: ReplicaSnapshot, at now: Int64) -> [RecordedEvent] {
        defer { view = snapshot.view }
        return leaderEvents(snapshot, at: now) + (view.map { ViewChanges(from: $0, to: snapshot.view, now: now).events } ?? [])
    }

    private mutating func leaderEvents(_ snapshot: ReplicaSnapshot, at now: Int64) -> [RecordedEvent] {
        let status: RaftStatus = snapshot.status
        let name: String? = status.leader.flatMap { status.membership?.member($0)?.name }
        var events: [RecordedEvent] = []
        if let former = leadership, name == nil || former.term != status.term {
            events += election(nil)
            if name == nil { events.append(RecordedEvent(.node, "no leader is known", at: now)) }
            leadership = nil
        }
        if leadership == nil, let name {
            // A node that has only lost contact for a while has seen no election.
            let isKnown: Bool = latestTerm == status.term
            if isKnown { events.append(RecordedEvent(.node, "follows the leader \(name) again", at: now)) }
            (leadership, untoldSince, latestTerm) = ((status.term, name), isKnown ? nil : now, status.term)
        }
        guard let since = untoldSince else { return events }
        let cause: ElectionCause? = snapshot.view.electionCause(in: status.term)
        // A node that has just started finds a leader that may have been elected long ago.
        if view == nil, cause != nil, status.leader != status.id { untoldSince = nil }
        return cause != nil || now - since >= Self.causeWaitMilliseconds ? events + election(cause) : events
    }

    private mutating func election(_ cause: ElectionCause?) -> [RecordedEvent] {
        guard let leadership, let since = untoldSince.take() else { return [] }
        let document: ElectionDocument? = cause.map { ElectionDocument($0) }
        return [
            RecordedEvent(
                .leader, of: [leadership.name], "the leader of term \(leadership.term)",
                detail: document.map { ". \($0.text.dropLast())" } ?? "",
                fields: ["cause": document?.cause], at: since)
        ]
    }
}
