import Certificates
import NIOCore
import NIOSSL
import NIOTLS
import SwiftASN1
import X509

/// Ends a connection whose client shows a certificate without one of the allowed names. Stands behind the TLS handler.
final class ClientNameCheck: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let allowed: [String]
    private var isRefused = false

    init(allowed: [String]) { self.allowed = allowed }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? TLSUserEvent, case .handshakeCompleted = event, !isAllowed(context) {
            isRefused = true
            context.close(promise: nil)
            return
        }
        context.fireUserInboundEventTriggered(event)
    }

    /// A request may have come with the end of the handshake.
    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if !isRefused { context.fireChannelRead(data) }
    }

    private func isAllowed(_ context: ChannelHandlerContext) -> Bool {
        do {
            guard let certificate = try context.pipeline.syncOperations.nioSSL_peerCertificate() else { return false }
            return try AlternativeNames.of(der: certificate.toDERBytes()).contains { name in Self.text(name).map(allowed.contains) ?? false
            }
        } catch {
            return false  // The connection has just ended.
        }
    }

    /// A name as the file spells it: host, email address, URI or IP address.
    private static func text(_ name: GeneralName) -> String? {
        switch name {
        case .dnsName(let text), .rfc822Name(let text), .uniformResourceIdentifier(let text): text
        case .ipAddress(let octets): (try? SocketAddress(packedIPAddress: ByteBuffer(bytes: octets.bytes), port: 0))?.ipAddress
        default: nil
        }
    }
}
