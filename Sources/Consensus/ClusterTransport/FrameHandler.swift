import NIOCore
import NIOSSL
import NodeReplica
import WireFormat

/// The end of a connection's pipeline: frames in, as values, in order.
final class FrameHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let onEvent: (ConnectionEvent) -> Void

    init(onEvent: @escaping (ConnectionEvent) -> Void) { self.onEvent = onEvent }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = Array(unwrapInboundIn(data).readableBytesView)
        do {
            onEvent(.frame(try FrameCoding.decode(bytes), byteCount: bytes.count + FrameDecoder.prefixBytes))
        } catch WireFormatError.unknownKind {
            onEvent(.unknownFrame)
        } catch {
            onEvent(.malformed(Refusal(cause: .garbage, text: "\(error)")))
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error {
        case FrameDecoder.Failure.oversized(let length, let limit):
            let isHTTP = FrameHandler.http.contains(length)
            let text = isHTTP ? "HTTP is spoken there: members connect to the port of --cluster.listen-address, not to the web port" : nil
            onEvent(.malformed(Refusal(cause: .oversized, text: text ?? "a frame of \(length) bytes, allowed are \(limit)")))
        case FrameDecoder.Failure.tlsRecord:
            onEvent(.malformed(Refusal(cause: .unexpectedTLS, text: "TLS is spoken where this node is configured for plaintext")))
        case FrameDecoder.Failure.truncated(let bytes):
            onEvent(.malformed(Refusal(cause: .garbage, text: "the connection closed within a frame, after \(bytes) bytes of it")))
        case is TLSGuard.PlaintextSpoken:
            onEvent(.malformed(Refusal(cause: .plaintext, text: "plaintext is spoken where this node demands TLS")))
        case NIOSSLError.handshakeFailed(.sslError(let stack)) where stack.contains(.eofDuringHandshake):
            onEvent(.failed(BrokenTLS(description: "it aborted the TLS handshake, as a node without TLS does")))
        case NIOSSLError.uncleanShutdown:
            onEvent(.failed(BrokenTLS(description: "connection lost")))
        default:
            onEvent(.failed(error))
        }
    }

    /// An end of a connection, in words that the TLS library does not have.
    private struct BrokenTLS: Error, CustomStringConvertible {
        let description: String
    }

    /// `HTTP` and `GET `, read as the length of a frame.
    private static let http = [0x4854_5450, 0x4745_5420]

    func channelWritabilityChanged(context: ChannelHandlerContext) { onEvent(.writabilityChanged) }

    func channelInactive(context: ChannelHandlerContext) { onEvent(.ended) }
}
