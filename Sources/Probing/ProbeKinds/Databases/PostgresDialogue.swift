import ClusterHealth
import ProbeRuntime

/// Asks PostgreSQL for a session, as `pg_isready` does, and leaves at the request for a password. The server logs nothing for that.
///
/// Source: PostgreSQL's manual, "Frontend/Backend Protocol" and "PostgreSQL Error Codes".
struct PostgresDialogue: DatabaseDialogue {
    private var awaitsTLSOffer: Bool

    private static let tlsRequest: [UInt8] = framed([0x04, 0xD2, 0x16, 0x2F])
    /// Protocol 3.0. It names the database that every installation has, because a missing one would be a line in the server's log.
    private static let startup: [UInt8] = framed([0, 3, 0, 0] + "user\0\(Target.Database.user)\0database\0postgres\0\0".utf8)
    private static let terminate: [UInt8] = [UInt8(ascii: "X")] + framed([])
    /// The server's functions that report the connection limit of one role or one database. Unlike the message, they are not translated.
    private static let ownLimits: [String] = ["InitializeSessionUserId", "CheckMyDatabase"]
    /// How PgBouncer and Pgpool say that they have no server. Their codes are generic.
    private static let withoutBackend: [String] = [
        "server login has been failing", "pgbouncer cannot connect to server", "all backend nodes are down",
    ]

    init(asksForTLS: Bool) { awaitsTLSOffer = asksForTLS }

    func connected() -> DatabaseStep { .send(awaitsTLSOffer ? Self.tlsRequest : Self.startup) }

    func secured() -> [UInt8] { Self.startup }

    mutating func take(from input: inout ArraySlice<UInt8>) -> DatabaseStep? {
        guard let type = input.first.map(Unicode.Scalar.init) else { return nil }
        if awaitsTLSOffer, type != "E" {
            // The offer is a single byte. With more, this is another server's greeting, such as `SSH-2.0`.
            guard input.count == 1, type == "S" || type == "N" else { return Self.foreign(input) }
            awaitsTLSOffer = false
            input = []
            return type == "S" ? .startTLS() : .send(Self.startup)
        }
        guard "RESKNZv".unicodeScalars.contains(type) else { return Self.foreign(input) }
        guard input.count >= 5 else { return nil }
        let length: Int = input.dropFirst().prefix(4).reduce(0) { $0 << 8 | Int($1) }
        guard (4...DatabaseReader<Self>.maximumBytes).contains(length) else {
            // A server that cannot start a process for the client sends its error as plain text.
            return type == "E" ? .finish(.down(DatabaseProblem.fails, detail: ProbeResult.quote(input.dropFirst()))) : Self.foreign(input)
        }
        guard input.count > length else { return nil }
        let body: ArraySlice<UInt8> = input.prefix(1 + length).dropFirst(5)
        input = input.dropFirst(1 + length)
        switch type {
        case "R" where !body.elementsEqual([0, 0, 0, 0]): return .leave
        case "Z": return .finish(.up(), goodbye: Self.terminate)
        case "E": return .finish(Self.verdict(onError: body))
        // A server that trusts the prober can still turn out to be full.
        default: return .wait
        }
    }

    private static func verdict(onError body: ArraySlice<UInt8>) -> DatabaseVerdict {
        let fields: [ArraySlice<UInt8>] = body.split(separator: 0)
        func field(_ type: Unicode.Scalar) -> ArraySlice<UInt8> { fields.first { $0.first == UInt8(ascii: type) }?.dropFirst() ?? [] }
        func text(_ type: Unicode.Scalar) -> String { String(decoding: field(type), as: UTF8.self) }
        let quote: String = DatabaseVerdict.quote(field("M"))
        // PgBouncer has a pool for each user, so a cause that names the probes' user says nothing about other clients.
        for type: Unicode.Scalar in ["M", "D"] where !text(type).contains(Target.Database.user) {
            guard withoutBackend.contains(where: { text(type).contains($0) }) else { continue }
            return .down(DatabaseProblem.lacksBackend, detail: DatabaseVerdict.quote(field(type)))
        }
        if let problem = problem(code: text("C"), message: text("M"), routine: text("R")) { return .down(problem, detail: quote) }
        return .up(note: "the server refuses only this prober: \(quote); see docs/databases.md")
    }

    /// Nil for an error that says nothing about other clients.
    private static func problem(code: String, message: String, routine: String) -> TargetProblem? {
        switch code {
        // Only the message tells these states apart, and it may be in another language.
        case "57P03" where message.contains("shutting down"), "57P01": DatabaseProblem.stops
        case "57P03" where ["starting up", "recovery", "not yet"].contains(where: { message.contains($0) }): DatabaseProblem.starts
        case "57P03": DatabaseProblem.refusesAll
        case "53300": ownLimits.contains(routine) ? nil : DatabaseProblem.isFull
        // PgBouncer has one code for all its errors.
        case "08P01" where message.contains("max_client_conn"): DatabaseProblem.isFull
        // The classes "insufficient resources" and "system error".
        case _ where code.hasPrefix("53") || code.hasPrefix("58"): DatabaseProblem.fails
        default: nil
        }
    }

    private static func foreign(_ input: ArraySlice<UInt8>) -> DatabaseStep {
        .finish(.down(TargetProblem(reason: "no PostgreSQL"), detail: "got \(ProbeResult.quote(input))"))
    }

    /// Puts the length before a body of less than 252 bytes.
    private static func framed(_ body: [UInt8]) -> [UInt8] { [0, 0, 0, UInt8(4 + body.count)] + body }
}
