import ClusterHealth
import EventRecord
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments
import WireFormat

/// Derives timeline events from the node's published snapshots. This type reports leader changes itself. For all other events, it passes
/// the view after each log entry to `ViewStory`.
struct AppliedEvents {
    private(set) var story: ViewStory
    /// The term of the last leader that this node has known.
    private var followedTerm: Term?
    private var hasLeader: Bool = false
    /// The last term whose election has been recorded, or needs no event.
    private var toldTerm: Term?
    /// An election that is not recorded yet because its cause is still unknown: its term, and the time of the term's first health round.
    /// The new leader reports the cause in one of its first rounds.
    private var untold: (term: Term, at: Int64)?

    /// How long an election event waits for its cause.
    private static let causeWaitMilliseconds: Int64 = 3_000

    init(_ story: ViewStory) { self.story = story }

    /// - Parameter now: the cluster's wall time at the step.
    mutating func events(of step: EventInbox.Step, at now: Int64) -> [RecordedEvent] {
        let snapshot: ReplicaSnapshot = step.snapshot
        var events: [RecordedEvent] = snapshot.caughtUp ? contact(snapshot.status, at: now) : []
        // A node that catches up publishes one view for many entries, so rebuild the views in between here. If the driver kept them, it
        // would have to copy all targets for each entry.
        for entry in step.entries.dropLast() where story.isNews(snapshot.appliedIndex, isReplay: step.isReplay) {
            guard var view = story.last?.view, entry.index == story.last?.index.next else { break }
            // The error needs no report here, because the replica exits at an entry that it cannot read.
            do { try view.apply(entry) } catch { break }
            events += take(view, at: LogPosition(index: entry.index, term: entry.term), of: step)
        }
        return events + take(snapshot.view, at: LogPosition(index: snapshot.appliedIndex, term: snapshot.appliedTerm), of: step)
    }

    private mutating func contact(_ status: RaftStatus, at now: Int64) -> [RecordedEvent] {
        let name: String? = status.leader.flatMap { status.membership?.member($0)?.name }
        let hadLeader: Bool = exchange(&hasLeader, with: name != nil)
        guard let name else { return hadLeader ? [RecordedEvent(.node, RecordedEvent.noLeader, at: now)] : [] }
        // The same term means that there was no election: this node only lost contact for a while.
        let isSame: Bool = exchange(&followedTerm, with: status.term) == status.term
        return isSame && !hadLeader ? [RecordedEvent(.node, "follows the leader \(name) again", at: now)] : []
    }

    private mutating func take(_ view: ClusterHealthView, at position: LogPosition, of step: EventInbox.Step) -> [RecordedEvent] {
        var events: [RecordedEvent] = []
        if position.term != toldTerm {
            if position.index == story.last?.index.next, story.isNews(position.index, isReplay: step.isReplay) {
                events = election(in: position.term, view, step.snapshot.status)
            } else if view.electionCause(in: position.term) != nil {
                toldTerm = position.term
            }
        }
        return events + story.events(at: position.index, view, isReplay: step.isReplay)
    }

    private mutating func election(in term: Term, _ view: ClusterHealthView, _ status: RaftStatus) -> [RecordedEvent] {
        guard view.wallTime != story.last?.view.wallTime, let now = view.wallTime?.milliseconds else { return [] }
        let since: Int64 = untold.flatMap { $0.term == term ? $0.at : nil } ?? now
        untold = (term, since)
        var leader: MemberRow? = view.rows.values.first { $0.sample?.raft?.term == term.rawValue && $0.sample?.raft?.leadingCause != 0 }
        if status.term == term, now - since >= Self.causeWaitMilliseconds { leader = leader ?? status.leader.flatMap { view.rows[$0] } }
        guard let leader else { return [] }
        toldTerm = term
        let document: ElectionDocument? = ElectionDocument(of: term, in: view, firstRound: WallTime(milliseconds: since))
        return [
            RecordedEvent(
                .leader, of: [leader.name], "the leader of term \(term)", detail: document.map { ". \($0.text.dropLast())" } ?? "",
                fields: ["cause": document?.cause], at: since)
        ]
    }
}
