import Glibc
import NIOCore
import NIOPosix
import NIOSSL
import NodeReplica
import RaftCore
import WireFormat

/// Listens where a peer is expected, and does with each connection what a test wants.
final class PeerServer: Sendable {
    /// Where it is dialled.
    let address: String
    private let listener: any Channel

    /// - Parameter onRead: called with each connection whenever bytes have come on it, and how often that was, from 1.
    init(tls: NIOSSLContext? = nil, onRead: @escaping @Sendable (any Channel, Int) -> Void) async throws {
        listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let tls { try pipeline.addHandler(NIOSSLServerHandler(context: tls)) }
                    try pipeline.addHandler(ReadCounter(onRead: onRead))
                }
            }
            .bind(host: TestNode.freshHost(), port: 0).get()
        address = listener.localAddress.map { "\($0.ipAddress ?? ""):\($0.port ?? 0)" } ?? ""
    }

    func close() async throws { try await listener.close() }

    /// The endpoint under which others dial it as member b.
    var endpoint: PeerEndpoint { PeerEndpoint(id: NodeID(2), name: "b", address: address) }

    /// What member b says first.
    static func greeting() -> [UInt8] { RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2))) }
}

private final class ReadCounter: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    private let onRead: @Sendable (any Channel, Int) -> Void
    private var count = 0

    init(onRead: @escaping @Sendable (any Channel, Int) -> Void) { self.onRead = onRead }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        count += 1
        onRead(context.channel, count)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}

extension Channel {
    func say(_ bytes: [UInt8]) { writeAndFlush(ByteBuffer(bytes: bytes), promise: nil) }

    /// Ends the connection by a reset, as the system does for a process that leaves something unread.
    func reset() {
        guard let socket = self as? any SocketOptionProvider else { return }
        socket.setSoLinger(linger(l_onoff: 1, l_linger: 0)).whenComplete { _ in self.close(promise: nil) }
    }
}
