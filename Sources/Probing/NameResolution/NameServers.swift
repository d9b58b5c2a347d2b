import DNSMessages
import EventLoops

/// Asks the name servers in order. The next one is asked when one fails or is slow, and a late response still counts.
///
/// Servers may know different names, so a later server's response waits for the earlier servers, unless that would slow a failover. For a
/// name without cached addresses, the first response with addresses counts. The query waits for a dead server only before it declares a
/// known name gone.
struct NameServers: NameQueries {
    private let loop: IOLoop
    private let servers: [NameServer]
    private var recordTypes: [String: RecordType] = [:]

    static let noResponse = "the DNS resolver does not respond"
    private static let timeout = 7 * MonotonicClock.second
    private static let headStart = MonotonicClock.second
    /// The head start of a server that has stopped responding. It is still asked first, because the next may not know the same names.
    private static let shortHeadStart = 100 * MonotonicClock.millisecond
    /// How long the C library waits for one server. A server that has sent no response for this long counts as dead.
    /// Source: resolv.conf(5).
    private static let serverTimeout: Int64 = 5 * MonotonicClock.second

    /// Whether the queried name has resolved before, and in which family. A query for a known name can wait longer for a slow server,
    /// because probes use the old addresses meanwhile.
    enum Known { case nothing, otherFamily, thisFamily }

    private final class Query {
        let name: String
        let family: AddressChoice.Family
        let known: Known
        var completion: ((Reply) -> Void)?
        var timers: [IOLoop.Timer] = []
        /// One attempt for each server that has been asked.
        var attempts: [(sentAt: Int64, reply: Reply?)] = []

        init(name: String, family: AddressChoice.Family, known: Known, completion: @escaping (Reply) -> Void) {
            self.name = name
            self.family = family
            self.known = known
            self.completion = completion
        }

        /// The index and reply of the first server that has responded without an error.
        var best: (index: Int, reply: Reply)? {
            for (index, attempt) in attempts.enumerated() {
                if let reply = attempt.reply, reply.error == nil { return (index, reply) }
            }
            return nil
        }
    }

    init(_ configuration: ResolverConfiguration, on loop: IOLoop) {
        self.loop = loop
        servers = configuration.servers.map { NameServer($0, usesTCP: configuration.usesTCP, on: loop) }
    }

    /// The same servers, which for these names are asked for these types instead of addresses.
    func asking(for types: [String: RecordType]) -> NameServers {
        var copy: NameServers = self
        copy.recordTypes = types
        return copy
    }

    func query(_ name: String, _ family: AddressChoice.Family, known: Known, completion: @escaping (Reply) -> Void) {
        let query = Query(name: name, family: family, known: known, completion: completion)
        query.timers.append(
            loop.schedule(at: loop.now + NameServers.timeout) { finish(query, query.best?.reply ?? .failed(NameServers.noResponse)) })
        ask(0, query)
    }

    func schedule(after delay: Int64, _ body: @escaping () -> Void) { loop.schedule(at: loop.now + delay, body) }

    func close() { for server in servers { server.close() } }

    private func ask(_ index: Int, _ query: Query) {
        guard index == query.attempts.count, index < servers.count, query.completion != nil, query.best == nil else { return }
        query.attempts.append((loop.now, nil))
        if index + 1 < servers.count {
            let isDead = servers[index].waitingSince.map { loop.now - $0 >= NameServers.serverTimeout } ?? false
            let delay = isDead ? NameServers.shortHeadStart : NameServers.headStart
            query.timers.append(loop.schedule(at: loop.now + delay) { ask(index + 1, query) })
        }
        servers[index].query(query.name, query.family, type: recordTypes[query.name]) { reply in
            query.attempts[index].reply = reply
            if query.attempts.count(where: { $0.reply?.error != nil }) == servers.count {
                // A later server that refuses every query must not hide an earlier one's SERVFAIL, which can show a broken zone.
                let hidesFailure: Bool = !reply.mayBeZoneFailure && query.attempts.contains { $0.reply == .serverFailure }
                return finish(query, hidesFailure ? .serverFailure : reply)
            }
            ask(index + 1, query)
            decide(query)
        }
    }

    private func decide(_ query: Query) {
        guard query.completion != nil, let (index, reply) = query.best else { return }
        let awaited: [Int] = (0..<index).filter { query.attempts[$0].reply == nil }
        guard let end = awaited.map({ endOfWait(for: $0, in: query, holding: reply) }).max(), end > loop.now else {
            return finish(query, reply)
        }
        query.timers.append(loop.schedule(at: end) { decide(query) })
    }

    /// Returns how long to wait for the server at `index`, as a deadline, when a server later in the list has already sent `reply`.
    private func endOfWait(for index: Int, in query: Query, holding reply: Reply) -> Int64 {
        let sentAt: Int64 = query.attempts[index].sentAt
        switch (query.known, reply.isFound) {
        // Accept the later server's addresses at once, because probes have no cached address to use while waiting.
        case (.nothing, true): return sentAt
        // Wait the whole timeout, because this reply would take the target down. A server that looks dead may only have dropped the queries
        // for one broken zone.
        case (.thisFamily, false): return sentAt + NameServers.serverTimeout
        case (.otherFamily, false) where reply == .noName: return sentAt + NameServers.serverTimeout
        // Count the timeout from when the server stopped responding. Otherwise a dead server would delay every query for a search domain,
        // for a family without addresses, or for a host that has moved.
        case (.nothing, false), (.otherFamily, _), (.thisFamily, true):
            return min(sentAt, servers[index].waitingSince ?? sentAt) + NameServers.serverTimeout
        }
    }

    private func finish(_ query: Query, _ reply: Reply) {
        for timer in query.timers { loop.cancel(timer) }
        query.completion.take()?(reply)
    }
}
