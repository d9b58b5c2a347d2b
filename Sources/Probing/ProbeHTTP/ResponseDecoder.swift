import NIOCore
import NIOHTTP1
import NIOPosix

/// Runs NIO's HTTP/1 decoder for one response.
///
/// The decoder needs a pipeline only to hand over what it has decoded. One for each response would cost a tenth of a probe, so the decoders
/// of a thread share one. It keeps nothing between two calls.
final class ResponseDecoder {
    private let decoder: HTTPResponseDecoder
    /// What the decoder wants to see again, such as the beginning of a header.
    private var pending = ByteBuffer()
    private var isDone = false

    private final class Outlet: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        var context: ChannelHandlerContext?

        func handlerAdded(context: ChannelHandlerContext) { self.context = context }
        func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }
    }

    private final class Shared {
        let outlet = Outlet()
        let pipeline: EmbeddedPipeline<HTTPClientResponsePart>

        init() { pipeline = EmbeddedPipeline(outlet) }
    }

    /// Safe, because each thread sees only its own value.
    private nonisolated(unsafe) static let perThread = ThreadSpecificVariable<Shared>()

    private static var shared: Shared {
        if let known = unsafe perThread.currentValue { return known }
        let new = Shared()
        unsafe perThread.currentValue = new
        return new
    }

    init(_ decoder: HTTPResponseDecoder) {
        self.decoder = decoder
        if let context = Self.shared.outlet.context { decoder.decoderAdded(context: context) }
    }

    deinit {
        if let context = Self.shared.outlet.context { decoder.decoderRemoved(context: context) }
    }

    /// - Parameter bytes: nil at the end of the input.
    func decode(_ bytes: ByteBuffer?) -> [Result<HTTPClientResponsePart, any Error>] {
        let shared = Self.shared
        guard !isDone, let context = shared.outlet.context else { return [] }
        do {
            if let bytes {
                if pending.readableBytes == 0 { pending = bytes } else { pending.writeImmutableBuffer(bytes) }
                if pending.readableBytes > 0 { _ = try decoder.decode(context: context, buffer: &pending) }
                if pending.readableBytes == 0 { pending = ByteBuffer() } else { pending.discardReadBytes() }
            } else {
                isDone = true
                _ = try decoder.decodeLast(context: context, buffer: &pending, seenEOF: true)
            }
        } catch {
            isDone = true
            context.fireErrorCaught(error)
        }
        return shared.pipeline.takeDecoded()
    }
}
