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
            case .postgres: server.askPostgres(withTLS: server.withAttempts { $0.takeTurn() })
            case .mysql: MySQLServer(address: server.address, port: port).probe(run, name: server.name)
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

    /// PgBouncer passes its server's refusal on again after 15 s. A probe that waited for that would be up only now and then.
    private static let waitForSecondResponse: Duration = .seconds(5)

    func withAttempts<Value: Sendable>(_ body: (inout TLSAttempts) -> Value) -> Value {
        run.withLessons { body(&$0[tlsAt: address]) }
    }

    func connect(then: @escaping (ProbeConnection) -> Void) {
        run.onTimeout = nil
        run.connect(to: [address], port: port) { connection in
            run.onTimeout = run.failAsHanging
            then(connection)
        }
    }

    func conversation<Dialogue>(_ dialogue: Dialogue, on connection: ProbeConnection) -> DatabaseConversation<Dialogue> {
        DatabaseConversation(dialogue, run: run, connection: connection, serverName: name)
    }

    /// PostgreSQL tells its state only after the handshake. So if the handshake fails or stalls, this asks again without TLS.
    func askPostgres(withTLS: Bool, mayAskAgain: Bool = true) {
        connect { connection in
            let conversation = conversation(PostgresDialogue(asksForTLS: withTLS, mayAskAgain: mayAskAgain), on: connection)
            conversation.onAskAgain = {
                run.after(Self.waitForSecondResponse, run.succeedWithoutPool)
                askPostgres(withTLS: withTLS, mayAskAgain: false)
            }
            // A refusal that a pooler has passed on shows that its server responds, so the second connection cannot blame the pool.
            if !mayAskAgain { conversation.onOwnPool = run.succeedWithoutPool }
            run.onTimeout = {
                guard mayAskAgain else { return run.succeedWithoutPool() }
                let isLoginWaiting: Bool = conversation.dialogue.hasResponded && conversation.tls != .begun
                if isLoginWaiting { run.failAsWaitingForPool() } else { run.failAsHanging() }
            }
            var hasGivenUpTLS = false
            func giveUpTLS() {
                guard conversation.tls == .begun, !exchange(&hasGivenUpTLS, with: true) else { return }
                withAttempts { $0.failed() }
                connection.close()
                askPostgres(withTLS: false, mayAskAgain: mayAskAgain)
            }
            run.onFinish = { if conversation.tls == .complete { withAttempts { $0.succeeded() } } }
            if withTLS { run.after(run.remaining / 2, giveUpTLS) }
            conversation.start { cause in conversation.tls == .begun ? giveUpTLS() : run.fail(TargetProblem(.closed), cause) }
        }
    }
}

extension ProbeRun {
    func failAsHanging() {
        // A probe that has waited for a shared login has no connection of its own.
        hasOpenedStream = true
        fail(DatabaseProblem.hangs, "the server accepted the connection, but did not respond in time")
    }

    fileprivate func succeedWithoutPool() {
        succeed(note: "the server behind the pooler responds, but refuses the pool for this probe; see docs/databases.md", doubt: .ownPool)
    }

    /// PgBouncer lets a client that it trusts wait until the server accepts that client's user. Source: its `finish_client_login`.
    fileprivate func failAsWaitingForPool() {
        let detail: String = "the server responds, but lets the login wait. A pooler may do that only to this probe; see docs/databases.md"
        fail(DatabaseProblem.hangs, detail, doubt: .ownPool)
    }
}
