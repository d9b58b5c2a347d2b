import NIOCore
import NIOEmbedded

/// Runs one of NIO's protocol handlers without a socket. Stays on the thread that created it.
final class EmbeddedPipeline<Message> {
    private let channel: EmbeddedChannel
    private let collector = Collector()

    private final class Collector: ChannelInboundHandler {
        typealias InboundIn = Message

        var results: [Result<Message, any Error>] = []

        func channelRead(context: ChannelHandlerContext, data: NIOAny) { results.append(.success(unwrapInboundIn(data))) }
        func errorCaught(context: ChannelHandlerContext, error: any Error) { results.append(.failure(error)) }
    }

    init(_ handler: any ChannelHandler) {
        channel = EmbeddedChannel(handlers: [handler, collector])
        channel.pipeline.syncOperations.fireChannelActive()
    }

    deinit { close() }

    func decode(_ bytes: ByteBuffer) -> [Result<Message, any Error>] {
        channel.pipeline.syncOperations.fireChannelRead(NIOAny(bytes))
        channel.pipeline.syncOperations.fireChannelReadComplete()
        defer { collector.results = [] }
        return collector.results
    }

    func write(_ message: Message) { channel.pipeline.syncOperations.write(NIOAny(message), promise: nil) }

    /// The bytes that the handler has written since the last call.
    func takeOutput() throws -> [UInt8] {
        channel.pipeline.syncOperations.flush()
        var bytes: [UInt8] = []
        while let buffer = try channel.readOutbound(as: ByteBuffer.self) { bytes += buffer.readableBytesView }
        return bytes
    }

    /// The channel removes its handlers, which refer to it, in a task.
    private func close() {
        channel.close(promise: nil)
        channel.embeddedEventLoop.run()
    }
}
