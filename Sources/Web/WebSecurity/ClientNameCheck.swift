import NIOCore
import NIOSSL
import NIOTLS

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
            return certificate._subjectAlternativeNames().contains { name in Self.text(name).map(allowed.contains) ?? false }
        } catch {
            return false  // The connection has just ended.
        }
    }

    /// A name as the file spells it: host, email address, URI or IP address.
    private static func text(_ name: _SubjectAlternativeName) -> String? {
        if name.nameType == .ipAddress {
            do {
                return try SocketAddress(packedIPAddress: ByteBuffer(bytes: name.contents), port: 0).ipAddress
            } catch {
                return nil
            }
        }
        guard [.dnsName, .email, .uri].contains(name.nameType) else { return nil }
        return String(decoding: name.contents, as: UTF8.self)
    }
}
