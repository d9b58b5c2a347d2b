import NodeReplica
import WireFormat

/// What happens on a connection. After `violation` and `ended`, its owner must finish it.
enum ConnectionEvent: Sendable {
    case frame(Frame, byteCount: Int)
    /// A frame that a later version may have added; frames are independent of each other.
    case unknownFrame
    /// More of a large frame has arrived.
    case progress(PartialFrame?)
    /// An operator's request that would take long to decode.
    case longRequest([UInt8])
    /// It takes frames again.
    case writable
    /// Bytes that are no frame of this protocol, or a failed TLS handshake.
    case violation(Refusal)
    /// The other side has closed it, or it has failed.
    case ended(problem: String)

    /// - Parameter bytes: a frame without its prefix.
    init(decoding bytes: [UInt8]) {
        do {
            self = .frame(try FrameCoding.decode(bytes), byteCount: bytes.count + FrameDecoder.prefixBytes)
        } catch WireFormatError.unknownKind {
            self = .unknownFrame
        } catch {
            self = .violation(Refusal(cause: .garbage, text: "\(error)"))
        }
    }
}
