import ClusterHealth
import ProbeRuntime

/// An error that a database or its proxy has sent, and the table that says whom it concerns.
struct DatabaseError {
    let database: Target.Database
    /// PostgreSQL's SQL state, MySQL's number, or the first word of Redis's line.
    let code: String
    let message: String
    /// The function that has raised a PostgreSQL error. Unlike the message, it is not translated. PgBouncer and PgCat send none.
    var routine: String = ""

    enum Meaning: Equatable {
        /// Every client gets the error, so the target is down.
        case everyClient(TargetProblem)
        /// The error concerns only the probes' user, database or address, so the target is up.
        case onlyProber(LoginObstacle? = nil)
        /// Like `onlyProber`, but refused logins have caused the error, and more of them would bring it back.
        case lockout
        /// A pooler has no server for the probes. Whether it has one for other clients cannot be told.
        case ownPool
        /// PgBouncer may have passed on its server's refusal. It then treats the probes differently, so another connection decides.
        case perhapsPassedOn
    }

    /// The meaning by the first row that matches. Nil for an error that the table lacks.
    var meaning: Meaning? {
        let rows: [Row] =
            switch database {
            case .postgres: Self.postgres
            case .mysql: Self.mysql
            case .redis: Self.redis
            }
        return rows.first { $0.matches(self) }?.meaning
    }

    private struct Row {
        let meaning: Meaning
        /// Empty for any code. A code that ends with `*` stands for all codes that begin like it.
        let codes: [String]
        /// The texts that the message must all contain.
        let texts: [String]
        let routine: String?

        init(_ codes: String..., saying texts: String..., routine: String? = nil, is meaning: Meaning) {
            self.meaning = meaning
            self.codes = codes
            self.texts = texts
            self.routine = routine
        }

        func matches(_ error: DatabaseError) -> Bool {
            func covers(_ code: String) -> Bool { code.hasSuffix("*") ? error.code.hasPrefix(code.dropLast()) : error.code == code }
            let hasCode: Bool = codes.isEmpty || codes.contains(where: covers)
            let hasRoutine: Bool = routine == nil || routine == error.routine
            return hasCode && hasRoutine && texts.allSatisfy { error.message.contains($0) }
        }
    }

    private static let postgres: [Row] = [
        // PgCat has one code for all these errors. Source: its src/client.rs and src/messages.rs.
        Row("58000", saying: "No pool configured", is: .onlyProber()),
        Row("58000", saying: "Pool down", is: .ownPool),
        Row("58000", saying: "administrator command", is: .everyClient(DatabaseProblem.stops)),

        // PgBouncer names the cause of a failing login since 1.24. Source: its src/objects.c, src/client.c and src/janitor.c.
        Row(saying: "server login has been failing", Target.Database.user, is: .onlyProber()),
        Row(saying: "server login has been failing", is: .ownPool),
        Row(saying: "pgbouncer cannot connect to server", is: .ownPool),
        Row("08P01", saying: "max_client_conn", is: .everyClient(DatabaseProblem.isFull)),
        Row("08P01", saying: "shutting down", is: .everyClient(DatabaseProblem.stops)),
        Row("08P01", saying: "no such database", is: .onlyProber()),
        // PostgreSQL's refusals name the user or the database in every language. Source: `kill_pool_logins` in PgBouncer's src/server.c.
        Row("08P01", "28*", "3D000", "42501", "53300", "55000", saying: Target.Database.user, routine: "", is: .perhapsPassedOn),
        Row("08P01", "28*", "3D000", "42501", "53300", "55000", saying: "postgres", routine: "", is: .perhapsPassedOn),

        // Pgpool's code is generic. Source: its `pool_send_error_message` calls, and a real Pgpool 4.
        Row(saying: "all backend nodes are down", is: .everyClient(DatabaseProblem.lacksBackend)),

        // PostgreSQL. Source: its manual, "PostgreSQL Error Codes". The two routines report the limit of one role or one database.
        Row(saying: Target.Database.user, is: .onlyProber()),
        Row("53300", routine: "InitializeSessionUserId", is: .onlyProber()),
        Row("53300", routine: "CheckMyDatabase", is: .onlyProber()),
        Row("53300", is: .everyClient(DatabaseProblem.isFull)),
        Row("57P01", is: .everyClient(DatabaseProblem.stops)),
        // Only the message tells these states apart, and it may be in another language.
        Row("57P03", saying: "shutting down", is: .everyClient(DatabaseProblem.stops)),
        Row("57P03", saying: "starting up", is: .everyClient(DatabaseProblem.starts)),
        Row("57P03", saying: "recovery", is: .everyClient(DatabaseProblem.starts)),
        Row("57P03", saying: "not yet", is: .everyClient(DatabaseProblem.starts)),
        Row("57P03", is: .everyClient(DatabaseProblem.refusesAll)),
        // The classes "insufficient resources" and "system error".
        Row("53*", "58*", is: .everyClient(DatabaseProblem.fails)),
    ]

    private static let mysql: [Row] = [
        // MySQL and MariaDB. Source: their lists of server errors, which `perror NUMBER` prints.
        Row("1040", is: .everyClient(DatabaseProblem.isFull)),
        Row("1053", is: .everyClient(DatabaseProblem.stops)),
        // MySQL 9 sends the last two if it knows why it is offline, as after leaving its replication group.
        Row("3032", "6400", "6401", is: .everyClient(DatabaseProblem.isOffline)),
        // The account is unknown, has a password or an unusable method, has expired, or is locked.
        Row("1044", "1045", "1130", "1251", "1275", "1524", "1698", is: .onlyProber(.missingAccount)),
        Row("1820", "1862", "3118", "3955", "4150", "4151", is: .onlyProber(.missingAccount)),
        // The prober's address has no name.
        Row("1042", is: .onlyProber()),
        // Only broken handshakes cause this block. The message names the remedy in every language.
        Row("1129", saying: "flush-hosts", is: .onlyProber(.blocked)),

        // MaxScale. Source: its server/core/listener.cc and server/modules/protocol/MariaDB/mariadb_client.cc.
        Row("1129", is: .lockout),
        Row("1815", saying: "Session creation failed", is: .everyClient(DatabaseProblem.lacksBackend)),
        Row("1815", is: .everyClient(DatabaseProblem.fails)),
    ]

    /// Source: the responses of a real Redis 7.
    private static let redis: [Row] = [
        Row("-LOADING", is: .everyClient(DatabaseProblem.starts)),
        Row("-BUSY", is: .everyClient(DatabaseProblem.isBusy)),
        Row("-MASTERDOWN", is: .everyClient(DatabaseProblem.lacksMaster)),
        Row("-MISCONF", is: .everyClient(DatabaseProblem.cannotSave)),
        Row("-ERR", saying: "max number of clients", is: .everyClient(DatabaseProblem.isFull)),
    ]
}
