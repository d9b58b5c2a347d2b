import NIOCore

/// The first handler of a connection: cuts it off without a long goodbye, and tells clients that speak plain HTTP to a TLS port.
final class FrontDoor: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer
    typealias OutboundIn = IOData
    typealias OutboundOut = IOData

    /// An outbound event: close at once. TLS would wait until the client has said goodbye.
    struct CutOff: Sendable {}

    private enum Expectation { case tls, anything, nothing }

    private var expected: Expectation
    /// The first byte of every TLS handshake.
    private static let handshake: UInt8 = 0x16
    /// In the words of Go's servers, which people search for.
    private static let plainAnswer = "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"

    init(expectsTLS: Bool) { expected = expectsTLS ? .tls : .anything }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch expected {
        case .anything: context.fireChannelRead(data)
        case .nothing: break
        case .tls:
            guard let first = unwrapInboundIn(data).readableBytesView.first else { return }
            expected = first == Self.handshake ? .anything : .nothing
            if expected == .anything { return context.fireChannelRead(data) }
            context.writeAndFlush(wrapOutboundOut(.byteBuffer(ByteBuffer(string: Self.plainAnswer))), promise: nil)
            context.close(mode: .output, promise: nil)
        }
    }

    func triggerUserOutboundEvent(context: ChannelHandlerContext, event: Any, promise: EventLoopPromise<Void>?) {
        guard event is CutOff else { return context.triggerUserOutboundEvent(event, promise: promise) }
        context.close(promise: promise)
    }
}
