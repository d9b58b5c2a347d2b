import Addresses
import ClusterHealth
import NameResolution
import ProbeOptions
import ProbeRuntime

/// The built-in modules that ask a database whether it responds. They send no secret, and run no query.
struct DatabaseProbe: ProbeKind {
    let database: Target.Database

    func check(_ address: String) throws(AddressError) { _ = try TCPProbe.endpoint(address) }

    func start(_ run: ProbeRun) {
        guard let target = run.parsedAddress(TCPProbe.endpoint), let port = target.port else { return }
        run.reportsCertificates = false
        run.resolve(target, .any) { addresses in
            // A built-in probe gets one address for each run.
            let server = Server(run: run, address: addresses[0], port: port, name: run.hostname.isEmpty ? target.host : run.hostname)
            switch database {
            case .postgres: server.askPostgres(withTLS: server.withLessons { $0.tls.takeTurn() })
            case .mysql: server.askMySQL()
            case .redis: server.connect { server.conversation(RedisDialogue(), on: $0).start() }
            }
        }
    }
}

/// One address of a database, as one run sees it.
private struct Server {
    let run: ProbeRun
    let address: NetworkAddress
    let port: UInt16
    let name: String

    func withLessons<Value: Sendable>(_ body: (inout DatabaseLessons) -> Value) -> Value {
        run.withLessons { body(&$0[database: address]) }
    }

    func connect(then: @escaping (ProbeConnection) -> Void) {
        run.onTimeout = nil
        run.connect(to: [address], port: port) { connection in
            run.onTimeout = hang
            then(connection)
        }
    }

    func conversation<Dialogue>(_ dialogue: Dialogue, on connection: ProbeConnection) -> DatabaseConversation<Dialogue> {
        DatabaseConversation(dialogue, run: run, connection: connection, serverName: name)
    }

    /// PostgreSQL tells its state only after the handshake. So if the handshake fails or stalls, this asks again without TLS.
    func askPostgres(withTLS: Bool) {
        connect { connection in
            let conversation = conversation(PostgresDialogue(asksForTLS: withTLS), on: connection)
            var hasGivenUpTLS = false
            func giveUpTLS() {
                guard conversation.tls == .begun, !exchange(&hasGivenUpTLS, with: true) else { return }
                withLessons { $0.tls.failed() }
                connection.close()
                askPostgres(withTLS: false)
            }
            run.onFinish = { if conversation.tls == .complete { withLessons { $0.tls.succeeded() } } }
            if withTLS { run.after(run.remaining / 2, giveUpTLS) }
            conversation.start { cause in conversation.tls == .begun ? giveUpTLS() : run.fail(TargetProblem(.closed), cause) }
        }
    }

    /// After the greeting, the target is up whatever becomes of the connection, unless the server is full.
    func askMySQL() {
        let plan: MySQLDialogue.Plan? = run.mayLogIn ? withLessons { $0.planMySQL(at: .now) } : .readGreeting(note: "")
        guard let plan else { return stayFull() }
        connect { connection in
            let conversation = conversation(MySQLDialogue(plan), on: connection)
            let began: ContinuousClock.Instant = .now
            var hasGreeted: Bool { conversation.dialogue.login != .notBegun }
            run.onTimeout = {
                guard hasGreeted else { return hang() }
                if withLessons({ $0.wasFull }) { stayFull() } else { run.succeed(note: "the server has greeted, but the login timed out") }
            }
            run.onFinish = {
                withLessons { lessons in
                    if conversation.tls == .complete { lessons.tls.succeeded() }
                    if conversation.tls == .begun { lessons.tls.failed() }
                    lessons.learn(from: conversation.dialogue.login, after: .now - began, at: .now)
                }
            }
            conversation.start { hasGreeted ? run.succeed(note: "the login failed: \($0)") : run.fail(TargetProblem(.closed), $0) }
        }
    }

    private func stayFull() { run.fail(DatabaseProblem.isFull, "the server was full at the last login, and delays further logins") }

    private func hang() { run.fail(DatabaseProblem.hangs, "the server accepted the connection, but did not respond in time") }
}
