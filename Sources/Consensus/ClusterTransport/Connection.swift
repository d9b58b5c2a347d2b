import NIOCore
import NIOSSL
import NodeReplica
import WireFormat

/// One TCP connection between this node and another, in either direction; confined to the event loop.
final class Connection {
    let id: ConnectionID
    let channel: any Channel
    let direction: LinkDirection
    /// The dialled address, or the remote one.
    let address: String
    /// The other side's hello. Set before the owner accepts it.
    var greeted: Hello?
    /// The other side's hello, once the owner has accepted it.
    private(set) var hello: Hello?
    /// The owner has ended it, and needs no event about its end.
    var isForgotten = false
    /// Set when this side is done with the connection: what still arrives is ignored.
    private(set) var isFinished = false
    private(set) var openedAt: NIODeadline?
    let acceptedAt = NIODeadline.now()
    var lastReceived = NIODeadline.now()
    /// How long sent bytes may stay unacknowledged, once that differs from the configured time.
    var unacknowledgedLimit: TimeAmount?
    private let decoder: FrameDecoder
    private var helloTimer: Scheduled<Void>?

    init(id: ConnectionID, channel: any Channel, direction: LinkDirection, address: String, helloLimit: Int) {
        self.id = id
        self.channel = channel
        self.direction = direction
        self.address = address
        decoder = FrameDecoder(limit: helloLimit)
    }

    /// Whether the owner waits for an event about its end.
    var isAnnounced: Bool { greeted != nil && !isForgotten }

    /// The host of its address.
    var remoteHost: String { HostPort(address)?.host ?? address }

    /// Puts the handlers in place.
    func install(tls: TLSContexts?, onEvent: @escaping (ConnectionEvent) -> Void) throws {
        let pipeline = channel.pipeline.syncOperations
        let counter: ByteCounter = ByteCounter { onEvent(.progress) }
        try pipeline.addHandler(counter)
        if let tls {
            switch direction {
            case .inbound: try pipeline.addHandlers([TLSGuard(), NIOSSLServerHandler(context: tls.server)])
            case .outbound: try pipeline.addHandler(NIOSSLClientHandler(context: tls.client, serverHostname: nil))
            }
        }
        let frames: FrameHandler = FrameHandler { event in
            counter.unframedBytes = 0
            onEvent(event)
        }
        try pipeline.addHandlers([ByteToMessageHandler(decoder), frames])
    }

    /// Runs the clock for the hellos.
    func expectHello(within time: TimeAmount, onTimeout: @escaping () -> Void) {
        helloTimer = channel.eventLoop.assumeIsolated().scheduleTask(in: time) { onTimeout() }
    }

    /// The owner has accepted the other side's hello.
    func opened(frameLimit: Int) {
        helloTimer?.cancel()
        hello = greeted
        openedAt = .now()
        decoder.limit = frameLimit
    }

    func raiseLimit(to bytes: Int) { decoder.limit = max(decoder.limit, bytes) }

    /// The certificate the other side showed; nil without TLS.
    var peerCertificate: NIOSSLCertificate? {
        do {
            return try channel.pipeline.syncOperations.nioSSL_peerCertificate()
        } catch {
            // There is no TLS handler: no certificate was shown.
            return nil
        }
    }

    /// Sends one frame now, outside of any queue; only hellos and rejections.
    func writeNow(_ frame: Frame) {
        channel.writeAndFlush(FrameDecoder.framed(FrameCoding.encode(frame), allocator: channel.allocator), promise: nil)
    }

    /// Ends the connection from this side.
    func finish() {
        isFinished = true
        helloTimer?.cancel()
        channel.close(promise: nil)
    }

    /// The connection ended by itself.
    func ended() {
        isFinished = true
        helloTimer?.cancel()
    }
}

/// What happens on a connection.
enum ConnectionEvent {
    case frame(Frame, byteCount: Int)
    /// A frame that a later version may have added; frames are independent of each other.
    case unknownFrame
    /// More of a large frame has arrived.
    case progress
    /// Bytes that are no frame of this protocol.
    case malformed(Refusal)
    /// The socket or TLS failed.
    case failed(any Error)
    case writabilityChanged
    case ended
}
