import ClusterHealth
import EventLoops
import Glibc
public import ProbeOptions
import SystemIO

/// A byte stream to a target, with any layers of TLS; confined to the thread of its run.
///
/// No callback runs from inside a call to the connection. The connection reads at most 64 KiB in one turn of the loop.
public final class ProbeConnection {
    /// Whether a reset calls `end` instead of failing the run. A server that responds without reading the request ends that way.
    public var treatsResetAsEnd = false
    /// Whether the server is of a kind that expects clients to reset a connection after its response.
    public var isResetExpected: Bool = false
    /// Whether the close waits for the server's last bytes, such as the end of TLS, so that they cause no reset.
    public var awaitsLastBytes: Bool = false
    /// False if the server closes without reading any further. It would respond to the end of TLS with a reset.
    public var announcesEndOfTLS: Bool = true
    /// If set, this gets the cause of any end of the connection, also during a TLS handshake. The run then does not fail by itself.
    public var onLoss: ((String) -> Void)?

    private let socket: ProbeSocket
    /// The TLS layers, beginning with the one next to the socket. There are two behind an HTTPS proxy.
    private var layers: [TLSLayer] = []
    private var onData: (([UInt8]) -> Void)?
    private var onEnd: (() -> Void)?
    private var onHandshake: ((TLSFacts) -> Void)?
    /// Received bytes that are decrypted, and not delivered yet.
    private var incoming: [UInt8] = []
    /// Bytes to send that are encrypted, and not taken by the kernel yet.
    private var outgoing: ArraySlice<UInt8> = []
    /// How the stream ends after `incoming`; nil while more bytes may come.
    private var ending: Ending?
    /// An error that is reported once all that came before it was read.
    private var deferredError: Int32
    /// The events that the socket is ready for. They are stored, because an edge-triggered socket reports each only once.
    private var ready: IOLoop.Events = []
    private var isPaused = false
    private var isHandling = false
    private var isScheduled = false
    /// Whether the server has sent no data since this side's last bytes, so that it may not have read them yet.
    private var awaitsResponse: Bool = false
    /// Whether the server has closed its side and all its bytes are read. Knowing that saves up to three system calls at the close.
    private var isDrained: Bool = false
    private var writes = 0
    /// Bytes sent since the kernel stopped taking more.
    private var backlog = 0

    private enum Ending {
        case closed
        case failed(TargetProblem, String)
        case broken(Int32)
    }

    /// Limits `backlog`. A target could otherwise ask for replies, such as to HTTP/2 pings, and never read them.
    private static let maximumBacklog = 8 << 20
    /// The cost of the search for a certificate path: a few signatures.
    private static let searchCost: Int = 1 << 22

    private var run: ProbeRun { socket.run }
    private var wantsInput: Bool { socket.isOpen && !isPaused && layers.last?.pendingCheck == nil && (onData != nil || onHandshake != nil) }

    init(_ socket: ProbeSocket, error: Int32) {
        self.socket = socket
        deferredError = error
        socket.onEvents = { self.handle($0) }
        socket.beforeClose = shutDown
    }

    public func send(_ bytes: [UInt8]) {
        guard socket.isOpen else { return }
        backlog = ready.contains(.write) ? 0 : backlog + bytes.count
        guard backlog <= ProbeConnection.maximumBacklog else {
            return run.fail(TargetProblem(.closed), "the server does not read what it is sent")
        }
        awaitsResponse = true
        if let innermost = layers.last { innermost.encrypt(bytes) } else { enqueue(bytes) }
        if !isHandling { flush() }
    }

    /// Sets the receivers until they are replaced. A reset or a TLS error fails the run instead of calling `end`.
    public func receive(_ data: @escaping ([UInt8]) -> Void, end: @escaping () -> Void) {
        onData = socket.isOpen ? data : nil
        onEnd = socket.isOpen ? end : nil
        scheduleIfNeeded()
    }

    /// Turns on TCP keep-alives for a long wait. A server's machine that has restarted or is gone then ends the connection within 20 s.
    public func detectLossWhileIdle() {
        socket.setOption(Int(SOL_SOCKET), SO_KEEPALIVE, to: 1)
        socket.setOption(IPPROTO_TCP, TCP_KEEPIDLE, to: 5)
        socket.setOption(IPPROTO_TCP, TCP_KEEPINTVL, to: 5)
        socket.setOption(IPPROTO_TCP, TCP_KEEPCNT, to: 3)
    }

    public func pause() { isPaused = true }

    public func resume() {
        isPaused = false
        scheduleIfNeeded()
    }

    /// Starts a TLS handshake, inside any existing TLS layer. This removes the callbacks that `receive` has set.
    ///
    /// - Parameter serverName: the name or IP address that the certificate must have. The caller applies `options.serverName`.
    public func startTLS(_ options: TLSOptions, serverName: String, alpn: [String] = [], then: @escaping (TLSFacts) -> Void) {
        guard socket.isOpen else { return }
        run.begin("tls")
        let environment = run.worker.environment
        guard let (client, isDue) = environment.tlsClients.known(for: options) else {
            onData = nil
            onEnd = nil
            return run.offload({ environment.tlsClients.make(for: options, again: false) }) { [self] client in
                if socket.isOpen { shakeHands(with: client, serverName: serverName, alpn: alpn, then: then) }
            }
        }
        if isDue { _ = environment.background.submit(cost: .max) { _ = environment.tlsClients.make(for: options, again: true) } }
        shakeHands(with: client, serverName: serverName, alpn: alpn, then: then)
    }

    private func shakeHands(
        with client: Result<TLSClient, ProbeObstacle>, serverName: String, alpn: [String], then: @escaping (TLSFacts) -> Void
    ) {
        do throws(ProbeObstacle) {
            guard let session = TLSLayer(try client.get(), serverName: serverName, alpn: alpn, acceptsCommonName: run.request.isBuiltIn)
            else { return run.fail(TargetProblem(.certificate), "the server name is not valid for TLS") }
            layers.append(session)
        } catch {
            return run.giveUp(error)
        }
        // Drop the bytes received before the handshake, so that they cannot pass for data protected by TLS.
        onData = nil
        onEnd = nil
        onHandshake = then
        incoming = []
        isPaused = false
        awaitsResponse = true
        decrypt([])
        flush()
        scheduleIfNeeded()
    }

    /// Closes the connection early. The run closes its connections itself when it finishes.
    public func close() { socket.close() }

    // MARK: Events

    /// Handles the socket's events. All that the callbacks send goes out in one write at the end.
    func handle(_ events: IOLoop.Events, after first: () -> Void = {}) {
        ready.formUnion(events.isDisjoint(with: [.error, .hangUp]) ? events : events.union([.read, .hangUp]))
        isHandling = true
        first()
        if wantsInput, !isScheduled {
            if ready.contains(.read), ending == nil, incoming.isEmpty, onHandshake == nil || layers.last?.facts == nil { read() }
            deliver()
        }
        isHandling = false
        flush()
        scheduleIfNeeded()
    }

    private func scheduleIfNeeded() {
        guard wantsInput, !isHandling, !isScheduled, ready.contains(.read) || !incoming.isEmpty || ending != nil else { return }
        isScheduled = true
        run.later { [self] in
            isScheduled = false
            handle([])
        }
    }

    private func read() {
        let worker = run.worker
        let count = unsafe recv(socket.descriptor, &worker.scratch, ProbeWorker.bytesPerTurn, 0)
        let code = count < 0 ? errno : deferredError
        if count > 0 {
            run.traffic.receivedBytes += count
            // After a short read, wait for the next event. But keep reading after a hang-up, because that is not reported again.
            if count < ProbeWorker.bytesPerTurn, !ready.contains(.hangUp) { ready.remove(.read) }
            isDrained = count < ProbeWorker.bytesPerTurn && ready.contains(.hangUp)
            decrypt(worker.scratch[..<count])
        } else if code == EAGAIN {
            ready.remove(.read)
        } else if code != EINTR {
            ending = code == 0 || code == EPIPE ? .closed : .broken(code)
        }
    }

    private func decrypt(_ bytes: ArraySlice<UInt8>) {
        if layers.isEmpty { incoming = Array(bytes) }
        for layer in layers {
            incoming = layer.decrypt(layer === layers.first ? bytes : incoming[...])
            if let shown = layer.certificates { run.note(shown) }
            if let failure = layer.failure { ending = .failed(failure.problem, failure.detail) }
            if layer.isClosed { ending = ending ?? .closed }
        }
        guard let layer = layers.last, let check = layer.pendingCheck else { return }
        run.offload(cost: ProbeConnection.searchCost, check.searched) { [self] searched in
            guard socket.isOpen else { return }
            layer.judge(searched)
            handle([]) { decrypt([]) }
        }
    }

    private func deliver() {
        if let then = onHandshake, let facts = layers.last?.facts {
            onHandshake = nil
            run.tls = facts
            then(facts)
        }
        if wantsInput, !incoming.isEmpty, let onData {
            let bytes = incoming
            incoming = []
            awaitsResponse = false
            onData(bytes)
        }
        guard wantsInput, let ending else { return }
        if let onLoss = onLoss.take() {
            onData = nil
            onEnd = nil
            onHandshake = nil
            return onLoss(cause(of: ending))
        }
        if case .failed(let problem, let detail) = ending {
            // Another attempt would only hide the cause of a TLS error after the handshake.
            if onHandshake == nil { run.retry = nil }
            return run.fail(problem, detail)
        }
        if let detail = layers.last?.causeOfEarlyClose { return run.fail(TargetProblem(.closed), detail) }
        if case .broken(let code) = ending, !treatsResetAsEnd || code != ECONNRESET {
            return run.fail(SocketError(code), at: socket.address)
        }
        let end = onEnd
        onData = nil
        onEnd = nil
        end?()
    }

    private func cause(of ending: Ending) -> String {
        switch ending {
        case .closed: layers.last?.causeOfEarlyClose ?? "the server closed the connection"
        case .failed(_, let detail): detail
        case .broken(let code): "the connection broke: \(systemReason(code))"
        }
    }

    private func enqueue(_ bytes: [UInt8]) {
        guard !bytes.isEmpty else { return }
        // Sent bytes do not pile up, because a slice drops them when it outgrows its storage.
        if outgoing.isEmpty { outgoing = bytes[...] } else { outgoing += bytes }
    }

    private func flush() {
        guard socket.isOpen else { return }
        for index in layers.indices.reversed() {
            let output = layers[index].takeOutput()
            if index > 0 { layers[index - 1].encrypt(output) } else { enqueue(output) }
        }
        guard !outgoing.isEmpty, ready.contains(.write) else { return }
        writes += 1
        // Turn off Nagle's algorithm only at the second write. It never delays the first, and most probes write only once.
        if writes == 2 { socket.setOption(IPPROTO_TCP, TCP_NODELAY, to: 1) }
        let (count, code) = unsafe outgoing.withUnsafeBytes {
            (unsafe Glibc.send(socket.descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)), errno)
        }
        run.traffic.sentBytes += max(0, count)
        if count == outgoing.count {
            outgoing = []
        } else if count >= 0 || code == EAGAIN {
            outgoing = outgoing.dropFirst(max(0, count))
            ready.remove(.write)
        } else {
            // Keep reading after a failed write, because the server may have sent its reason before it hung up.
            outgoing = []
            if deferredError == 0 { deferredError = code }
        }
    }

    private func shutDown() -> SocketCloser.Manner {
        if announcesEndOfTLS { layers.last?.shutDown() }
        flush()
        // Closing with unread bytes would reset the connection, which servers log.
        if ending == nil, !isDrained, writes > 0 || ready.contains(.read) {
            let count: Int = unsafe recv(socket.descriptor, &run.worker.scratch, ProbeWorker.bytesPerTurn, 0)
            run.traffic.receivedBytes += max(0, count)
            isDrained = count == 0
            if writes == 0, count > 0 { run.withLessons { $0.greeting.heard(run.worker.scratch[..<count]) } }
        }
        let usedTLS: Bool = !layers.isEmpty
        onData = nil
        onEnd = nil
        onHandshake = nil
        onLoss = nil
        layers = []
        if awaitsLastBytes {
            socket.setResetAtClose(false)
            return isDrained ? .orderly : .orderlyAfterLastBytes
        }
        guard run.isScheduledSuccess, let server = socket.server, !awaitsResponse, outgoing.isEmpty else { return .orderly }
        let environment: ProbeEnvironment = run.worker.environment
        if isResetExpected {
            if environment.resets.isOn { return .resetAfterServer }
            return isDrained ? .orderly : .orderlyAfterServer(server, usedTLS: usedTLS)
        }
        guard writes == 0, run.traffic.receivedBytes == 0 else { return .orderly }
        return run.worker.closer.listening(for: run.request, before: mannerOfUnusedConnection(to: server))
    }

    private func mannerOfUnusedConnection(to server: LocalPorts.Server) -> SocketCloser.Manner {
        let environment: ProbeEnvironment = run.worker.environment
        if environment.resets.isOn { return run.worker.closer.mannerOfUnusedConnection(of: run.request, mayReset: true) }
        let demand: LocalPorts.Demand = isDrained ? .low : environment.ports.countClose(to: server, at: run.loop.now)
        return demand == .low ? .orderly : run.worker.closer.mannerOfUnusedConnection(of: run.request, mayReset: demand == .crowded)
    }
}
