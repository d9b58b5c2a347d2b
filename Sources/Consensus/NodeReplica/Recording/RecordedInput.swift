import ClusterHealth
import RaftCore
import WireFormat

/// One input of a replica, in the form in which it is recorded.
public enum RecordedInput: Sendable {
    /// The call of `Replica.start`.
    case start
    case input(ReplicaInput)
    /// A `ReplicaInput.snapshotEncoded`. Only the checksum is recorded, because a replay can encode the requested snapshot again.
    case snapshotEncoded(checksum: UInt64)
    /// A `ReplicaInput.finished`. Only the job's kind is recorded, because a replay runs the job again.
    case finished(Job.Kind)

    /// Converts an input into its recorded form, which leaves out encoded snapshots and the results of jobs.
    public init(_ input: ReplicaInput) {
        if case .snapshotEncoded(let snapshot) = input {
            self = .snapshotEncoded(checksum: snapshot.checksum)
        } else if case .finished(let outcome) = input {
            self = .finished(outcome.kind)
        } else {
            self = .input(input)
        }
    }

    /// Roughly how many bytes the input occupies in memory. `FlightRecorder` uses it to limit its queue of unwritten inputs.
    public var approximateBytes: Int {
        if case .input(.changeTargetSet(let command, _)) = self { return 256 + (command.list?.size ?? 0) }
        guard case .input(.received(let message, _, _)) = self else { return 256 }
        switch message.body {
        case .append(let request): return request.entries.reduce(256) { $0 + $1.size }
        case .snapshotChunk(let chunk): return 256 + chunk.bytes.count
        case .preVoteRequest, .preVoteReply, .voteRequest, .voteReply, .appendReply, .heartbeat, .heartbeatReply, .timeoutNow,
            .snapshotReply:
            return 256
        }
    }

    private enum Kind: UInt8 {
        case start = 1
        case received, contact, linkOpened, linkClosed, dialRefused, sample, written, deadline, leadershipCheckRequested,
            leadershipCheckAbandoned, bootstrap
        case changeMembership, join, transferLeadership, requestAbandoned, snapshotEncoded, stopping, heldBack, released
        case targetsObserved, changeTargetSet, receiving, finished, slept, leaderAbandoned, greeted, said
    }

    func write(to bytes: inout RecordingBytes) {
        switch self {
        case .start: bytes.add(byte: Kind.start.rawValue)
        case .snapshotEncoded(let checksum):
            bytes.add(byte: Kind.snapshotEncoded.rawValue)
            bytes.add(fixed: checksum)
        case .finished(let job):
            bytes.add(byte: Kind.finished.rawValue)
            bytes.add(byte: job.rawValue)
        case .input(let input): RecordedInput.write(input, to: &bytes)
        }
    }

    private static func write(_ input: ReplicaInput, to bytes: inout RecordingBytes) {
        switch input {
        case .received(let message, let health, let sender):
            bytes.add(byte: Kind.received.rawValue)
            bytes.add(sender)
            bytes.add(FrameCoding.encode(.raft(message, health)))
        case .contact(let peer, let roundTrip):
            bytes.add(byte: Kind.contact.rawValue)
            bytes.add(peer)
            bytes.add(roundTrip != nil)
            if let roundTrip { bytes.add(roundTrip) }
        case .said(let peer, let waitsToHeal):
            bytes.add(byte: Kind.said.rawValue)
            bytes.add(peer)
            bytes.add(waitsToHeal)
        case .receiving(let peer):
            bytes.add(byte: Kind.receiving.rawValue)
            bytes.add(peer)
        case .linkOpened(let peer, let boot, let direction): write(.linkOpened, peer, boot, direction, to: &bytes)
        case .linkClosed(let peer, let boot, let direction): write(.linkClosed, peer, boot, direction, to: &bytes)
        case .dialRefused(let peer):
            bytes.add(byte: Kind.dialRefused.rawValue)
            bytes.add(peer)
        case .sample(let sample):
            bytes.add(byte: Kind.sample.rawValue)
            bytes.add(AttachmentCoding.encode(HealthAttachment(sample: sample)))
        case .written(let number, let duration):
            bytes.add(byte: Kind.written.rawValue)
            bytes.add(number.rawValue)
            bytes.add(duration)
        case .deadline: bytes.add(byte: Kind.deadline.rawValue)
        case .stopping: bytes.add(byte: Kind.stopping.rawValue)
        case .heldBack: bytes.add(byte: Kind.heldBack.rawValue)
        case .greeted(let peer, let floor, let voters):
            bytes.add(byte: Kind.greeted.rawValue)
            bytes.add(peer)
            bytes.add(floor != nil)
            if let floor { for number in [floor.index.rawValue, floor.term.rawValue] { bytes.add(number) } }
            bytes.add(UInt64(voters.count))
            for voter in voters { bytes.add(voter) }
        case .released: bytes.add(byte: Kind.released.rawValue)
        case .leadershipCheckRequested(let ticket): write(.leadershipCheckRequested, ticket, to: &bytes)
        case .leadershipCheckAbandoned(let ticket): write(.leadershipCheckAbandoned, ticket, to: &bytes)
        case .requestAbandoned(let ticket): write(.requestAbandoned, ticket, to: &bytes)
        case .bootstrap(let membership):
            bytes.add(byte: Kind.bootstrap.rawValue)
            bytes.add(EntryCoding.encode(.membership(membership)).bytes)
        case .changeMembership(let change, let ticket):
            write(.changeMembership, ticket, to: &bytes)
            bytes.add(encoded(.changeMembership(change)))
        case .join(let member, let ticket):
            write(.join, ticket, to: &bytes)
            bytes.add(encoded(.changeMembership(.add(member))))
        case .transferLeadership(let target, let ticket):
            write(.transferLeadership, ticket, to: &bytes)
            bytes.add(target != nil)
            if let target { bytes.add(target) }
        case .snapshotEncoded(let snapshot): RecordedInput.snapshotEncoded(checksum: snapshot.checksum).write(to: &bytes)
        case .finished(let outcome): RecordedInput.finished(outcome.kind).write(to: &bytes)
        case .slept(let duration):
            bytes.add(byte: Kind.slept.rawValue)
            bytes.add(duration)
        case .leaderAbandoned: bytes.add(byte: Kind.leaderAbandoned.rawValue)
        case .targetsObserved(let report):
            bytes.add(byte: Kind.targetsObserved.rawValue)
            bytes.add(AttachmentCoding.encode(HealthAttachment(targets: report)))
        case .changeTargetSet(let command, let ticket):
            write(.changeTargetSet, ticket, to: &bytes)
            bytes.add(encoded(.changeTargetSet(command)))
        }
    }

    private static func write(_ kind: Kind, _ ticket: UInt64, to bytes: inout RecordingBytes) {
        bytes.add(byte: kind.rawValue)
        bytes.add(ticket)
    }

    private static func write(_ kind: Kind, _ peer: NodeID, _ boot: BootID, _ direction: LinkDirection, to bytes: inout RecordingBytes) {
        bytes.add(byte: kind.rawValue)
        bytes.add(peer)
        bytes.add(fixed: boot.rawValue)
        bytes.add(byte: direction.rawValue)
    }

    private static func encoded(_ command: OperatorRequest.Command) -> [UInt8] {
        FrameCoding.encode(.operatorRequest(OperatorRequest(sequence: 0, command: command)))
    }

    init(from cursor: inout RecordingCursor) throws(RecordingProblem) {
        guard let kind = Kind(rawValue: try cursor.byte("kind of input")) else { throw .malformed("kind of input") }
        switch kind {
        case .start: self = .start
        case .snapshotEncoded: self = .snapshotEncoded(checksum: try cursor.fixed("snapshot"))
        case .finished:
            guard let job = Job.Kind(rawValue: try cursor.byte("job")) else { throw .malformed("job") }
            self = .finished(job)
        case .slept: self = .input(.slept(try cursor.duration("sleep")))
        case .leaderAbandoned: self = .input(.leaderAbandoned)
        case .received: self = .input(try RecordedInput.received(&cursor))
        case .contact:
            let peer = try cursor.node("contact")
            self = .input(.contact(peer, roundTrip: try cursor.flag("contact") ? try cursor.duration("contact") : nil))
        case .linkOpened:
            let (peer, boot, direction) = try RecordedInput.link(&cursor)
            self = .input(.linkOpened(peer, boot: boot, direction: direction))
        case .linkClosed:
            let (peer, boot, direction) = try RecordedInput.link(&cursor)
            self = .input(.linkClosed(peer, boot: boot, direction: direction))
        case .said: self = .input(.said(by: try cursor.node("healing"), waitsToHeal: try cursor.flag("healing")))
        case .receiving: self = .input(.receiving(from: try cursor.node("receiving")))
        case .dialRefused: self = .input(.dialRefused(try cursor.node("dial")))
        case .sample: self = .input(try RecordedInput.sample(&cursor))
        case .written:
            let number = WriteNumber(try cursor.counter("write"))
            self = .input(.written(number, duration: try cursor.duration("write")))
        case .deadline: self = .input(.deadline)
        case .stopping: self = .input(.stopping)
        case .heldBack: self = .input(.heldBack)
        case .greeted: self = .input(try RecordedInput.greeted(&cursor))
        case .released: self = .input(.released)
        case .leadershipCheckRequested: self = .input(.leadershipCheckRequested(ticket: try cursor.number("ticket")))
        case .leadershipCheckAbandoned: self = .input(.leadershipCheckAbandoned(ticket: try cursor.number("ticket")))
        case .requestAbandoned: self = .input(.requestAbandoned(ticket: try cursor.number("ticket")))
        case .bootstrap: self = .input(.bootstrap(try cursor.membership("bootstrap")))
        case .changeMembership:
            let ticket = try cursor.number("ticket")
            self = .input(.changeMembership(try RecordedInput.change(&cursor), ticket: ticket))
        case .join:
            let ticket = try cursor.number("ticket")
            guard case .add(let member) = try RecordedInput.change(&cursor) else { throw .malformed("join") }
            self = .input(.join(member, ticket: ticket))
        case .transferLeadership:
            let ticket = try cursor.number("ticket")
            self = .input(.transferLeadership(try cursor.flag("target") ? try cursor.node("target") : nil, ticket: ticket))
        case .targetsObserved:
            guard let report = try RecordedInput.attachment(&cursor, "targets").targets else { throw .malformed("targets") }
            self = .input(.targetsObserved(report))
        case .changeTargetSet:
            let ticket = try cursor.number("ticket")
            guard case .changeTargetSet(let command) = try RecordedInput.command(&cursor) else {
                throw .malformed("change of the target set")
            }
            self = .input(.changeTargetSet(command, ticket: ticket))
        }
    }

    private static func received(_ cursor: inout RecordingCursor) throws(RecordingProblem) -> ReplicaInput {
        let sender = try cursor.node("sender")
        let bytes = try cursor.content("message")
        let frame = try recorded { () throws(WireFormatError) in try FrameCoding.decode(bytes) }
        guard case .raft(let message, let health) = frame else { throw .malformed("message") }
        return .received(message, health: health, from: sender)
    }

    private static func greeted(_ cursor: inout RecordingCursor) throws(RecordingProblem) -> ReplicaInput {
        let peer: NodeID = try cursor.node("hello")
        var floor: StoreFloor?
        if try cursor.flag("floor") {
            floor = StoreFloor(index: LogIndex(try cursor.counter("floor")), term: Term(try cursor.counter("floor")))
        }
        var voters: [NodeID] = []
        for _ in 0..<(try cursor.counter("voters")) { voters.append(try cursor.node("voters")) }
        return .greeted(by: peer, floor: floor, voters: voters)
    }

    private static func sample(_ cursor: inout RecordingCursor) throws(RecordingProblem) -> ReplicaInput {
        guard let sample = try attachment(&cursor, "sample").sample else { throw .malformed("sample") }
        return .sample(sample)
    }

    private static func attachment(_ cursor: inout RecordingCursor, _ field: String) throws(RecordingProblem) -> HealthAttachment {
        let bytes = try cursor.content(field)
        return try recorded { () throws(WireFormatError) in try AttachmentCoding.decode(bytes) }
    }

    private static func link(_ cursor: inout RecordingCursor) throws(RecordingProblem) -> (NodeID, BootID, LinkDirection) {
        let peer = try cursor.node("link")
        let boot = BootID(try cursor.fixed("link"))
        guard let direction = LinkDirection(rawValue: try cursor.byte("link")) else { throw .malformed("link") }
        return (peer, boot, direction)
    }

    private static func change(_ cursor: inout RecordingCursor) throws(RecordingProblem) -> MembershipChange {
        guard case .changeMembership(let change) = try command(&cursor) else { throw .malformed("change of the configuration") }
        return change
    }

    private static func command(_ cursor: inout RecordingCursor) throws(RecordingProblem) -> OperatorRequest.Command {
        let bytes = try cursor.content("command")
        let frame = try recorded { () throws(WireFormatError) in try FrameCoding.decode(bytes) }
        guard case .operatorRequest(let request) = frame else { throw .malformed("command") }
        return request.command
    }
}
