import EventLoops
import Glibc
public import NameResolution

/// How a connection ends, from its first packet on.
public enum ConnectionEnding: Sendable {
    /// `SocketCloser` decides.
    case usual
    /// Closing the socket sends a reset, unless `ProbeConnection.awaitsLastBytes` is set.
    case reset
    /// The reset takes the place of the handshake's last ACK, so the server's program never sees the connection.
    case knock
}

extension ProbeRun {
    /// Opens a TCP connection to the first of the addresses that accepts.
    ///
    /// - Parameter unreachable: if set, this runs when no address accepts, and the run goes on.
    public func connect(
        to addresses: [NetworkAddress], port: UInt16, source: NetworkAddress? = nil, ending: ConnectionEnding = .usual,
        then: @escaping (ProbeConnection) -> Void, unreachable: (() -> Void)? = nil
    ) {
        begin("connect")
        dialled = speaksToProxy ? nil : addresses.first
        Dialer(run: self, addresses: addresses, port: port, source: source, ending: ending, then: then, unreachable: unreachable).dialNext()
    }

    /// Checks that one of the addresses listens on a port, without completing a connection.
    public func knock(at addresses: [NetworkAddress], port: UInt16, source: NetworkAddress? = nil, then: @escaping () -> Void) {
        connect(to: addresses, port: port, source: source, ending: .knock) { connection in
            // A run that has succeeded might close its connection with a FIN, which would complete the handshake.
            connection.close()
            then()
        }
    }
}

/// Tries addresses in order, each when the one before has failed or had its head start. Source: RFC 8305, §5.
final class Dialer {
    private let run: ProbeRun
    private var waiting: ArraySlice<NetworkAddress>
    private let port: UInt16
    private let source: NetworkAddress?
    private let ending: ConnectionEnding
    private let then: (ProbeConnection) -> Void
    private let unreachable: (() -> Void)?
    private var attempts: [ProbeSocket] = []
    private var failure: (error: SocketError, address: NetworkAddress?)?

    static let headStart = 250 * MonotonicClock.millisecond
    /// The delay after which a built-in probe with a short timeout opens a second connection, if sockets are plentiful. The first attempt
    /// to succeed or fail counts. The kernel repeats a lost SYN only after a second, which would leave a distant target too little of the
    /// default 1.25 s.
    private static let secondAttemptDelay: Int64 = 600 * MonotonicClock.millisecond
    private static let shortTimeout: Int64 = 2_000 * MonotonicClock.millisecond

    init(
        run: ProbeRun, addresses: [NetworkAddress], port: UInt16, source: NetworkAddress?, ending: ConnectionEnding,
        then: @escaping (ProbeConnection) -> Void, unreachable: (() -> Void)?
    ) {
        self.run = run
        waiting = addresses[...]
        self.port = port
        self.source = source
        self.ending = ending
        self.then = then
        self.unreachable = unreachable
    }

    func dialNext() {
        guard !run.isFinished, let address = waiting.popFirst() else { return }
        if let error = dial(address) { return failed(error, at: address) }
        if !waiting.isEmpty { run.schedule(after: Dialer.headStart, dialNext) }
        guard run.request.isBuiltIn, run.request.connectTimeout < Dialer.shortTimeout else { return }
        run.schedule(after: Dialer.secondAttemptDelay) { [self] in
            // If the second attempt cannot begin, the first one decides.
            if !run.hasConnected, attempts.contains(where: \.isOpen), run.worker.environment.sockets.isPlentiful { _ = dial(address) }
        }
    }

    /// Begins to connect to an address. Returns the error if the attempt could not begin, and nil otherwise.
    private func dial(_ address: NetworkAddress) -> SocketError? {
        var opened: ProbeSocket?
        do throws(SocketError) {
            let socket = try ProbeSocket(for: run, to: address, type: SOCK_STREAM)
            opened = socket
            if ending != .usual { socket.setResetAtClose(true) }
            // Linux then delays the last ACK by 200 ms. Source: `tcp_rcv_synsent_state_process` in net/ipv4/tcp_input.c.
            if ending == .knock { socket.setOption(IPPROTO_TCP, TCP_QUICKACK, to: 0) }
            try socket.connect(port: port, source: source, isStream: true)
            attempts.append(socket)
            socket.onEvents = { self.decided(socket, $0) }
            return nil
        } catch {
            opened?.close()
            return error
        }
    }

    private func decided(_ socket: ProbeSocket, _ events: IOLoop.Events) {
        let code = events.isDisjoint(with: [.error, .hangUp]) ? 0 : socket.pendingError
        // A server that accepts and then hangs up still counts as connected.
        guard code == 0 || code == ECONNRESET || code == EPIPE else {
            for attempt in attempts where attempt.address == socket.address { attempt.close() }
            return failed(SocketError(code), at: socket.address)
        }
        waiting = []
        for other in attempts where other !== socket { other.close() }
        run.connections += 1
        run.hasOpenedStream = true
        if !run.speaksToProxy { run.dialled = socket.address }
        let connection = ProbeConnection(socket, error: code)
        connection.handle(events) { then(connection) }
    }

    private func failed(_ error: SocketError, at address: NetworkAddress?) {
        if case .prober = error { return run.fail(error, at: address) }
        let first = failure ?? (error, address)
        failure = first
        guard waiting.isEmpty, !attempts.contains(where: \.isOpen) else { return dialNext() }
        if let unreachable { unreachable() } else { run.fail(first.error, at: first.address) }
    }
}
