import ClusterHealth
import ProbeOptions
import ProbeRuntime

/// Carries out a dialogue's steps on one connection.
final class DatabaseConversation<Dialogue: DatabaseDialogue> {
    /// Whether a TLS handshake has begun, and whether it is complete.
    private(set) var tls: Handshake = .notBegun
    /// When the probe last sent a message; nil until its first.
    private(set) var lastSent: ContinuousClock.Instant?
    /// Runs before the probe's first message is sent.
    var onFirstSend: (() -> Void)?
    /// Runs for `DatabaseStep.askAgain`, with the connection closed.
    var onAskAgain: (() -> Void)?
    /// If set, it runs instead of failing the run with `FailureDoubt.ownPool`.
    var onOwnPool: (() -> Void)?
    private var reader: DatabaseReader<Dialogue>
    private let run: ProbeRun
    private let connection: ProbeConnection
    private let serverName: String

    enum Handshake {
        case notBegun
        case begun
        case complete
    }

    var dialogue: Dialogue { reader.dialogue }

    init(_ dialogue: Dialogue, run: ProbeRun, connection: ProbeConnection, serverName: String) {
        reader = DatabaseReader(dialogue)
        self.run = run
        self.connection = connection
        self.serverName = serverName
    }

    /// Runs the dialogue, which finishes the run.
    ///
    /// - Parameter onLoss: gets the cause if the connection or its TLS ends first. By default, that fails the run.
    func start(onLoss: ((String) -> Void)? = nil) {
        connection.awaitsLastBytes = true
        connection.onLoss = onLoss ?? { [run] in run.fail(TargetProblem(.closed), $0) }
        listen()
        perform(reader.dialogue.connected())
    }

    private func listen() {
        run.begin("response")
        connection.receive({ [self] in for step in reader.received($0) { perform(step) } }, end: {})
    }

    private func perform(_ step: DatabaseStep) {
        switch step {
        case .send(let bytes): send(bytes)
        case .startTLS(let request):
            send(request)
            tls = .begun
            connection.startTLS(.ofDatabases, serverName: serverName) { [self] _ in
                tls = .complete
                listen()
                send(reader.dialogue.secured())
            }
        case .leave: run.succeed()
        case .askAgain:
            connection.announcesEndOfTLS = false
            connection.close()
            onAskAgain?()
        case .finish(let verdict, let goodbye):
            send(goodbye)
            connection.announcesEndOfTLS = false
            switch verdict {
            case .up(let note): run.succeed(note: note)
            case .down(_, _, .ownPool?) where onOwnPool != nil: onOwnPool?()
            case .down(let problem, let detail, let doubt): run.fail(problem, detail, doubt: doubt)
            }
        }
    }

    private func send(_ bytes: [UInt8]) {
        guard !bytes.isEmpty else { return }
        lastSent = .now
        if let onFirstSend = onFirstSend.take() { onFirstSend() }
        connection.send(bytes)
    }
}

extension TLSOptions {
    /// The probes send no secret, and use TLS only because a server may require it. So any certificate and any version will do.
    fileprivate static let ofDatabases: TLSOptions = {
        var options = TLSOptions()
        options.insecureSkipVerify = true
        options.minimumVersion = .tls10
        return options
    }()
}
