import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL

/// The least that a prober on NIO channels does: connect, verify, read the whole response, close. It resolves and reports nothing.
struct ChannelProber: Sendable {
    enum Kind: String, CaseIterable {
        case tcp, http, https
    }

    private static let batchesPerSecond = 50
    private let loop = MultiThreadedEventLoopGroup.singleton.next()
    private let kind: Kind
    private let address: SocketAddress
    private let context: NIOSSLContext

    /// - Parameter caFile: verifies the server on 127.0.0.1.
    init(_ kind: Kind, port: Int, caFile: String) throws {
        self.kind = kind
        address = try SocketAddress(ipAddress: "127.0.0.1", port: port)
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.trustRoots = .file(caFile)
        // As blackbox_exporter 0.23, which computes no post-quantum key share.
        configuration.curves = [.x25519, .secp256r1, .secp384r1]
        context = try NIOSSLContext(configuration: configuration)
    }

    /// Starts probes in small batches, which saves wake-ups, and returns their number. Throws if one fails.
    func run(perSecond rate: Int, seconds: Int) throws -> Int {
        let size = max(1, rate / Self.batchesPerSecond)
        let began = NIODeadline.now()
        var done = loop.makeSucceededVoidFuture()
        for batch in 0..<seconds * Self.batchesPerSecond {
            done = done.flatMap {
                loop.flatScheduleTask(deadline: began + .milliseconds(Int64(batch * 1_000 / Self.batchesPerSecond))) {
                    EventLoopFuture.andAllSucceed((0..<size).map { _ in probe() }, on: loop)
                }.futureResult
            }
        }
        try done.wait()
        return size * seconds * Self.batchesPerSecond
    }

    private func probe() -> EventLoopFuture<Void> {
        guard kind != .tcp else { return ClientBootstrap(group: loop).connect(to: address).flatMap { $0.close() } }
        let done = loop.makePromise(of: Void.self)
        let deadline = loop.scheduleTask(in: .seconds(30)) { done.fail(ChannelError.connectTimeout(.seconds(30))) }
        ClientBootstrap(group: loop).channelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                let pipeline = channel.pipeline.syncOperations
                if kind == .https { try pipeline.addHandler(NIOSSLClientHandler(context: context, serverHostname: nil)) }
                try pipeline.addHandlers(HTTPRequestEncoder(), ByteToMessageHandler(HTTPResponseDecoder()), Exchange(done))
            }
        }.connect(to: address).cascadeFailure(to: done)
        return done.futureResult.always { _ in deadline.cancel() }
    }
}

private final class Exchange: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart
    typealias OutboundOut = HTTPClientRequestPart

    private let done: EventLoopPromise<Void>

    init(_ done: EventLoopPromise<Void>) { self.done = done }

    func channelActive(context: ChannelHandlerContext) {
        let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: "/", headers: ["Host": "127.0.0.1", "Connection": "close"])
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .end = unwrapInboundIn(data) else { return }
        done.succeed()
        context.close(promise: nil)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        done.fail(error)
        context.close(promise: nil)
    }
}
