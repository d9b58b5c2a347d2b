import ClusterHealth
import ProbeRuntime

/// A database's protocol on one connection, as far as a probe needs it. A dialogue only transforms bytes.
protocol DatabaseDialogue {
    /// The first step on a new connection.
    mutating func connected() -> DatabaseStep

    /// Takes one message from the front of `input`. Returns nil, and takes nothing, while the message is incomplete.
    mutating func take(from input: inout ArraySlice<UInt8>) -> DatabaseStep?

    /// What to send once the TLS handshake is complete.
    mutating func secured() -> [UInt8]
}

/// What a probe does next.
enum DatabaseStep: Equatable {
    /// Sends these bytes, if there are any, and waits for the next message.
    case send([UInt8])
    case startTLS(after: [UInt8] = [])
    /// The server is up, and waits for a password that the probe does not have.
    case leave
    /// The response may be a passing one, so another connection decides.
    case askAgain
    /// The server closes the connection by itself, or after the goodbye.
    case finish(DatabaseVerdict, goodbye: [UInt8] = [])

    static let wait: DatabaseStep = .send([])
}

/// What a database's response means for the target.
enum DatabaseVerdict: Equatable {
    case up(note: String = "")
    case down(TargetProblem, detail: String, doubt: FailureDoubt? = nil)

    /// A server's message for a note or a detail, with room for the address and the user that it may name.
    static func quote(_ message: ArraySlice<UInt8>) -> String { ProbeResult.quote(message, limit: 120) }
}

/// The reasons for which a database is down. They are values of the label `reason`, and follow "is down:" in a notification.
enum DatabaseProblem {
    /// A middlebox can accept a connection too, so this does not count as a response from the target's machine.
    static let hangs: TargetProblem = TargetProblem(.silent, reason: "hangs after connecting")
    static let starts: TargetProblem = TargetProblem(reason: "starting up")
    static let stops: TargetProblem = TargetProblem(reason: "shutting down")
    static let isFull: TargetProblem = TargetProblem(reason: "too many connections")
    static let refusesAll: TargetProblem = TargetProblem(reason: "not accepting connections")
    static let isOffline: TargetProblem = TargetProblem(reason: "in offline mode")
    static let lacksBackend: TargetProblem = TargetProblem(reason: "pooler without a server")
    static let cannotSave: TargetProblem = TargetProblem(reason: "cannot write to disk")
    static let isBusy: TargetProblem = TargetProblem(reason: "busy with a script")
    static let lacksMaster: TargetProblem = TargetProblem(reason: "replica without its master")
    static let fails: TargetProblem = TargetProblem(reason: "server error")
}

/// Collects a server's bytes for a dialogue, and bounds them.
struct DatabaseReader<Dialogue: DatabaseDialogue> {
    var dialogue: Dialogue
    private var input: ArraySlice<UInt8> = []
    private var receivedBytes: Int = 0

    /// The most that a server may send before the verdict. A real one sends less than 1 KiB.
    static var maximumBytes: Int { 16_384 }

    init(_ dialogue: Dialogue) { self.dialogue = dialogue }

    /// Returns the steps that follow from the bytes. Only the last one can be other than `DatabaseStep.send`.
    mutating func received(_ bytes: [UInt8]) -> [DatabaseStep] {
        input += bytes.prefix(max(0, Self.maximumBytes - receivedBytes))
        receivedBytes += bytes.count
        var steps: [DatabaseStep] = []
        while let step = dialogue.take(from: &input) {
            if step != .wait { steps.append(step) }
            guard case .send = step else {
                // Bytes from before a TLS handshake must not pass for protected ones.
                input = []
                return steps
            }
        }
        guard receivedBytes >= Self.maximumBytes else { return steps }
        return steps + [.finish(.down(DatabaseProblem.fails, detail: "the server sends too much before it accepts a client"))]
    }
}

extension Target.Database {
    /// The role or account that the probes name. It has no password.
    static let user: String = "quorum_probe"
}
