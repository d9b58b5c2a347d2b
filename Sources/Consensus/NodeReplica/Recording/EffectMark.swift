import ClusterHealth
import RaftCore
import WireFormat

/// A five-byte fingerprint of one effect, which is enough to detect that a replay produced a different effect.
public struct EffectMark: Equatable, Sendable {
    public let kind: Kind
    /// A checksum of the effect's content.
    public let sum: UInt32

    public enum Kind: UInt8, Equatable, Sendable, CaseIterable {
        case write = 1
        case send, setDeadline, respondToLeadershipCheck, publish, probe, connect, log, transition, stopAnnounced, transferRefused,
            respondToRequest
        case encodeSnapshot, removed, divergenceSuspected, diverged, unwatched, targetSetEvent, run

        public init(_ effect: ReplicaEffect) {
            switch effect {
            case .write: self = .write
            case .send: self = .send
            case .setDeadline: self = .setDeadline
            case .respondToLeadershipCheck: self = .respondToLeadershipCheck
            case .publish: self = .publish
            case .probe: self = .probe
            case .connect: self = .connect
            case .log: self = .log
            case .transition: self = .transition
            case .stopAnnounced: self = .stopAnnounced
            case .transferRefused: self = .transferRefused
            case .respondToRequest: self = .respondToRequest
            case .encodeSnapshot: self = .encodeSnapshot
            case .run: self = .run
            case .removed: self = .removed
            case .divergenceSuspected: self = .divergenceSuspected
            case .diverged: self = .diverged
            case .unwatched: self = .unwatched
            case .targetSetEvent: self = .targetSetEvent
            }
        }
    }
}

/// Computes an `EffectMark` for each effect, in order.
///
/// The view's checksum is cached, because it is slow to compute for a large view. The cache holds until the applied index changes, since
/// only applying an entry or a snapshot changes the view.
struct EffectMarker: Sendable {
    private var view: (position: LogPosition, sum: UInt64)?

    mutating func marks(of effects: [ReplicaEffect]) -> [EffectMark] { effects.map { mark(of: $0) } }

    private mutating func mark(of effect: ReplicaEffect) -> EffectMark {
        var sum = WordChecksum(purpose: 10)
        add(effect, to: &sum)
        return EffectMark(kind: EffectMark.Kind(effect), sum: UInt32(truncatingIfNeeded: sum.value))
    }

    private mutating func add(_ effect: ReplicaEffect, to sum: inout WordChecksum) {
        switch effect {
        case .write(let batch): sum.add(batch)
        case .send(let message, let health, let peer):
            sum.add(peer.rawValue)
            sum.add(FrameCoding.encode(.raft(message, health)))
        case .setDeadline(let deadline): sum.add(UInt64(bitPattern: deadline.nanoseconds))
        case .respondToLeadershipCheck(let ticket, .confirmed(let snapshot)):
            sum.add(ticket)
            add(snapshot, to: &sum)
        case .publish(let snapshot): add(snapshot, to: &sum)
        case .probe(let peer): sum.add(peer.rawValue)
        case .connect(let members): for member in members { sum.add(member) }
        case .encodeSnapshot(let request):
            sum.add(request.position)
            sum.add(request.membershipIndex.rawValue)
            sum.add(request.membership)
            sum.add(viewSum(request.view, at: request.position))
        case .run(let job): sum.add(UInt64(job.kind.rawValue))
        case .respondToLeadershipCheck(_, .failed), .log, .transition, .stopAnnounced, .transferRefused, .respondToRequest, .removed,
            .divergenceSuspected,
            .diverged, .unwatched, .targetSetEvent:
            // These effects are small or rare, so the checksum of their description is cheap enough.
            sum.add(text: "\(effect)")
        }
    }

    private mutating func add(_ snapshot: ReplicaSnapshot, to sum: inout WordChecksum) {
        let position = LogPosition(index: snapshot.appliedIndex, term: snapshot.appliedTerm)
        sum.add(position)
        sum.add(viewSum(snapshot.view, at: position))
        sum.add(snapshot.status)
        sum.add(snapshot.counters)
        for (member, time) in snapshot.lastContact {
            sum.add(member.rawValue)
            sum.add(UInt64(bitPattern: time.milliseconds))
        }
        for (peer, link) in snapshot.peers {
            sum.add(peer.rawValue)
            sum.add(link.isUp ? 1 : 0)
            sum.add(link.roundTrip.map { UInt64(bitPattern: $0.wholeNanoseconds) } ?? .max)
        }
        sum.add(snapshot.caughtUp ? 1 : 0)
        sum.add(UInt64(snapshot.timeoutFactorThousandths))
        sum.add(snapshot.snapshotTakenAt.map { UInt64(bitPattern: $0.milliseconds) } ?? .max)
    }

    private mutating func viewSum(_ state: ClusterHealthView, at position: LogPosition) -> UInt64 {
        if let view, view.position == position { return view.sum }
        let sum = SnapshotCoding.digest(of: state, at: position.index).value
        view = (position, sum)
        return sum
    }
}
