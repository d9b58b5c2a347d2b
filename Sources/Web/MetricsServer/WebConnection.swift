import Logging
import NIOCore
import NIOHTTP1

/// One connection: takes one request at a time, hands it over to be answered, and sends the answer.
///
/// Stands behind NIO's HTTP handlers, of which `HTTPServerPipelineHandler` holds back the next request until the answer has ended.
final class WebConnection: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    /// The client's host, to find out who has most connections; empty on a socket in the file system.
    let host: String
    private(set) var state: ConnectionState
    private let table: ConnectionTable
    private let limits: WebLimits
    private var context: ChannelHandlerContext?
    private var request: (head: HTTPRequestHead, body: [UInt8])?
    private var unsent = ByteBuffer()
    private var version = HTTPVersion.http1_1
    /// Whether the connection ends with the present answer.
    private var closes = false
    private var inputEnded = false
    private var partSinceRead = false
    private var presence: AsyncStream<Never>.Continuation?

    /// How much of an answer is handed over at once, so that the system's buffer and this are all that a slow reader takes beside it.
    private static let pieceBytes = 262_144

    init(channel: any Channel, table: ConnectionTable, limits: WebLimits) {
        host = channel.remoteAddress?.ipAddress ?? ""
        state = ConnectionState(limits: ConnectionState.Limits(limits), now: ConnectionTable.now)
        self.table = table
        self.limits = limits
    }

    /// Bytes of the answer that wait in this process.
    var unsentBytes: Int { unsent.readableBytes }

    // MARK: Life

    func channelActive(context: ChannelHandlerContext) {
        self.context = context
        table.add(self)
        context.fireChannelActive()
    }

    func channelInactive(context: ChannelHandlerContext) {
        self.context = nil
        presence?.finish()
        unsent = ByteBuffer()
        table.remove(self)
        context.fireChannelInactive()
    }

    /// Ends the connection at once, whatever is on its way.
    func cutOff(_ reason: String, _ logger: Logger) {
        guard let context else { return }
        logger.debug("web connection cut off", metadata: ["reason": "\(reason)", "remote": "\(context.channel.remoteName)"])
        context.triggerUserOutboundEvent(FrontDoor.CutOff(), promise: nil)
    }

    /// Why the connection is to be cut off by now.
    func overdue(now: ConnectionState.Instant) -> ConnectionState.Verdict? {
        state.check(unsent: unsentBytes + bytesInChannel, now: now)
    }

    /// The server stops: a connection without a request ends now, another one with its answer.
    func stop() {
        switch state.phase {
        case .idle, .receiving: context?.close(promise: nil)
        case .answering, .sending: closes = true
        case .closing: break
        }
    }

    private var bytesInChannel: Int {
        do {
            return try context?.channel.syncOptions?.getOption(.bufferedWritableBytes) ?? 0
        } catch {
            return 0  // The channel is closed, so it holds nothing.
        }
    }

    // MARK: The request

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        partSinceRead = true
        state.bytesArrived(now: ConnectionTable.now)
        // After a refusal the rest of the request may still arrive.
        guard case .receiving = state.phase else { return }
        switch unwrapInboundIn(data) {
        case .head(let head):
            version = head.version
            // NIO reads no request behind one that asks for another protocol.
            closes = !head.isKeepAlive || head.headers.contains(name: "upgrade") || head.method == .CONNECT
            request = (head, [])
            if let announced = head.headers.first(name: "content-length").flatMap(Int.init), announced > limits.requestBodyBytes {
                refuse(status: 413)
            }
        case .body(let buffer):
            guard let received = request?.body.count, received + buffer.readableBytes <= limits.requestBodyBytes else {
                return refuse(status: 413)
            }
            request?.body.append(contentsOf: buffer.readableBytesView)
        case .end:
            guard let request else { return refuse(status: 400) }
            self.request = nil
            state.requestEnded()
            table.handOver(
                Exchange(
                    head: request.head, body: request.body, remote: context.channel.remoteName, connection: self,
                    eventLoop: context.eventLoop))
        }
    }

    /// For the request under way.
    func watchPresence() -> AsyncStream<Never> { AsyncStream { presence = $0 } }

    /// Comes after each read of the socket. Without a part since the last one, the bytes are the beginning of a request.
    func channelReadComplete(context: ChannelHandlerContext) {
        if !partSinceRead { state.bytesArrived(now: ConnectionTable.now) }
        partSinceRead = false
        context.fireChannelReadComplete()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? ChannelEvent, event == .inputClosed {
            inputEnded = true
            presence?.finish()
            switch state.phase {
            case .idle, .receiving, .closing: context.close(promise: nil)
            case .answering, .sending: closes = true  // A client that has closed its side still gets its answer.
            }
        }
        context.fireUserInboundEventTriggered(event)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch state.phase {
        case .idle, .receiving:
            let isNoRequest = error is HTTPParserError || error is ByteToMessageDecoderError.PayloadTooLargeError
            if isNoRequest { refuse(status: 400) } else { context.close(promise: nil) }
        case .closing where !(error is IOError): break  // After a refusal anything may follow.
        case .answering, .sending, .closing: context.close(promise: nil)
        }
    }

    /// Answers what could not be read as a request, or is too large to be read. The connection ends with it.
    private func refuse(status: Int) {
        request = nil
        state.requestEnded()
        closes = true
        send(table.refusal(status))
    }

    // MARK: The answer

    /// Sends the answer of the request under way. Nothing happens when the client has gone.
    func send(_ response: OutgoingResponse) {
        guard let context, state.phase == .answering else { return }
        state.answerBegan(now: ConnectionTable.now)
        var head = HTTPResponseHead(version: version, status: response.status, headers: response.headers)
        if closes {
            head.headers.replaceOrAdd(name: "Connection", value: "close")
        } else if version == .http1_0 {
            head.headers.replaceOrAdd(name: "Connection", value: "keep-alive")
        }
        unsent = ByteBuffer(bytes: response.body)
        table.makeRoom(forAnswerOf: self)
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        sendPiece(context)
    }

    private func sendPiece(_ context: ChannelHandlerContext) {
        let piece = unsent.readSlice(length: min(Self.pieceBytes, unsent.readableBytes)) ?? ByteBuffer()
        let taken = context.eventLoop.makePromise(of: Void.self)
        taken.futureResult.assumeIsolated().whenComplete { result in self.pieceTaken(result, context) }
        context.writeAndFlush(wrapOutboundOut(.body(.byteBuffer(piece))), promise: taken)
    }

    private func pieceTaken(_ result: Result<Void, any Error>, _ context: ChannelHandlerContext) {
        guard case .success = result, self.context != nil else { return context.close(promise: nil) }
        state.answerMoved(now: ConnectionTable.now)
        guard unsent.readableBytes == 0 else { return sendPiece(context) }
        unsent = ByteBuffer()
        state.answerEnded(closes: closes, now: ConnectionTable.now)
        if !closes {
            // Lets the next request in, so nothing may follow here.
            context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
        } else if inputEnded {
            context.close(promise: nil)
        } else {
            // Closing only this side lets the client read its last answer: the system throws that away when a connection is closed
            // while input is unread.
            context.close(mode: .output, promise: nil)
        }
    }
}

extension Channel {
    /// The client's address, for logs.
    var remoteName: String {
        guard let remoteAddress else { return "unknown" }
        guard let host = remoteAddress.ipAddress, let port = remoteAddress.port else { return "unix" }
        return "\(host):\(port)"
    }
}
