import Glibc
public import NameResolution
import ProbeLoops

extension ProbeRun {
    /// Opens a TCP connection to the first of the addresses that accepts.
    public func connect(
        to addresses: [NetworkAddress], port: UInt16, source: NetworkAddress? = nil, then: @escaping (ProbeConnection) -> Void
    ) {
        begin("connect")
        Dialer(run: self, addresses: addresses, port: port, source: source, then: then).dialNext()
    }
}

/// Tries addresses in order, each when the one before has failed or had its head start. Source: RFC 8305, §5.
final class Dialer {
    private let run: ProbeRun
    private var waiting: ArraySlice<NetworkAddress>
    private let port: UInt16
    private let source: NetworkAddress?
    private let then: (ProbeConnection) -> Void
    private var attempts: [ProbeSocket] = []
    private var failure: (error: SocketError, address: NetworkAddress?)?

    static let headStart = 250 * MonotonicClock.millisecond

    init(run: ProbeRun, addresses: [NetworkAddress], port: UInt16, source: NetworkAddress?, then: @escaping (ProbeConnection) -> Void) {
        self.run = run
        waiting = addresses[...]
        self.port = port
        self.source = source
        self.then = then
    }

    func dialNext() {
        guard !run.isFinished, let address = waiting.popFirst() else { return }
        var opened: ProbeSocket?
        do throws(SocketError) {
            let socket = try ProbeSocket(for: run, to: address, type: SOCK_STREAM)
            opened = socket
            try socket.connect(port: port, source: source, isStream: true)
            attempts.append(socket)
            socket.onEvents = { self.decided(socket, $0) }
            if !waiting.isEmpty { run.schedule(after: Dialer.headStart, dialNext) }
        } catch {
            opened?.close()
            failed(error, at: address)
        }
    }

    private func decided(_ socket: ProbeSocket, _ events: IOLoop.Events) {
        let code = events.isDisjoint(with: [.error, .hangUp]) ? 0 : socket.pendingError
        // A server that accepts and then hangs up was there.
        guard code == 0 || code == ECONNRESET || code == EPIPE else {
            socket.close()
            return failed(SocketError(code), at: socket.address)
        }
        waiting = []
        for other in attempts where other !== socket { other.close() }
        run.hasConnected = true
        let connection = ProbeConnection(socket, error: code)
        connection.handle(events) { then(connection) }
    }

    private func failed(_ error: SocketError, at address: NetworkAddress?) {
        if case .prober = error { return run.fail(error, at: address) }
        let first = failure ?? (error, address)
        failure = first
        if waiting.isEmpty, !attempts.contains(where: \.isOpen) { run.fail(first.error, at: first.address) } else { dialNext() }
    }
}
