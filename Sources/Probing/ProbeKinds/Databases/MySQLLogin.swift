import ClusterHealth
import ProbeRuntime

/// One login to MySQL or MariaDB; confined to the thread of the probe that has started it. It has a run of its own, so that it goes on when
/// that probe times out or is cancelled.
final class MySQLLogin {
    private let server: MySQLServer
    private let name: String
    private let run: ProbeRun
    private var conversation: DatabaseConversation<MySQLDialogue>?
    /// Replaces the current connection by a new one.
    private var reconnect: (() -> Void)?

    /// How often a login that waits asks whether to replace its connection. The probe that wants this may run on another thread.
    private static let checkInterval: Duration = .milliseconds(500)
    /// How long a TLS handshake may stall. This is the default of MySQL's `connect_timeout`.
    private static let waitForTLS: Duration = .seconds(10)

    init(to server: MySQLServer, name: String, for probe: ProbeRun) {
        self.server = server
        self.name = name
        var waiting: [MySQLServer.Waiter] = []
        run = probe.startSharedProbe { result in for waiter in waiting { waiter(result) } }
        run.reportsCertificates = false
        run.onFinish = { [self] in waiting = end() }
    }

    func start() {
        giveUpWhenOverdue()
        connect(mayUseTLS: server.withEntry { $0.logins.tls.takeTurn() })
    }

    private func giveUpWhenOverdue() {
        if server.withEntry({ $0.logins.takeReplacement(at: .now) }) { reconnect?() }
        guard !run.isFinished else { return }
        let left: Duration = server.withEntry { $0.logins.timeLeft(at: .now) }
        if left > .zero { run.after(min(left, Self.checkInterval), giveUpWhenOverdue) } else { server.timeOut(run) }
    }

    /// A failed TLS handshake is followed at once by a login without TLS, which resets the server's count of errors.
    private func connect(mayUseTLS: Bool) {
        run.connect(to: [server.address], port: server.port, ending: .reset) { [self] connection in
            server.withEntry { $0.logins.connected() }
            let current = DatabaseConversation(MySQLDialogue(mayUseTLS: mayUseTLS), run: run, connection: connection, serverName: name)
            conversation = current
            reconnect = { [self] in
                conversation = nil
                connection.close()
                connect(mayUseTLS: mayUseTLS)
            }
            func giveUpTLS() {
                guard conversation === current, current.tls == .begun else { return }
                conversation = nil
                server.withEntry { $0.logins.tls.failed() }
                connection.close()
                connect(mayUseTLS: false)
            }
            current.start { [self] cause in
                guard current.dialogue.isGreeted else { return run.fail(TargetProblem(.closed), cause) }
                if current.tls == .begun { giveUpTLS() } else { run.succeed(note: "the login failed: \(cause)") }
            }
            // A frozen server would greet a closed connection when it thaws, and count an error. It skips one that is reset.
            connection.awaitsLastBytes = false
            connection.detectLossWhileIdle()
            current.onFirstSend = { [self] in
                connection.awaitsLastBytes = true
                server.withEntry { $0.logins.greeted(at: .now) }
                run.after(Self.waitForTLS, giveUpTLS)
            }
        }
    }

    /// Records the end of the login, and returns the probes that wait for its result.
    private func end() -> [MySQLServer.Waiter] {
        let now: ContinuousClock.Instant = .now
        let response: MySQLDialogue.Response? = conversation?.dialogue.response
        let hold: Duration = conversation?.lastSent.map { now - $0 } ?? .zero
        let usedTLS: Bool = conversation?.tls == .complete
        // The callbacks refer to their owners, which would never be freed.
        conversation?.onFirstSend = nil
        reconnect = nil
        return server.withEntry { entry in
            if usedTLS { entry.logins.tls.succeeded() }
            entry.logins.ended(with: response, after: hold, at: now)
            return exchange(&entry.waiting, with: [])
        }
    }
}
