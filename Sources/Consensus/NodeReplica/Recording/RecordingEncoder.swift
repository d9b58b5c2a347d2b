import ClusterHealth
import RaftCore

/// Why a recording has ended. A recording whose process was killed has no end record.
public enum RecordingEnd: UInt8, Equatable, Sendable, CaseIterable {
    /// The process has exited, either normally or because the node failed.
    case stopped = 1
    /// The file has reached its size limit.
    case full = 2
    /// Inputs arrived faster than they could be written, so the later ones are missing.
    case dropped = 3
}

/// Encodes a recording, record by record, in the order of the inputs.
///
/// The file begins with a magic string and the format version. Each record consists of the content's length, the content, and a checksum of
/// the record's number and content. The first record is the `RecordingHead`. An input is encoded before the replica handles it, so that a
/// recording also contains an input that crashed the process. The fingerprints of that input's effects (`EffectMark`) therefore go into the
/// next record.
public struct RecordingEncoder: Sendable {
    private var marker = EffectMarker()
    /// The marks of the last input's effects, or nil while those effects are unknown.
    private var marks: [EffectMark]?
    private var lastMoment = Moment(monotonic: MonotonicInstant(nanoseconds: 0), wall: WallTime(milliseconds: 0))
    private var records: UInt64 = 0

    /// The magic bytes at the start of every recording.
    public static let mark: [UInt8] = Array("QREC\r\n".utf8)
    /// The version of the framing and of the head. A recording replays only with the build that wrote it, so nothing else needs one.
    static let format: UInt64 = 3
    /// The size of the format version that follows the magic bytes.
    static let formatBytes = 2
    /// The overhead of each record: its length and its checksum.
    static let framingBytes = 12

    enum Kind: UInt8 {
        case head = 1
        case input = 2
        case end = 3
    }

    public init() {}

    /// Encodes the start of the file and the head record. Call it once, before anything else.
    public mutating func begin(_ head: RecordingHead) -> [UInt8] {
        var start = RecordingBytes()
        start.add(fixed: RecordingEncoder.format, bytes: RecordingEncoder.formatBytes)
        var content = RecordingBytes()
        content.add(byte: Kind.head.rawValue)
        head.write(to: &content)
        lastMoment = head.moment
        return RecordingEncoder.mark + start.bytes + record(content)
    }

    /// Encodes an input. Call it before the replica handles that input.
    public mutating func input(_ input: RecordedInput, at moment: Moment) -> [UInt8] {
        var content = RecordingBytes()
        content.add(byte: Kind.input.rawValue)
        addMarks(to: &content)
        content.add(signed: moment.monotonic.nanoseconds &- lastMoment.monotonic.nanoseconds)
        content.add(signed: moment.wall.milliseconds &- lastMoment.wall.milliseconds)
        input.write(to: &content)
        lastMoment = moment
        return record(content)
    }

    /// Remembers the effects of the last input, whose marks go into the next record.
    public mutating func effects(_ effects: [ReplicaEffect]) { marks = marker.marks(of: effects) }

    /// Encodes the end record. No record may follow it.
    public mutating func end(_ end: RecordingEnd) -> [UInt8] {
        var content = RecordingBytes()
        content.add(byte: Kind.end.rawValue)
        if let marks, marks.count > RecordingEncoder.maximumEndBytes / 8 { self.marks = nil }
        addMarks(to: &content)
        content.add(byte: end.rawValue)
        return record(content)
    }

    /// The maximum size of an end record. The last input's marks are left out if they might not fit.
    public static let maximumEndBytes = 4_096

    /// Appends the number of `marks` plus one, and then the marks. If the last input's effects are unknown, it appends only a 0.
    private mutating func addMarks(to content: inout RecordingBytes) {
        content.add(UInt64(marks.map { $0.count + 1 } ?? 0))
        for mark in marks ?? [] {
            content.add(byte: mark.kind.rawValue)
            content.add(fixed: UInt64(mark.sum), bytes: 4)
        }
        marks = nil
    }

    private mutating func record(_ content: RecordingBytes) -> [UInt8] {
        var framed = RecordingBytes()
        framed.add(fixed: UInt64(content.bytes.count), bytes: 4)
        var end = RecordingBytes()
        end.add(fixed: RecordingEncoder.checksum(of: content.bytes, number: records))
        records += 1
        return framed.bytes + content.bytes + end.bytes
    }

    /// A record's checksum. It includes the record's number, so that a missing or reordered record is detected.
    static func checksum(of content: [UInt8], number: UInt64) -> UInt64 {
        var checksum = WordChecksum(purpose: 9)
        checksum.add(number)
        checksum.add(content)
        return checksum.value
    }
}
