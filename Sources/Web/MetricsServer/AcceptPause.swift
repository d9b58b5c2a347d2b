import Glibc
import NIOCore

/// Pauses a listener while the system has no file descriptor for another connection, and lets an idle connection end for it.
///
/// Without the pause the event loop would spin: the waiting connection keeps the listener readable, and NIO tries again at once.
final class AcceptPause: ChannelInboundHandler {
    typealias InboundIn = any Channel

    private let table: ConnectionTable
    private static let pause = TimeAmount.milliseconds(10)
    /// Errors of `accept` that mean a shortage in the process or the system. Others concern one client, which has gone.
    private static let shortages = [EMFILE, ENFILE, ENOBUFS, ENOMEM]

    init(table: ConnectionTable) { self.table = table }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard let error = error as? IOError, AcceptPause.shortages.contains(error.errnoCode) else { return }
        table.makeRoom()
        setAccepting(false, context)
        context.eventLoop.assumeIsolated().scheduleTask(in: AcceptPause.pause) { self.setAccepting(true, context) }
    }

    private func setAccepting(_ accepts: Bool, _ context: ChannelHandlerContext) {
        do {
            try context.channel.syncOptions?.setOption(.autoRead, value: accepts)
        } catch {
            // The listener is closed: it accepts nothing any more.
        }
    }
}
