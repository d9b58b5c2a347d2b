import CSockets
public import EventLoops
import Glibc
public import SystemIO

/// A listening socket; confined to its loop, which keeps it until `close`.
///
///     let listener = try Listener(at: address, backlog: 128, on: loop) { socket in … }
///
/// The listener accepts only a few connections in each turn, so that a flood of them cannot evict a client before its first bytes are read.
public final class Listener {
    /// The bound address, with the port that the system chose, if 0 was asked for.
    public let address: SocketAddress

    private let loop: IOLoop
    private let socket: Socket
    private let use: Descriptors.Use
    private let onShortage: () -> Void
    private let onAccept: (Socket) -> Void
    private var pause: IOLoop.Timer?

    private static let acceptsPerTurn: Int = 4
    private static let pauseLength: Duration = .milliseconds(10)
    /// The errors of `accept` that mean a lack of descriptors or memory. Other errors concern only one client, which has gone.
    private static let shortages: [Int32] = [EMFILE, ENFILE, ENOBUFS, ENOMEM]

    /// Binds the address, and starts to accept connections.
    ///
    /// - Parameters:
    ///   - address: the address to listen on. `::` accepts IPv4 too.
    ///   - onShortage: called when a client waits and there is no descriptor for it. The listener tries again after a pause.
    public init(
        at address: SocketAddress, backlog: Int, on loop: IOLoop, for use: Descriptors.Use = .own, onShortage: @escaping () -> Void = {},
        onAccept: @escaping (Socket) -> Void
    ) throws(SystemError) {
        socket = try Listener.boundSocket(at: address)
        guard listen(socket.descriptor, Int32(clamping: backlog)) == 0 else { throw SystemError(errno) }
        self.address = socket.localAddress ?? address
        self.use = use
        self.loop = loop
        self.onShortage = onShortage
        self.onAccept = onAccept
        try watch()
    }

    /// Checks that the address is available, by binding it for a moment. No client can connect meanwhile.
    public static func check(_ address: SocketAddress) throws(SystemError) { _ = try boundSocket(at: address) }

    public func close() {
        loop.cancel(pause)
        // Shut the socket down first. A child process that is just starting shares the socket, so `close` alone would leave the port open.
        shutdown(socket.descriptor, Int32(SHUT_RDWR))
        socket.close(on: loop)
    }

    private static func boundSocket(at address: SocketAddress) throws(SystemError) -> Socket {
        let socket = try Socket(family: address.family)
        socket.set(SO_REUSEADDR, of: SOL_SOCKET, to: 1)
        let code = unsafe address.withRaw { unsafe bind(socket.descriptor, $0, $1) == 0 ? 0 : errno }
        guard code == 0 else { throw SystemError(code) }
        return socket
    }

    private func watch() throws(SystemError) { try loop.watch(socket.descriptor, for: .read) { _ in self.accept() } }

    private func accept() {
        for attempt in 0..<Listener.acceptsPerTurn {
            guard hasRoom else { return attempt == 0 ? rest() : () }
            var accepted: Int32 = -1
            var code: Int32 = 0
            let remote = unsafe SocketAddress.written {
                accepted = unsafe quorum_accept(socket.descriptor, $0)
                code = errno
            }
            guard accepted >= 0 else {
                // Pause only if the first attempt fails, because only then is a client known to wait. `accept` also fails with EMFILE when
                // no client waits.
                if attempt == 0, Listener.shortages.contains(code) { rest() }
                return
            }
            onAccept(Socket(owning: accepted, remoteAddress: remote))
        }
    }

    /// Whether the next client would get a file descriptor below the reserved range. This is checked first, because `accept` cannot be
    /// undone.
    private var hasRoom: Bool {
        let next: Int32 = fcntl(socket.descriptor, F_DUPFD_CLOEXEC, 0)
        guard next >= 0 else { return false }
        Glibc.close(next)
        return Descriptors.allows(next, for: use)
    }

    /// Stops accepting for a moment. The waiting client keeps the socket readable, so the loop would otherwise spin.
    private func rest() {
        loop.unwatch(socket.descriptor)
        pause = loop.schedule(after: Listener.pauseLength) { [self] in
            do { try watch() } catch { rest() }
        }
        onShortage()
    }
}
