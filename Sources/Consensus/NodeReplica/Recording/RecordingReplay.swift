import RaftCore
import WireFormat

/// Feeds the recorded inputs to a fresh replica, and compares its effects with the recorded ones.
public struct RecordingReplay: Sendable {
    public let head: RecordingHead
    private var reader: RecordingReader
    private var replica: Replica
    private var marker: EffectMarker = EffectMarker()
    private var due: (input: RecordedInput, moment: Moment)?
    /// The effects of the last input, until they have been compared.
    private var effects: [ReplicaEffect]?
    private var waiting: [ReplayStep] = []
    private var requested: SnapshotRequest?
    private var jobs: [Job] = []
    private var inputs = 0
    private var isOver = false

    /// - Parameter bytes: a whole recording, or what is left of one.
    /// - Throws: `RecordingError` when the bytes do not begin with a whole head.
    public init(_ bytes: [UInt8]) throws(RecordingError) {
        reader = try RecordingReader(bytes)
        let offset = reader.offset
        guard let first = try reader.next() else { throw RecordingError(offset: offset, problem: .cutOff) }
        guard case .head(let head) = first else { throw RecordingError(offset: offset, problem: .misplacedHead) }
        self.head = head
        do {
            replica = try head.replica()
        } catch {
            throw RecordingError(offset: offset, problem: .content(error))
        }
    }

    /// Returns the next step, or nil once the replay is over. Each input is reported before the replica handles it, so that the caller
    /// knows which input made the replica trap.
    ///
    /// - Throws: `RecordingError` for the first record that cannot be read. All earlier records have been replayed by then.
    public mutating func next() throws(RecordingError) -> ReplayStep? {
        if !waiting.isEmpty { return waiting.removeFirst() }
        if let due { return try handOver(due.input, at: due.moment) }
        guard !isOver else { return nil }
        let offset = reader.offset
        switch try reader.next() {
        case .input(let input, let moment, let marks):
            compare(marks)
            inputs += 1
            due = (input, moment)
            waiting.append(.input(number: inputs, offset: offset, input, moment))
        case .end(let end, let marks):
            isOver = true
            compare(marks)
            waiting.append(.ended(end))
        case .head: throw RecordingError(offset: offset, problem: .misplacedHead)
        case nil:
            isOver = true
            waiting.append(.ended(nil))
        }
        return waiting.removeFirst()
    }

    private mutating func handOver(_ recorded: RecordedInput, at moment: Moment) throws(RecordingError) -> ReplayStep {
        due = nil
        let effects: [ReplicaEffect]
        switch recorded {
        case .start: effects = replica.start(at: moment)
        case .input(let input): effects = replica.handle(input, at: moment)
        case .snapshotEncoded(let checksum):
            guard let request = requested else { throw RecordingError(offset: reader.offset, problem: .malformed("snapshot nobody wants")) }
            let snapshot = request.encoded()
            requested = nil
            if snapshot.checksum != checksum {
                waiting.append(.difference(.snapshot(number: inputs, recorded: checksum, replayed: snapshot.checksum)))
            }
            effects = replica.handle(.snapshotEncoded(snapshot), at: moment)
        case .finished(let kind):
            guard let position = jobs.firstIndex(where: { $0.kind == kind }) else {
                throw RecordingError(offset: reader.offset, problem: .malformed("job nobody wants"))
            }
            effects = replica.handle(.finished(jobs.remove(at: position).run()), at: moment)
        }
        for case .run(let job) in effects { jobs.append(job) }
        for case .encodeSnapshot(let request) in effects { requested = request }
        self.effects = effects
        return .effects(number: inputs, effects)
    }

    /// Compares the last input's effects with the recorded marks, and reports the first difference.
    private mutating func compare(_ marks: [EffectMark]?) {
        defer { effects = nil }
        guard let effects, let marks else { return }
        let replayed = marker.marks(of: effects)
        for position in 0..<max(marks.count, replayed.count) {
            let then = position < marks.count ? marks[position] : nil
            let now = position < replayed.count ? replayed[position] : nil
            guard then != now else { continue }
            waiting.append(.difference(.effect(number: inputs, position: position + 1, recorded: then?.kind, replayed: now?.kind)))
            return
        }
    }
}

/// One step of a replay.
public enum ReplayStep: Sendable {
    /// The replica is about to handle this input. `number` counts from 1, and `offset` is the record's position in the file.
    case input(number: Int, offset: Int, RecordedInput, Moment)
    /// The effects that the input with this number has produced.
    case effects(number: Int, [ReplicaEffect])
    /// The replay differs from the recording. The steps after this one are not meaningful.
    case difference(ReplayDifference)
    /// The recording is over. The value is nil if there is no end record, because the process was killed.
    case ended(RecordingEnd?)
}

/// A difference between a replay and its recording.
public enum ReplayDifference: Equatable, Sendable, CustomStringConvertible {
    /// The effect at `position` (from 1) of input `number` differs. A kind is nil if that side has no effect at the position.
    case effect(number: Int, position: Int, recorded: EffectMark.Kind?, replayed: EffectMark.Kind?)
    /// The snapshot that the replay has encoded has a different checksum.
    case snapshot(number: Int, recorded: UInt64, replayed: UInt64)

    public var description: String {
        switch self {
        case .effect(let number, let position, let then, let now):
            let words = then == now ? "another \(ReplayDifference.word(now))" : ReplayDifference.word(now)
            return "input \(number), effect \(position): recorded was \(ReplayDifference.word(then)), replayed is \(words)"
        case .snapshot(let number, let then, let now):
            return "input \(number): the snapshot recorded had checksum \(then), replayed it has \(now)"
        }
    }

    private static func word(_ kind: EffectMark.Kind?) -> String { kind.map { "\($0)" } ?? "none" }
}
