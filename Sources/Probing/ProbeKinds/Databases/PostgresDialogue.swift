import ClusterHealth
import ProbeRuntime

/// Asks PostgreSQL for a session, as `pg_isready` does, and leaves at the request for a password. The server logs nothing for that.
///
/// Source: PostgreSQL's manual, "Frontend/Backend Protocol" and "PostgreSQL Error Codes".
struct PostgresDialogue: DatabaseDialogue {
    /// Whether the server has responded to the request for TLS, so that its process is not frozen.
    private(set) var hasResponded: Bool = false
    private var awaitsTLSOffer: Bool
    private let mayAskAgain: Bool

    private static let tlsRequest: [UInt8] = framed([0x04, 0xD2, 0x16, 0x2F])
    /// Protocol 3.0. It names the database that every installation has, because a missing one would be a line in the server's log.
    private static let startup: [UInt8] = framed([0, 3, 0, 0] + "user\0\(Target.Database.user)\0database\0postgres\0\0".utf8)
    private static let terminate: [UInt8] = [UInt8(ascii: "X")] + framed([])

    /// - Parameter mayAskAgain: whether the dialogue may end with `DatabaseStep.askAgain`.
    init(asksForTLS: Bool, mayAskAgain: Bool = false) {
        awaitsTLSOffer = asksForTLS
        self.mayAskAgain = mayAskAgain
    }

    func connected() -> DatabaseStep { .send(awaitsTLSOffer ? Self.tlsRequest : Self.startup) }

    func secured() -> [UInt8] { Self.startup }

    mutating func take(from input: inout ArraySlice<UInt8>) -> DatabaseStep? {
        guard let type = input.first.map(Unicode.Scalar.init) else { return nil }
        if awaitsTLSOffer, type != "E" {
            // The offer is a single byte. With more, this is another server's greeting, such as `SSH-2.0`.
            guard input.count == 1, type == "S" || type == "N" else { return Self.foreign(input) }
            awaitsTLSOffer = false
            hasResponded = true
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
        case "E": return step(onError: body)
        // A server that trusts the prober can still turn out to be full.
        default: return .wait
        }
    }

    private func step(onError body: ArraySlice<UInt8>) -> DatabaseStep {
        let fields: [ArraySlice<UInt8>] = body.split(separator: 0)
        func field(_ type: Unicode.Scalar) -> ArraySlice<UInt8> { fields.first { $0.first == UInt8(ascii: type) }?.dropFirst() ?? [] }
        func text(_ type: Unicode.Scalar) -> String { String(decoding: field(type), as: UTF8.self) }
        func meaning(of type: Unicode.Scalar) -> DatabaseError.Meaning? {
            DatabaseError(database: .postgres, code: text("C"), message: text(type), routine: text("R")).meaning
        }
        // Pgpool gives the cause in the detail, and not in the message.
        let isInDetail: Bool = meaning(of: "D") == .everyClient(DatabaseProblem.lacksBackend)
        let cause: Unicode.Scalar = isInDetail ? "D" : "M"
        let quote: String = DatabaseVerdict.quote(field(cause))
        switch meaning(of: cause) {
        case .everyClient(let problem): return .finish(.down(problem, detail: quote))
        case .ownPool:
            let detail: String = "the pooler has no server, perhaps only for this probe: \(quote); see docs/databases.md"
            return .finish(.down(DatabaseProblem.lacksBackend, detail: detail, doubt: .ownPool))
        case .perhapsPassedOn where mayAskAgain: return .askAgain
        case .onlyProber, .lockout, .perhapsPassedOn, nil:
            return .finish(.up(note: "the server refuses only this prober: \(quote); see docs/databases.md"))
        }
    }

    private static func foreign(_ input: ArraySlice<UInt8>) -> DatabaseStep {
        .finish(.down(TargetProblem(reason: "no PostgreSQL"), detail: "got \(ProbeResult.quote(input))"))
    }

    /// Puts the length before a body of less than 252 bytes.
    private static func framed(_ body: [UInt8]) -> [UInt8] { [0, 0, 0, UInt8(4 + body.count)] + body }
}
