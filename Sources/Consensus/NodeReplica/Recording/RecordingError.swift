public import WireFormat

/// Why a recording cannot be read any further, and at which position.
public struct RecordingError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The offset in the file at which the invalid record begins.
    public let offset: Int
    public let problem: RecordingProblem

    public var description: String { "byte \(offset): \(problem)" }
}

/// What is wrong with a record.
public enum RecordingProblem: Error, Equatable, Sendable, CustomStringConvertible {
    /// The file does not begin with a recording's magic bytes.
    case notARecording
    /// Another version of the program has written the recording.
    case otherFormat
    /// The file ends in the middle of a record, as when the process was killed during a write.
    case cutOff
    /// The record's checksum does not match its content and its number.
    case checksum
    /// The named field has a value that no recorder writes.
    case malformed(String)
    /// A message, sample, membership or snapshot in the record cannot be decoded.
    case content(WireFormatError)
    /// The first record is not the head, or a later one is.
    case misplacedHead
    /// Records follow the one that ends the recording.
    case behindTheEnd

    public var description: String {
        switch self {
        case .notARecording: return "not a recording"
        case .otherFormat: return "recorded by another version; a recording replays only with the build that wrote it"
        case .cutOff: return "the file ends within a record"
        case .checksum: return "the record's checksum does not match"
        case .malformed(let field): return "\(field): not as a recorder writes it"
        case .content(let error): return "\(error)"
        case .misplacedHead: return "the head of a recording must be its first record, and only that"
        case .behindTheEnd: return "records behind the one that ends the recording"
        }
    }
}

/// Runs a wire-format decoder, and rethrows its error as a `RecordingProblem`.
func recorded<Value>(_ read: () throws(WireFormatError) -> Value) throws(RecordingProblem) -> Value {
    do {
        return try read()
    } catch {
        throw .content(error)
    }
}
