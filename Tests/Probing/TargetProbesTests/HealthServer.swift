import NIOCore
import NIOHTTP1
import NIOHTTP2
import NIOPosix

/// A gRPC health service on loopback, without TLS.
enum HealthServer {
    /// - Parameter status: 1 is `SERVING`, 2 `NOT_SERVING`; nil for the gRPC error `UNIMPLEMENTED`.
    static func start(status: UInt8?) async throws -> any Channel {
        try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).childChannelInitializer { channel in
            channel.configureHTTP2Pipeline(mode: .server) { stream in
                stream.eventLoop.makeCompletedFuture {
                    try stream.pipeline.syncOperations.addHandlers(HTTP2FramePayloadToHTTP1ServerCodec(), Responder(status: status))
                }
            }.map { _ in }
        }.bind(host: "127.0.0.1", port: 0).get()
    }

    private final class Responder: ChannelInboundHandler {
        typealias InboundIn = HTTPServerRequestPart
        typealias OutboundOut = HTTPServerResponsePart

        private let status: UInt8?

        init(status: UInt8?) { self.status = status }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            guard case .end = unwrapInboundIn(data) else { return }
            let head = HTTPResponseHead(version: .http2, status: .ok, headers: ["content-type": "application/grpc"])
            context.write(wrapOutboundOut(.head(head)), promise: nil)
            if let status {
                context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: [0, 0, 0, 0, 2, 8, status])))), promise: nil)
            }
            context.writeAndFlush(wrapOutboundOut(.end(["grpc-status": status == nil ? "12" : "0"])), promise: nil)
        }
    }
}
