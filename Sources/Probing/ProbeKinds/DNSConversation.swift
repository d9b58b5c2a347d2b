import DNSMessages
import NameResolution
import ProbeRuntime

/// Gets the response to one query as a stub resolver does: it repeats a lost query, tries the next server, and fetches a truncated response
/// over TCP. Confined to its run's thread.
///
/// If the node's own resolver is silent or responds with SERVFAIL, either the resolver or the name's zone is broken. The probe has no
/// result until the `Resolver` has found that it is the zone.
final class DNSConversation {
    typealias Server = (address: NetworkAddress, port: UInt16)

    private let query: DNSQuery
    private let servers: [Server]
    /// Whether the node's own resolver is asked only over TCP.
    private let usesTCP: Bool
    /// The query as the node's own resolver knows it; nil if the target names its server.
    private let own: RecordQuestion?
    private let run: ProbeRun
    private let completion: (DNSMessage) -> Void
    private var sentQueries: Int = 0
    /// The positions of the node's own servers that have turned out to be unusable.
    private var unusable: Set<Int> = []
    /// The latest SERVFAIL from one of the node's own servers.
    private var serverFailure: DNSMessage?
    private var hasResponse: Bool = false

    private static let pause: Duration = .seconds(1)
    private static let queriesPerServer: Int = 3

    init(
        _ query: DNSQuery, servers: [Server], usesTCP: Bool, own: RecordQuestion?, in run: ProbeRun,
        completion: @escaping (DNSMessage) -> Void
    ) {
        self.query = query
        self.servers = servers
        self.usesTCP = usesTCP
        self.own = own
        self.run = run
        self.completion = completion
    }

    private var asksOwnResolver: Bool { own != nil }

    func start() {
        if asksOwnResolver {
            run.onTimeout = { [self] in
                if hasResponse { giveUp("did not respond in time") } else { blameZoneOrResolver() }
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
            if sentQueries == turn { askNextServer() }
        }
        if usesTCP { sendOverTCP(to: position) } else { send(to: position) }
    }

    private func send(to position: Int) {
        let message: [UInt8] = query.message(id: .random(in: .min ... .max))
        var unreachable: ((String) -> Void)?
        if asksOwnResolver { unreachable = { [self] in drop(position, "cannot be reached: \($0)") } }
        run.sendDatagram(
            message, to: servers[position].address, port: servers[position].port, sent: { run.begin("request") },
            receive: { [self] bytes in
                // Ignore a datagram with another ID, because it may be a late response to an earlier user of this port.
                if !hasResponse, bytes.starts(with: message.prefix(2)) { received(bytes, from: position) }
            }, unreachable: unreachable)
    }

    private func sendOverTCP(to position: Int) {
        exchangeOverTCP(
            with: position, lost: { [self] in drop(position, "cannot be reached over TCP") },
            then: { [self] bytes in
                if !hasResponse { received(bytes, from: position) }
            })
    }

    private func received(_ bytes: [UInt8], from position: Int) {
        guard !DNSMessage.isTruncated(bytes) else { return fetchOverTCP(from: position) }
        guard let response = DNSMessage(bytes) else { return asksOwnResolver ? drop(position, "sends no valid DNS") : failAsMalformed() }
        guard asksOwnResolver, !Self.isConclusive(response) else { return finish(response) }
        if response.responseCode == .serverFailure { serverFailure = response }
        drop(position, "does not look this name up")
    }

    private func fetchOverTCP(from position: Int) {
        hasResponse = true
        var lost: (() -> Void)?
        if asksOwnResolver { lost = { [self] in giveUp("does not send a large response over TCP") } }
        exchangeOverTCP(with: position, lost: lost) { [self] bytes in
            guard let response = DNSMessage(bytes) else { return asksOwnResolver ? giveUp("sends no valid DNS") : failAsMalformed() }
            if asksOwnResolver, !Self.isConclusive(response) { giveUp("fails over TCP") } else { finish(response) }
        }
    }

    /// - Parameter lost: runs if this connection fails, while those to other servers go on. Without it, the run fails.
    private func exchangeOverTCP(with position: Int, lost: (() -> Void)?, then: @escaping ([UInt8]) -> Void) {
        run.connect(
            to: [servers[position].address], port: servers[position].port,
            then: { [self] connection in
                if let lost { connection.onLoss = { _ in lost() } }
                run.exchange(query: query.message(id: .random(in: .min ... .max)), over: connection, then: then)
            }, unreachable: lost)
    }

    private func finish(_ response: DNSMessage) {
        hasResponse = true
        run.closeSockets()
        if let own, Self.isConclusive(response) { run.resolver.noteResponse(to: own) }
        completion(response)
    }

    private func drop(_ position: Int, _ predicate: String) {
        guard !hasResponse, unusable.insert(position).inserted else { return }
        guard unusable.count == servers.count else { return askNextServer() }
        if serverFailure == nil { giveUp(predicate) } else { blameZoneOrResolver() }
    }

    /// Ends the run after SERVFAIL or at its timeout. If the zone is silent, the timeout itself fails the run.
    private func blameZoneOrResolver() {
        guard let own, run.resolver.noteFailure(of: own) else {
            return giveUp(serverFailure == nil ? "did not respond in time" : "responded with SERVFAIL")
        }
        if let serverFailure { finish(serverFailure) }
    }

    private func failAsMalformed() { run.fail(DNSValidator.malformed, "the response is not valid DNS") }

    private func giveUp(_ predicate: String) { run.giveUp(.resolver("the DNS resolver \(predicate)")) }

    private static func isConclusive(_ response: DNSMessage) -> Bool {
        response.responseCode == .noName || (response.responseCode == .noError && !(response.isLame && response.answers.isEmpty))
    }
}
