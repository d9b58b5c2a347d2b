import NodeReplica
import WireFormat

/// An event on one connection. After `violation` and `ended`, the receiver must call `Connection.finish`.
enum ConnectionEvent: Sendable {
    case frame(Frame, byteCount: Int)
    /// A frame of an unknown kind, perhaps from a later version. It can be skipped, because frames are independent of each other.
    case unknownFrame
    /// More of a large frame has arrived.
    case progress(PartialFrame?)
    /// An operator's request, still encoded because it is too large to decode on the event loop (see `ListCoder`).
    case longRequest([UInt8])
    /// The connection can accept frames again.
    case writable
    /// The peer sent bytes that are not a frame of this protocol, or the TLS handshake has failed.
    case violation(Refusal)
    /// The peer has closed the connection, or the connection has failed.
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
