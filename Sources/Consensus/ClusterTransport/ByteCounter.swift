import NIOCore

/// The start of a connection's pipeline. It sees bytes arrive while TLS still waits for the rest of a record, and the decoder for
/// the rest of a frame.
final class ByteCounter: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    /// Since the last whole frame. The owner resets it.
    var unframedBytes: Int = 0
    private let onProgress: () -> Void

    /// More than the end of a TLS session takes.
    private static let leastBytes: Int = 1_024

    /// - Parameter onProgress: called after a read that leaves a large frame unfinished.
    init(onProgress: @escaping () -> Void) { self.onProgress = onProgress }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        unframedBytes += unwrapInboundIn(data).readableBytes
        context.fireChannelRead(data)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        // TLS hands on what it has decrypted only now.
        context.fireChannelReadComplete()
        if unframedBytes >= ByteCounter.leastBytes { onProgress() }
    }
}
