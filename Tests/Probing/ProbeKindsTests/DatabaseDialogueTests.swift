import ClusterHealth
import ProbeRuntime
import Testing

@testable import ProbeKinds

/// What servers send.
enum ServerBytes {
    static func postgres(_ type: Unicode.Scalar, _ body: String) -> [UInt8] {
        [UInt8(ascii: type), 0, 0, 0, UInt8(4 + body.utf8.count)] + body.utf8
    }

    static func postgresError(_ code: String, _ message: String, in routine: String = "ProcessStartupPacket") -> [UInt8] {
        postgres("E", "SFATAL\0C\(code)\0M\(message)\0R\(routine)\0\0")
    }

    static func poolerError(_ code: String, _ message: String) -> [UInt8] { postgres("E", "SFATAL\0C\(code)\0M\(message)\0\0") }

    static let trust = postgres("R", "\0\0\0\0")

    static func mySQL(_ number: UInt8, _ body: [UInt8]) -> [UInt8] { [UInt8(body.count), 0, 0, number] + body }

    static func mySQLError(_ code: Int, number: UInt8, saying message: String = "Sorry") -> [UInt8] {
        mySQL(number, [0xFF, UInt8(code & 0xFF), UInt8(code >> 8)] + ((number == 0 ? "" : "#HY000") + message).utf8)
    }

    static func greeting(offersTLS: Bool = false) -> [UInt8] {
        let start: [UInt8] = [10] + "9.6.0\0".utf8 + [7, 0, 0, 0] + "12345678\0".utf8
        let flags: [UInt8] = [0xFF, offersTLS ? 0xFF : 0xF7, 0xFF, 2, 0, 0xFF, 0xDF, 21] + [UInt8](repeating: 0, count: 10)
        return mySQL(0, start + flags + "123456789012\0caching_sha2_password\0".utf8)
    }

    static let accepted = mySQL(2, [0, 0, 0, 2, 0, 0, 0])
}

/// The steps of a dialogue, up to its verdict. A TLS handshake succeeds at once.
private func steps(of dialogue: some DatabaseDialogue, _ chunks: [[UInt8]]) -> [DatabaseStep] {
    var reader = DatabaseReader(dialogue)
    var steps = [reader.dialogue.connected()]
    for chunk in chunks where verdict(in: steps) == nil {
        let further = reader.received(chunk)
        steps += further
        if case .startTLS = further.last { steps.append(.send(reader.dialogue.secured())) }
    }
    return steps
}

/// `up`, or the reason. A doubtful reason ends with a question mark.
private func verdict(in steps: [DatabaseStep]) -> String? {
    switch steps.last {
    case .finish(.up, _), .leave: "up"
    case .finish(.down(let problem, _, let doubt), _): problem.label + (doubt == nil ? "" : "?")
    case .askAgain: "ask again"
    default: nil
    }
}

struct DatabaseDialogueTests {
    private static let postgres: [([UInt8], String)] = [
        (ServerBytes.postgres("R", "\0\0\0\nSCRAM-SHA-256\0\0"), "up"),
        (ServerBytes.postgresError("28000", "no pg_hba.conf entry"), "up"),
        (ServerBytes.postgresError("XX000", "Tenant or user not found"), "up"),
        (ServerBytes.trust + ServerBytes.postgresError("28000", "role does not exist"), "up"),
        (ServerBytes.trust + ServerBytes.postgresError("53300", "too many for role", in: "InitializeSessionUserId"), "up"),
        (ServerBytes.trust + ServerBytes.postgresError("53300", "slots are reserved", in: "InitPostgres"), "too many connections"),
        (ServerBytes.postgresError("53300", "sorry, too many clients already"), "too many connections"),
        (ServerBytes.postgresError("08P01", "no more connections allowed (max_client_conn)"), "too many connections"),
        (ServerBytes.postgresError("57P03", "the database system is starting up"), "starting up"),
        (ServerBytes.postgresError("57P03", "the database system is in recovery mode"), "starting up"),
        (ServerBytes.postgresError("57P03", "the database system is shutting down"), "shutting down"),
        (ServerBytes.postgresError("57P03", "das Datenbanksystem startet"), "not accepting connections"),
        (ServerBytes.postgresError("08P01", "server login has been failing, try again later"), "pooler without a server?"),
        (ServerBytes.poolerError("08P01", "server login has been failing, cached error: no database postgres"), "pooler without a server?"),
        (ServerBytes.poolerError("08P01", "pooler is shutting down"), "shutting down"),
        (ServerBytes.poolerError("08P01", #""trust" authentication failed"#), "up"),
        (ServerBytes.poolerError("28000", #"role "quorum_probe" does not exist"#), "up"),
        (ServerBytes.poolerError("58000", #"No pool configured for database: "postgres", user: "quorum_probe""#), "up"),
        (ServerBytes.poolerError("58000", #"Pool down for database: "postgres", user: "quorum_probe""#), "pooler without a server?"),
        (ServerBytes.poolerError("58000", "terminating connection due to administrator command"), "shutting down"),
        (ServerBytes.poolerError("58000", "quorum_probe is unknown"), "up"),
        (ServerBytes.postgresError("08P01", "server login has been failing, cached error: no role quorum_probe"), "up"),
        (ServerBytes.postgresError("XX000", "pgpool is not accepting\0Dall backend nodes are down"), "pooler without a server"),
        (ServerBytes.postgresError("58030", "could not read"), "server error"),
        (Array("Ecould not fork new process for connection\n\0".utf8), "server error"),
        (Array("HTTP/1.1 400 Bad Request\r\n".utf8), "no PostgreSQL"), (Array("SSH-2.0-OpenSSH\r\n".utf8), "no PostgreSQL"),
    ]

    private static let redis: [(String, String)] = [
        ("+PONG", "up"), ("-NOAUTH Authentication required.", "up"), ("-DENIED " + String(repeating: "protected ", count: 120), "up"),
        ("-LOADING Redis is loading", "starting up"), ("-BUSY Redis is busy", "busy with a script"),
        ("-MISCONF Redis is configured to save RDB snapshots", "cannot write to disk"),
        ("-MASTERDOWN Link with MASTER is down", "replica without its master"),
        ("-ERR max number of clients reached", "too many connections"), ("+OK POP3 ready", "no Redis"), ("220 mail", "no Redis"),
    ]

    private static let mySQL: [([UInt8], String, LoginObstacle?)] = [
        (ServerBytes.greeting() + ServerBytes.accepted, "up", nil),
        (ServerBytes.greeting() + ServerBytes.mySQL(2, [1, 3]) + ServerBytes.accepted, "up", nil),
        (ServerBytes.greeting() + ServerBytes.mySQL(2, [0xFE, 0]) + ServerBytes.mySQLError(1045, number: 4), "up", .missingAccount),
        (ServerBytes.greeting() + ServerBytes.mySQL(2, [1, 4]), "up", .missingAccount),
        (ServerBytes.greeting() + ServerBytes.mySQLError(1040, number: 2), "too many connections", nil),
        (ServerBytes.greeting() + ServerBytes.mySQLError(1053, number: 2), "shutting down", nil),
        (ServerBytes.greeting() + ServerBytes.mySQLError(3032, number: 2), "in offline mode", nil),
        (ServerBytes.greeting() + ServerBytes.mySQLError(1226, number: 2), "up", nil),
        (ServerBytes.greeting() + ServerBytes.mySQLError(3159, number: 2), "up", nil), (ServerBytes.greeting() + [0, 0, 0, 2], "up", nil),
        (ServerBytes.greeting() + ServerBytes.mySQLError(6400, number: 2), "in offline mode", nil),
        (ServerBytes.greeting() + ServerBytes.mySQLError(6401, number: 2), "in offline mode", nil),
        (ServerBytes.greeting() + ServerBytes.mySQLError(1815, number: 2), "server error", nil),
        (ServerBytes.mySQLError(1815, number: 0, saying: "Session creation failed"), "pooler without a server", nil),
        (ServerBytes.mySQLError(1129, number: 0, saying: "unblock with 'mariadb-admin flush-hosts'"), "up", .blocked),
        (ServerBytes.mySQLError(1129, number: 0, saying: "temporarily blocked"), "up", nil),
        (ServerBytes.mySQLError(1130, number: 0), "up", .missingAccount),
        (ServerBytes.mySQLError(1040, number: 0), "too many connections", nil),
        (ServerBytes.mySQLError(1053, number: 0), "shutting down", nil), (ServerBytes.mySQLError(2003, number: 0), "server error", nil),
        (Array("SSH-2.0-OpenSSH\r\n".utf8), "no MySQL", nil),
    ]

    @Test(arguments: postgres) func `PostgreSQL's response decides, however it is split`(response: [UInt8], expected: String) {
        for chunks in [[response], response.map { [$0] }] {
            #expect(verdict(in: steps(of: PostgresDialogue(asksForTLS: false), chunks)) == expected)
            for offer in "SN".utf8 { #expect(verdict(in: steps(of: PostgresDialogue(asksForTLS: true), [[offer]] + chunks)) == expected) }
        }
    }

    @Test(arguments: [
        (ServerBytes.poolerError("08P01", #"role "quorum_probe" does not exist"#), "ask again"),
        (ServerBytes.poolerError("42501", #"permission denied for database "postgres""#), "ask again"),
        (ServerBytes.postgresError("28000", #"role "quorum_probe" does not exist"#), "up"),
        (ServerBytes.poolerError("08P01", "no such database: postgres"), "up"), (ServerBytes.poolerError("08P01", "no such user"), "up"),
    ])
    func `only a refusal that a pooler may have passed on takes a second connection`(response: [UInt8], expected: String) {
        #expect(verdict(in: steps(of: PostgresDialogue(asksForTLS: false, mayAskAgain: true), [response])) == expected)
    }

    @Test func `only MySQL's first packet passes for its protocol`() {
        for bytes in [ServerBytes.greeting(), ServerBytes.mySQLError(1130, number: 0)] {
            #expect(MySQLDialogue.isSpoken(byServerThatSends: bytes))
        }
        let http2: [UInt8] = [0, 0, 18, 4, 0, 0, 0, 0]
        let telnet: [UInt8] = [0xFF, 0xFD, 0x18, 0xFF, 0xFF, 0x20]
        for bytes in [[], [74, 0, 0, 0], Array("SSH-2.0-".utf8), Array("220 \n".utf8), http2, telnet] {
            #expect(!MySQLDialogue.isSpoken(byServerThatSends: bytes))
        }
    }

    @Test func `a PostgreSQL that trusts the prober gets a goodbye`() {
        let response = ServerBytes.trust + ServerBytes.postgres("S", "a\0b\0") + ServerBytes.postgres("Z", "I")
        #expect(steps(of: PostgresDialogue(asksForTLS: false), [response]).last == .finish(.up(), goodbye: [88, 0, 0, 0, 4]))
    }

    @Test(arguments: redis) func `Redis's first line decides, however it is split`(line: String, expected: String) {
        let response = Array((line + "\r\n").utf8)
        for chunks in [[response], response.map { [$0] }] { #expect(verdict(in: steps(of: RedisDialogue(), chunks)) == expected) }
    }

    @Test(arguments: mySQL)
    func `MySQL is up, unless every client gets its error`(response: [UInt8], expected: String, obstacle: LoginObstacle?) {
        #expect(verdict(in: steps(of: MySQLDialogue(mayUseTLS: true), response.map { [$0] })) == expected)
        var reader = DatabaseReader(MySQLDialogue(mayUseTLS: true))
        #expect(verdict(in: reader.received(response)) == expected)
        let found: LoginObstacle? = if case .refused(let cause, _) = reader.dialogue.response { cause } else { nil }
        #expect(found == obstacle)
    }

    @Test(arguments: [("client_ed25519", 64), ("mysql_native_password", 0)])
    func `another method gets a response of the length that it expects`(method: String, length: Int) {
        let taken = steps(
            of: MySQLDialogue(mayUseTLS: true), [ServerBytes.greeting(), ServerBytes.mySQL(2, [0xFE] + method.utf8 + [0, 7])])
        #expect(taken.last == .send(ServerBytes.mySQL(3, [UInt8](repeating: 0, count: length))))
    }

    @Test func `bytes from before the TLS handshake count for nothing`() {
        let early = ServerBytes.greeting(offersTLS: true) + ServerBytes.mySQLError(1040, number: 3)
        #expect(verdict(in: steps(of: MySQLDialogue(mayUseTLS: true), [early, ServerBytes.accepted])) == "up")
    }

    @Test(arguments: 0..<UInt64(20)) func `whatever a server sends, the dialogue is bounded and its words stay text`(seed: UInt64) {
        var state = seed
        func random(below limit: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int(state >> 33) % limit
        }
        func check(_ dialogue: some DatabaseDialogue, _ samples: [[UInt8]]) {
            var bytes = (0...random(below: 3)).flatMap { _ in samples[random(below: samples.count)] }
            for _ in 0..<random(below: 6) { bytes[random(below: bytes.count)] = UInt8(random(below: 256)) }
            bytes.removeLast(random(below: 2) * random(below: bytes.count))
            let cut = random(below: bytes.count)
            // The server never stops sending.
            let endless = [[UInt8]](repeating: bytes, count: 1 + DatabaseReader<RedisDialogue>.maximumBytes / bytes.count)
            let taken = steps(of: dialogue, [Array(bytes[..<cut]), Array(bytes[cut...])] + endless)
            #expect(taken.count <= 8)
            let words: String? =
                switch taken.last {
                case .leave: ""
                case .finish(.up(let note), _): note
                case .finish(.down(_, let detail, _), _): detail
                default: nil
                }
            #expect(words?.unicodeScalars.allSatisfy { (" "..."~").contains($0) || $0 == "…" } == true, "\(bytes)")
            #expect(words?.count ?? 0 <= 600)
        }
        let offers: [[UInt8]] = [[UInt8(ascii: "S")], ServerBytes.trust]
        for _ in 0..<25 {
            check(PostgresDialogue(asksForTLS: random(below: 4) == 0), Self.postgres.map(\.0) + offers)
            check(RedisDialogue(), Self.redis.map { Array(($0.0 + "\r\n").utf8) })
            check(MySQLDialogue(mayUseTLS: true), Self.mySQL.map(\.0) + [ServerBytes.greeting(offersTLS: true)])
        }
    }
}
