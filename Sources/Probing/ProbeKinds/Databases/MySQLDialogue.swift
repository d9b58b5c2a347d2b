import ClusterHealth
import ProbeRuntime

/// Reads the greeting of MySQL or MariaDB, and optionally logs in without a password and quits. Only a login that succeeds is no error to
/// the server.
///
/// Source: MySQL's source code documentation, "Connection Phase".
struct MySQLDialogue: DatabaseDialogue {
    /// How far the login has come.
    private(set) var login: Login = .notBegun
    private let plan: Plan
    private var capabilities: UInt32 = 0
    /// The server's default method of authentication. Naming it saves a round trip.
    private var method: [UInt8] = []
    /// The number of this side's next packet.
    private var sequence: UInt8 = 0
    private var switches: Int = 0
    /// Whether the login is in plain text although the server offers TLS.
    private var declinesTLS: Bool = false

    enum Plan: Equatable {
        case logIn(mayUseTLS: Bool)
        case readGreeting(note: String)
    }

    enum Login: Equatable {
        case notBegun
        /// The server has turned the prober's address away instead of greeting it.
        case barred
        /// The login has no response yet, or has met an error that may pass.
        case unfinished
        case needsTLS
        /// The server greets one client more than its limit, and turns that client away after it has accepted the account.
        case full
        /// The account is missing or unusable.
        case refused
        case accepted
    }

    private enum Capability {
        static let protocol41: UInt32 = 0x200
        static let tls: UInt32 = 0x800
        static let methods: UInt32 = 0x8_0000
        /// Beside those above: long passwords, and a length before the password.
        static let wanted: UInt32 = protocol41 | methods | 0x1 | 0x8000
    }

    private enum Code {
        static let tooManyConnections: Int = 1040
        static let unknownHostName: Int = 1042
        static let shutdown: Int = 1053
        static let hostBlocked: Int = 1129
        static let hostNotAllowed: Int = 1130
        static let insecureTransport: Int = 3159
        /// The account is unknown, has a password or an unusable method, has expired, or is locked.
        static let ofAccount: [Int] = [1044, 1045, 1130, 1251, 1275, 1524, 1698, 1820, 1862, 3118, 3955, 4150, 4151]
    }

    static let missingAccount: String =
        "the account \(Target.Database.user) is missing or refused, so the server counts each probe as an error, and may block this "
        + "address. Create the account as in docs/databases.md, and then restart the nodes one at a time"
    private static let blocked: String =
        "the server has blocked this address (1129). Create the account \(Target.Database.user) as in docs/databases.md, and then run "
        + "'mysqladmin flush-hosts' on the server"
    private static let maximumSwitches: Int = 3
    private static let maximumMethodBytes: Int = 64

    init(_ plan: Plan) { self.plan = plan }

    func connected() -> DatabaseStep { .wait }

    mutating func secured() -> [UInt8] { loginPacket() }

    mutating func take(from input: inout ArraySlice<UInt8>) -> DatabaseStep? {
        guard input.count >= 4 else { return nil }
        let length: Int = Self.number(input.prefix(3))
        let number: UInt8 = input[input.startIndex + 3]
        guard (1..<DatabaseReader<Self>.maximumBytes).contains(length), login != .notBegun || number == 0 else { return foreign(input) }
        guard input.count >= 4 + length else { return nil }
        let body: ArraySlice<UInt8> = input.dropFirst(4).prefix(length)
        (input, sequence) = (input.dropFirst(4 + length), number &+ 1)
        return login == .notBegun ? greeted(body) : responded(body)
    }

    private mutating func greeted(_ body: ArraySlice<UInt8>) -> DatabaseStep {
        if body.first == 0xFF { return .finish(turnedAway(ServerError(body))) }
        // After the protocol's version and the server's version: the connection's ID, a part of the challenge, and a filler.
        let rest: ArraySlice<UInt8> = body.dropFirst().drop { $0 != 0 }.dropFirst(1 + 4 + 8 + 1)
        guard body.first == 10, rest.count >= 2 else { return foreign(body) }
        let offered = UInt32(Self.number(rest.prefix(2)) | Self.number(rest.dropFirst(5).prefix(2)) << 16)
        switch plan {
        case .readGreeting(let note): return .finish(.up(note: note))
        case .logIn where offered & Capability.protocol41 == 0: return .finish(.up())
        case .logIn(let mayUseTLS):
            let challengeBytes: Int = max(13, Int(rest.dropFirst(7).first ?? 0) - 8)
            method = Array(rest.dropFirst(18 + challengeBytes).prefix(Self.maximumMethodBytes).prefix { $0 != 0 })
            capabilities = offered & (Capability.wanted | (mayUseTLS ? Capability.tls : 0))
            declinesTLS = offered & Capability.tls != 0 && !mayUseTLS
            login = .unfinished
            return capabilities & Capability.tls == 0 ? .send(loginPacket()) : .startTLS(after: packet(loginHead))
        }
    }

    private mutating func turnedAway(_ error: ServerError) -> DatabaseVerdict {
        switch error.code {
        case Code.hostBlocked, Code.hostNotAllowed:
            login = .barred
            let noAccount: String = "no account allows this address (1130). Create \(Target.Database.user) as in docs/databases.md"
            return .up(note: error.code == Code.hostBlocked ? Self.blocked : noAccount)
        case Code.unknownHostName: return .up(note: "the server refuses only this prober: \(error.text)")
        case Code.tooManyConnections: return .down(DatabaseProblem.isFull, detail: error.text)
        case Code.shutdown: return .down(DatabaseProblem.stops, detail: error.text)
        default: return .down(DatabaseProblem.fails, detail: error.text)
        }
    }

    private mutating func responded(_ body: ArraySlice<UInt8>) -> DatabaseStep {
        switch body.first {
        case 0x00:
            (login, sequence) = (.accepted, 0)
            return .finish(.up(), goodbye: packet([0x01]))
        case 0xFF: return .finish(rejected(ServerError(body)))
        // The server switches to another method. All of them take an empty response as an empty password.
        case 0xFE where switches < Self.maximumSwitches:
            switches += 1
            return .send(packet([]))
        // `caching_sha2_password` announces its success first.
        case 0x01 where body.last == 0x03: return .wait
        default:
            login = .refused
            return .finish(.up(note: Self.missingAccount))
        }
    }

    private mutating func rejected(_ error: ServerError) -> DatabaseVerdict {
        switch error.code {
        case Code.tooManyConnections:
            login = .full
            return .down(DatabaseProblem.isFull, detail: error.text)
        case _ where Code.ofAccount.contains(error.code):
            // An account that requires TLS is refused like a missing one.
            login = declinesTLS ? .needsTLS : .refused
            return .up(note: Self.missingAccount)
        default:
            if error.code == Code.insecureTransport { login = .needsTLS }
            return .up(note: "the login failed: \(error.text)")
        }
    }

    private func foreign(_ bytes: ArraySlice<UInt8>) -> DatabaseStep {
        let got: String = "got \(ProbeResult.quote(bytes))"
        return .finish(login == .notBegun ? .down(TargetProblem(reason: "no MySQL"), detail: got) : .up(note: "the login failed: \(got)"))
    }

    /// The capabilities, the largest packet, the character set `utf8mb4`, and a filler. On its own, this is the request for TLS.
    private var loginHead: [UInt8] {
        let flags: [UInt8] = (0..<4).map { UInt8(truncatingIfNeeded: capabilities >> (8 * $0)) }
        return flags + [0, 0, 1, 0, 45] + [UInt8](repeating: 0, count: 23)
    }

    private mutating func loginPacket() -> [UInt8] {
        let userAndPassword: [UInt8] = Array(Target.Database.user.utf8) + [0, 0]
        return packet(loginHead + userAndPassword + (capabilities & Capability.methods == 0 ? [] : method + [0]))
    }

    /// Puts the length and the number before a body of less than 256 bytes.
    private mutating func packet(_ body: [UInt8]) -> [UInt8] {
        defer { sequence &+= 1 }
        return [UInt8(body.count), 0, 0, sequence] + body
    }

    private static func number(_ littleEndian: ArraySlice<UInt8>) -> Int { littleEndian.reversed().reduce(0) { $0 << 8 | Int($1) } }

    private struct ServerError {
        let code: Int
        let text: String

        init(_ body: ArraySlice<UInt8>) {
            code = MySQLDialogue.number(body.dropFirst().prefix(2))
            let rest: ArraySlice<UInt8> = body.dropFirst(3)
            // After a greeting, `#` and five characters of the SQL state come before the message.
            text = "error \(code), \(DatabaseVerdict.quote(rest.first == UInt8(ascii: "#") ? rest.dropFirst(6) : rest))"
        }
    }
}
