import EventLoops
import Glibc
import Synchronization

/// Closes the sockets of one thread's probes; confined to that thread.
///
/// Linux's connection tracking keeps a connection for 120 s after an orderly close, and for 10 s after a reset. At an interval of 5 s, a
/// target therefore holds 24 entries or 2. The reset comes only after one side has closed, so a server that still waits for a request
/// reads an ordinary end.
///
/// A server that still writes or reads after the reset gets an error, which ends a simple program. So a connection is reset only if the
/// server is known to have nothing more to do: it is a full HTTP server, or a trial has shown that it is quiet.
final class SocketCloser {
    private let loop: IOLoop
    private let budget: SocketBudget
    private let ports: LocalPorts
    private var waiting: [Int32: IOLoop.Timer] = [:]
    private var habits: ClosingHabits = ClosingHabits()

    enum Manner {
        case orderly
        /// Lets an HTTP server close first. Otherwise the kernel would respond to the server's TLS close_notify with a reset, or keep the
        /// local port for a minute, so that many probes of one server could use up the ports. If a crowded server does not close, this
        /// resets.
        case orderlyAfterServer(LocalPorts.Server, usedTLS: Bool)
        /// Closes the sending side, and then waits for the server's last bytes. A closed socket would respond to them with a reset.
        case orderlyAfterLastBytes
        case reset
        /// Resets after a short wait for a server that has responded and may be about to close. Without the wait, two FINs could cross,
        /// which is an orderly close.
        case resetAfterServer
        /// An orderly close that also tests whether the server closes without sending anything. If so, the request's later probes may
        /// reset.
        case trial(ProbeRequest)
        /// Waits briefly for the server's greeting, and then closes in the other manner.
        indirect case afterGreeting(ProbeRequest, then: Manner)
    }

    /// How a server reacted when a probe closed an unused connection (see `Manner.trial`).
    struct Lesson {
        /// Whether the server closed its side in time after the probe did, without sending a greeting.
        let isQuiet: Bool
        /// When the trial is repeated, because the server may only have been busy, or another one may have taken its place.
        let until: Int64
    }

    /// How long `resetAfterServer` waits. A server that closes by itself does so right after its response.
    private static let waitForServer: Int64 = 50 * MonotonicClock.millisecond
    /// How much longer `orderlyAfterServer` waits for the close_notify to reach a server that is distant or busy. Without TLS, nothing
    /// prompts the server to close. The wait blocks a server that handles one connection at a time, so it is left out for a server that
    /// is known to wait for the client (see `ClosingHabits`).
    private static let waitForSlowServer: Int64 = MonotonicClock.second
    private static let longestTrial: Int64 = MonotonicClock.second
    private static let waitForGreeting: Int64 = MonotonicClock.second
    private static let betweenTrials: Int64 = 300 * MonotonicClock.second

    init(_ loop: IOLoop, budget: SocketBudget, ports: LocalPorts) {
        self.loop = loop
        self.budget = budget
        self.ports = ports
    }

    /// Chooses how to close a connection on which neither side has sent anything.
    func mannerOfUnusedConnection(of request: ProbeRequest, mayReset: Bool) -> Manner {
        if let lesson = request.lessons.withLock({ $0.closing }), loop.now < lesson.until {
            return lesson.isQuiet && mayReset ? .reset : .orderly
        }
        return budget.isPlentiful ? .trial(request) : .orderly
    }

    /// Adds to the manner of an unused connection what `ServerGreeting` needs to hear the server.
    func listening(for request: ProbeRequest, before manner: Manner) -> Manner {
        guard budget.isPlentiful else { return manner }
        switch (request.lessons.withLock { $0.greeting.takeTurn() }, manner) {
        case (.beforeClosing, _): return .afterGreeting(request, then: manner)
        case (.afterClosing, .orderly): return .trial(request)
        case (.afterClosing, _), (nil, _): return manner
        }
    }

    func close(_ descriptor: Int32, _ manner: Manner) {
        switch manner {
        case .orderly: break
        case .orderlyAfterServer(let server, let usedTLS): return closeAfterServer(descriptor, server, usedTLS: usedTLS)
        case .orderlyAfterLastBytes:
            guard budget.isPlentiful else { return drainAndClose(descriptor, .orderly) }
            shutdown(descriptor, Int32(SHUT_WR))
            return hold(descriptor, for: SocketCloser.waitForSlowServer) { [self] in drainAndClose(descriptor, .orderly) }
        case .reset where hasServerClosed(descriptor), .resetAfterServer where hasServerClosed(descriptor):
            var abort: linger = linger(l_onoff: 1, l_linger: 0)
            unsafe setsockopt(descriptor, SOL_SOCKET, SO_LINGER, &abort, socklen_t(MemoryLayout<linger>.size))
        case .reset:
            // The kernel sends a FIN, and a reset once the server has acknowledged the FIN. Source: tcp(7), net/ipv4/tcp_input.c.
            var seconds: Int32 = -1
            unsafe setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_LINGER2, &seconds, socklen_t(MemoryLayout<Int32>.size))
        case .resetAfterServer:
            return hold(descriptor, for: SocketCloser.waitForServer) { [self] in drainAndClose(descriptor, .reset) }
        case .trial(let request): return beginTrial(descriptor, for: request)
        case .afterGreeting(let request, let next):
            return awaitBytes(on: descriptor, of: request, for: SocketCloser.waitForGreeting) { [self] _ in
                // A trial must find the greeting unread.
                if case .trial = next { close(descriptor, next) } else { drainAndClose(descriptor, next) }
            }
        }
        loop.close(descriptor)
        budget.giveBack()
    }

    func shutDown() {
        for (descriptor, timer) in exchange(&waiting, with: [:]) {
            loop.cancel(timer)
            close(descriptor, .orderly)
        }
    }

    /// Looks at the socket after each wait, which takes fewer system calls than watching it.
    private func closeAfterServer(_ descriptor: Int32, _ server: LocalPorts.Server, usedTLS: Bool) {
        if hasServerClosed(descriptor) { return drainAndClose(descriptor, .orderly) }
        guard budget.isPlentiful else { return drainAndClose(descriptor, isCrowded(server) ? .resetAfterServer : .orderly) }
        hold(descriptor, for: SocketCloser.waitForServer) { [self] in
            if hasServerClosed(descriptor) { return drainAndClose(descriptor, .orderly) }
            let mayCloseLater: Bool = usedTLS && !habits.waitsForClient(server, at: loop.now)
            guard mayCloseLater, budget.isPlentiful else { return closeBeforeServer(descriptor, server, usedTLS: usedTLS) }
            hold(descriptor, for: SocketCloser.waitForSlowServer) { [self] in
                let hasClosed: Bool = hasServerClosed(descriptor)
                habits.note(server, hasClosed: hasClosed, at: loop.now)
                if hasClosed { drainAndClose(descriptor, .orderly) } else { closeBeforeServer(descriptor, server, usedTLS: true) }
            }
        }
    }

    /// Ends a connection that an HTTP server has left open. With TLS, the server may respond to the FIN with its close_notify.
    private func closeBeforeServer(_ descriptor: Int32, _ server: LocalPorts.Server, usedTLS: Bool) {
        if isCrowded(server) { return drainAndClose(descriptor, .reset) }
        if usedTLS { close(descriptor, .orderlyAfterLastBytes) } else { drainAndClose(descriptor, .orderly) }
    }

    /// Counts a connection that the probe closes first, and returns whether it should end with a reset.
    private func isCrowded(_ server: LocalPorts.Server) -> Bool { ports.countClose(to: server, at: loop.now) == .crowded }

    private func hold(_ descriptor: Int32, for nanoseconds: Int64, then: @escaping () -> Void) {
        waiting[descriptor] = loop.schedule(at: loop.now + nanoseconds) { [self] in
            waiting[descriptor] = nil
            then()
        }
    }

    /// Discards unread bytes with `MSG_TRUNC` first, because closing with them would send a reset without a FIN.
    private func drainAndClose(_ descriptor: Int32, _ manner: Manner) {
        recv(descriptor, nil, ProbeWorker.bytesPerTurn, Int32(MSG_TRUNC))
        close(descriptor, manner)
    }

    /// Closes the sending side, and records whether the server then closes without sending anything. The server sees the same packets as
    /// after a normal `close`: a FIN, and a reset if it sends a greeting, because the greeting stays unread.
    private func beginTrial(_ descriptor: Int32, for request: ProbeRequest) {
        shutdown(descriptor, Int32(SHUT_WR))
        awaitBytes(on: descriptor, of: request, for: SocketCloser.longestTrial) { [self] hasClosed in
            let lesson: Lesson = Lesson(isQuiet: hasClosed, until: loop.now + SocketCloser.betweenTrials)
            request.lessons.withLock { $0.closing = lesson }
            close(descriptor, .orderly)
        }
    }

    /// Waits until the server sends or closes, and records what it has sent as its greeting. The bytes stay unread.
    ///
    /// - Parameter then: learns whether the server has closed without sending anything.
    private func awaitBytes(on descriptor: Int32, of request: ProbeRequest, for nanoseconds: Int64, then: @escaping (Bool) -> Void) {
        func end() {
            var bytes: [UInt8] = [UInt8](repeating: 0, count: ServerGreeting.keptBytes)
            let count: Int = unsafe recv(descriptor, &bytes, ServerGreeting.keptBytes, Int32(MSG_PEEK))
            request.lessons.withLock { $0.greeting.heard(bytes.prefix(max(0, count))) }
            loop.cancel(waiting.removeValue(forKey: descriptor))
            then(count == 0)
        }
        do {
            try loop.watch(descriptor, for: .read) { _ in end() }
            waiting[descriptor] = loop.schedule(at: loop.now + nanoseconds, end)
        } catch {
            end()
        }
    }

    /// Whether the server has closed its side. This asks the kernel, because the event loop may not have seen the FIN yet. The TCP state is
    /// the first byte of `tcp_info`.
    private func hasServerClosed(_ descriptor: Int32) -> Bool {
        var state: UInt8 = 0
        var size: socklen_t = 1
        guard unsafe getsockopt(descriptor, Int32(IPPROTO_TCP), TCP_INFO, &state, &size) == 0 else { return false }
        return state == TCP_CLOSE_WAIT || state == TCP_CLOSE
    }
}
