import DNSMessages
import NameResolution
import ProbeRuntime

/// Gets the response to one query as a stub resolver does: it repeats a lost query, tries the next server, and fetches a truncated response
/// over TCP. Confined to its run's thread.
///
/// If the node's own resolver is silent or responds with SERVFAIL, either the resolver or the name's zone is broken. A control query for
/// the root zone tells which. The target fails only if the same server answers that query. Otherwise the probe has no result.
final class DNSConversation {
    typealias Server = (address: NetworkAddress, port: UInt16)

    private let query: DNSQuery
    private let servers: [Server]
    private let asksOwnResolver: Bool
    private let run: ProbeRun
    private let completion: (DNSMessage) -> Void
    private var sentQueries: Int = 0
    /// The positions of the node's own servers that have turned out to be unusable.
    private var unusable: Set<Int> = []
    /// The positions of the servers that have answered the control query.
    private var working: Set<Int> = []
    private var hasResponse: Bool = false

    private static let pause: Duration = .seconds(1)
    private static let queriesPerServer: Int = 3
    private static let control: DNSQuery? = DNSQuery(name: ".", type: .ns, recordClass: .internet, wantsRecursion: true)

    init(_ query: DNSQuery, servers: [Server], asksOwnResolver: Bool, in run: ProbeRun, completion: @escaping (DNSMessage) -> Void) {
        self.query = query
        self.servers = servers
        self.asksOwnResolver = asksOwnResolver
        self.run = run
        self.completion = completion
    }

    func start() {
        if asksOwnResolver {
            run.onTimeout = { [self] in
                if working.subtracting(unusable).isEmpty || hasResponse { giveUp("did not respond in time") }
            }
        }
        askNextServer()
    }

    private func askNextServer() {
        guard !hasResponse, sentQueries < servers.count * Self.queriesPerServer else { return }
        let position: Int = sentQueries % servers.count
        sentQueries += 1
        guard !unusable.contains(position) else { return askNextServer() }
        run.after(min(Self.pause, run.remaining / 3)) { [self, turn = sentQueries] in
            if asksOwnResolver, !hasResponse, !working.contains(position) { sendControl(to: position) {} }
            if sentQueries == turn { askNextServer() }
        }
        send(query, to: position) { [self] in received($0, from: position) }
    }

    private func send(_ query: DNSQuery, to position: Int, then: @escaping ([UInt8]) -> Void) {
        let message: [UInt8] = query.message(id: .random(in: .min ... .max))
        var unreachable: ((String) -> Void)?
        if asksOwnResolver { unreachable = { [self] in drop(position, "cannot be reached: \($0)") } }
        run.sendDatagram(
            message, to: servers[position].address, port: servers[position].port, sent: { run.begin("request") },
            receive: { [self] bytes in
                // Ignore a datagram with another ID, because it may be a late response to an earlier user of this port.
                if !hasResponse, bytes.starts(with: message.prefix(2)) { then(bytes) }
            }, unreachable: unreachable)
    }

    private func received(_ bytes: [UInt8], from position: Int) {
        guard !DNSMessage.isTruncated(bytes) else { return fetchOverTCP(from: position) }
        guard let response = DNSMessage(bytes) else { return asksOwnResolver ? drop(position, "sends no valid DNS") : failAsMalformed() }
        guard asksOwnResolver, !Self.isConclusive(response) else { return finish(response) }
        guard response.responseCode == .serverFailure else { return drop(position, "does not look this name up") }
        sendControl(to: position) { [self] in finish(response) }
    }

    private func sendControl(to position: Int, ifWorking: @escaping () -> Void) {
        guard let control = Self.control, !unusable.contains(position) else { return }
        send(control, to: position) { [self] bytes in
            let isAnswered: Bool = DNSMessage.isTruncated(bytes) || DNSMessage(bytes).map(Self.isConclusive) == true
            guard isAnswered else { return drop(position, "fails for other names too") }
            working.insert(position)
            ifWorking()
        }
    }

    private func fetchOverTCP(from position: Int) {
        hasResponse = true
        if asksOwnResolver {
            run.retry = { [self] _ in
                giveUp("does not send a large response over TCP")
                return true
            }
        }
        run.connect(to: [servers[position].address], port: servers[position].port) { [self] connection in
            run.exchange(query: query.message(id: .random(in: .min ... .max)), over: connection) { [self] bytes in
                if let response = DNSMessage(bytes) { finish(response) } else { failAsMalformed() }
            }
        }
    }

    private func finish(_ response: DNSMessage) {
        hasResponse = true
        run.retry = nil
        completion(response)
    }

    private func drop(_ position: Int, _ predicate: String) {
        guard !hasResponse, unusable.insert(position).inserted else { return }
        if unusable.count == servers.count { giveUp(predicate) } else { askNextServer() }
    }

    private func failAsMalformed() { run.fail(DNSValidator.malformed, "the response is not valid DNS") }

    private func giveUp(_ predicate: String) { run.giveUp(.resolver("the DNS resolver \(predicate)")) }

    private static func isConclusive(_ response: DNSMessage) -> Bool {
        response.responseCode == .noName || (response.responseCode == .noError && !(response.isLame && response.answers.isEmpty))
    }
}
