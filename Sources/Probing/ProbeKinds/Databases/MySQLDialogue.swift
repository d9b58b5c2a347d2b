import ClusterHealth
import ProbeRuntime

/// Logs in to MySQL or MariaDB without a password, and quits.
///
/// Source: MySQL's source code documentation, "Connection Phase".
struct MySQLDialogue: DatabaseDialogue {
    private(set) var isGreeted: Bool = false
    /// Nil until the dialogue has finished.
    private(set) var response: Response?
    private let mayUseTLS: Bool
    private var capabilities: UInt32 = 0
    /// The server's default method of authentication. Naming it saves a round trip.
    private var method: [UInt8] = []
    /// The number of this side's next packet.
    private var sequence: UInt8 = 0
    private var switches: Int = 0

    /// How the server has ended the login, or what it has sent instead of a greeting.
    enum Response: Equatable {
        case accepted
        case refused(LoginObstacle, error: String)
        /// A proxy refuses the prober's address for a while, because it has refused too many logins from there.
        case lockedOut(error: String)
        case failed(DatabaseVerdict)

        var verdict: DatabaseVerdict {
            switch self {
            case .accepted: .up()
            case .refused(.missingAccount, let error):
                .up(note: "the account \(Target.Database.user) is missing or refused: \(error). Create it as in docs/databases.md")
            case .refused(.blocked, let error):
                .up(note: "the server has blocked this address: \(error). Run 'mysqladmin flush-hosts' there")
            case .lockedOut(let error):
                .up(note: "refused logins have locked out this address: \(error). Create the account as in docs/databases.md")
            case .failed(let verdict): verdict
            }
        }
    }

    private enum Capability {
        static let protocol41: UInt32 = 0x200
        static let tls: UInt32 = 0x800
        static let methods: UInt32 = 0x8_0000
        /// Beside those above: long passwords, and a length before the password.
        static let wanted: UInt32 = protocol41 | methods | 0x1 | 0x8000
    }

    private static let maximumSwitches: Int = 3
    private static let maximumMethodBytes: Int = 64

    init(mayUseTLS: Bool) { self.mayUseTLS = mayUseTLS }

    /// Whether a server that begins with these bytes speaks MySQL's protocol: a first packet of a plausible length, with a greeting or an
    /// error.
    static func isSpoken(byServerThatSends bytes: [UInt8]) -> Bool {
        bytes.count > 4 && (8..<1_024).contains(number(bytes.prefix(3))) && bytes[3] == 0 && [10, 0xFF].contains(bytes[4])
    }

    func connected() -> DatabaseStep { .wait }

    mutating func secured() -> [UInt8] { loginPacket() }

    mutating func take(from input: inout ArraySlice<UInt8>) -> DatabaseStep? {
        guard input.count >= 4 else { return nil }
        let length: Int = Self.number(input.prefix(3))
        let number: UInt8 = input[input.startIndex + 3]
        guard (1..<DatabaseReader<Self>.maximumBytes).contains(length), isGreeted || number == 0 else { return foreign(input) }
        guard input.count >= 4 + length else { return nil }
        let body: ArraySlice<UInt8> = input.dropFirst(4).prefix(length)
        input = input.dropFirst(4 + length)
        sequence = number &+ 1
        return isGreeted ? responded(body) : greeted(body)
    }

    private mutating func greeted(_ body: ArraySlice<UInt8>) -> DatabaseStep {
        if body.first == 0xFF { return finish(classify(ServerError(body))) }
        // After the protocol's version and the server's version: the connection's ID, a part of the challenge, and a filler.
        let rest: ArraySlice<UInt8> = body.dropFirst().drop { $0 != 0 }.dropFirst(1 + 4 + 8 + 1)
        guard body.first == 10, rest.count >= 2 else { return foreign(body) }
        let offered = UInt32(Self.number(rest.prefix(2)) | Self.number(rest.dropFirst(5).prefix(2)) << 16)
        guard offered & Capability.protocol41 != 0 else { return finish(.failed(.up())) }
        let challengeBytes: Int = max(13, Int(rest.dropFirst(7).first ?? 0) - 8)
        method = Array(rest.dropFirst(18 + challengeBytes).prefix(Self.maximumMethodBytes).prefix { $0 != 0 })
        capabilities = offered & (Capability.wanted | (mayUseTLS ? Capability.tls : 0))
        isGreeted = true
        return capabilities & Capability.tls == 0 ? .send(loginPacket()) : .startTLS(after: packet(loginHead))
    }

    private mutating func responded(_ body: ArraySlice<UInt8>) -> DatabaseStep {
        switch body.first {
        case 0x00:
            response = .accepted
            sequence = 0
            return .finish(.up(), goodbye: packet([0x01]))
        case 0xFF: return finish(classify(ServerError(body)))
        // The server switches to another method, and MariaDB picks any of its methods for an unknown user. An empty response is an empty
        // password. But ed25519 counts a response as a broken handshake unless it has the length of a signature.
        case 0xFE where switches < Self.maximumSwitches:
            switches += 1
            return .send(packet(body.dropFirst().starts(with: "client_ed25519".utf8) ? [UInt8](repeating: 0, count: 64) : []))
        // `caching_sha2_password` announces its success first.
        case 0x01 where body.last == 0x03: return .wait
        default: return finish(.refused(.missingAccount, error: "the server asks for a password"))
        }
    }

    private func classify(_ error: ServerError) -> Response {
        switch DatabaseError(database: .mysql, code: String(error.code), message: error.message).meaning {
        case .everyClient(let problem): .failed(.down(problem, detail: error.text))
        case .onlyProber(let obstacle?): .refused(obstacle, error: error.text)
        case .onlyProber(nil): .failed(.up(note: "the server refuses only this prober: \(error.text)"))
        case .lockout: .lockedOut(error: error.text)
        case .ownPool, .perhapsPassedOn, nil:
            .failed(isGreeted ? .up(note: "the login failed: \(error.text)") : .down(DatabaseProblem.fails, detail: error.text))
        }
    }

    private mutating func foreign(_ bytes: ArraySlice<UInt8>) -> DatabaseStep {
        let got: String = "got \(ProbeResult.quote(bytes))"
        return finish(.failed(isGreeted ? .up(note: "the login failed: \(got)") : .down(TargetProblem(reason: "no MySQL"), detail: got)))
    }

    private mutating func finish(_ response: Response) -> DatabaseStep {
        self.response = response
        return .finish(response.verdict)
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
        let message: String
        let text: String

        init(_ body: ArraySlice<UInt8>) {
            code = MySQLDialogue.number(body.dropFirst().prefix(2))
            let rest: ArraySlice<UInt8> = body.dropFirst(3)
            // After a greeting, `#` and five characters of the SQL state come before the message.
            let words: ArraySlice<UInt8> = rest.first == UInt8(ascii: "#") ? rest.dropFirst(6) : rest
            message = String(decoding: words, as: UTF8.self)
            text = "error \(code), \(DatabaseVerdict.quote(words))"
        }
    }
}
