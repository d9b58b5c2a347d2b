import ClusterHealth
import EventRecord
import NodeReplica
import RaftCore
import StatusDocuments
import ViewDocuments

/// Produces events that name the unreachable voters while this node reaches no majority. Without a quorum, the cluster cannot declare those
/// voters down, so no other event names them.
///
/// The events claim only what this node knows, because the node itself may be cut off. Times are milliseconds since 1970.
struct MissingVoters {
    private var absences: NodeMap<Absence> = NodeMap()
    /// Since when the node has had no leader and has reached no majority. Nil while it has either.
    private var aloneSince: Int64?
    private var ownName: String = ""

    private struct Absence {
        let name: String
        /// When the voter became unreachable, or nil if this process has never reached it.
        let since: Int64?
        var isTold: Bool = false
        /// Whether the majority was lost before the voter had been declared down. An outage begins only with that verdict, so it then
        /// covers only the last part of the absence.
        var precedesVerdict: Bool = false

        /// The length of the absence, in words. Empty if an outage covers the whole absence, because the outage's event has the length.
        func length(until now: Int64, isDown: Bool) -> String {
            guard let since, !isDown || precedesVerdict else { return "" }
            return ", after \(Words.span(seconds: Double(now - since) / 1_000))" + (isDown ? " (its outage counts from the verdict)" : "")
        }
    }

    /// How long a voter must be missing before an event is recorded.
    /// A node that starts, or wakes from a pause, needs a moment for its connections.
    private static let waitMilliseconds: Int64 = 3_000

    /// Takes the node's next state, and returns the events about voters that are missing or back.
    ///
    /// - Parameter standing: the cluster's standing in `snapshot`. It is computed only while there is no leader.
    mutating func events(of snapshot: ReplicaSnapshot, standing: @autoclosure () -> ClusterStanding, at now: Int64) -> [RecordedEvent] {
        var events: [RecordedEvent] = due(at: now)
        let status: RaftStatus = snapshot.status
        guard let membership = status.membership, let own = membership.member(status.id) else { return events }
        let former: NodeMap<Absence> = exchange(&absences, with: NodeMap())
        for voter in membership.members where voter.role == .voter && voter.id != own.id {
            if !snapshot.reaches(voter.id) {
                absences[voter.id] = former[voter.id] ?? Absence(name: voter.name, since: snapshot.peers[voter.id].map { _ in now })
            } else if let absence = former[voter.id], absence.isTold {
                let length: String = absence.length(until: now, isDown: snapshot.view.rows[voter.id]?.isUp == false)
                events.append(RecordedEvent(.node, of: [voter.name], "reached by \(own.name) again", detail: length, at: now))
            }
        }
        let isAlone: Bool = status.leader == nil && standing().shortfall > 0
        // Report a voter again if it is still missing at the next loss of the quorum, because it is a cause of that loss too.
        if isAlone, aloneSince == nil { absences.updateEach { _, absence in absence.isTold = false } }
        if isAlone {
            absences.updateEach { id, absence in
                if snapshot.view.rows[id]?.isUp != false { absence.precedesVerdict = true }
            }
        }
        aloneSince = isAlone ? aloneSince ?? now : nil
        ownName = own.name
        return events
    }

    /// Returns the event about the voters that have been missing for `waitMilliseconds`. The event is dated at the start of that wait.
    mutating func due(at now: Int64) -> [RecordedEvent] {
        guard let aloneSince else { return [] }
        var names: [String] = []
        var began: Int64 = aloneSince
        absences.updateEach { _, absence in
            let since: Int64 = max(aloneSince, absence.since ?? aloneSince)
            guard !absence.isTold, now - since >= Self.waitMilliseconds else { return }
            absence.isTold = true
            names.append(absence.name)
            began = max(began, since)
        }
        guard !names.isEmpty else { return [] }
        return [RecordedEvent(.node, of: names.sorted(), "not reached by \(ownName), which has no majority", at: began)]
    }
}
