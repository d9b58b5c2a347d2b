import EventLoops

/// Asks the name servers in order. The next one is asked when one fails or is slow, and a late response still counts.
///
/// Servers may know different names, so the response of a later one waits for the earlier ones, unless that would slow a failover.
/// For a name without addresses, the first response that has some counts. A silent server is awaited only before a known name counts
/// as gone.
struct NameServers: NameQueries {
    private let loop: IOLoop
    private let servers: [NameServer]

    static let noResponse = "the DNS resolver does not respond"
    private static let timeout = 7 * MonotonicClock.second
    private static let headStart = MonotonicClock.second
    /// A server that has stopped responding stays first, because the next may not know the same names.
    private static let shortHeadStart = 100 * MonotonicClock.millisecond
    /// How long the C library waits for one server. One that has responded to nothing for so long is dead. Source: resolv.conf(5).
    private static let serverTimeout: Int64 = 5 * MonotonicClock.second

    /// What a name has resolved to before. Probes go on with its addresses, so waiting costs little.
    enum Known { case nothing, otherFamily, thisFamily }

    private final class Query {
        let name: String
        let family: AddressChoice.Family
        let known: Known
        var completion: ((Reply) -> Void)?
        var timers: [IOLoop.Timer] = []
        /// One for each server that has been asked.
        var attempts: [(sentAt: Int64, reply: Reply?)] = []

        init(name: String, family: AddressChoice.Family, known: Known, completion: @escaping (Reply) -> Void) {
            self.name = name
            self.family = family
            self.known = known
            self.completion = completion
        }

        /// Of the first server that has responded without an error.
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
        servers[index].query(query.name, query.family) { reply in
            query.attempts[index].reply = reply
            if query.attempts.count(where: { $0.reply?.error != nil }) == servers.count { return finish(query, reply) }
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

    /// Until when a later server's reply waits for this server.
    private func endOfWait(for index: Int, in query: Query, holding reply: Reply) -> Int64 {
        let sentAt: Int64 = query.attempts[index].sentAt
        switch (query.known, reply.isFound) {
        // Probes have no other address.
        case (.nothing, true): return sentAt
        // The target would go down, and a server also looks dead when it has only dropped the queries for one broken zone.
        case (.thisFamily, false): return sentAt + NameServers.serverTimeout
        case (.otherFamily, false) where reply == .noName: return sentAt + NameServers.serverTimeout
        // A dead server must not delay each search domain, a family without addresses, or a host that has moved.
        case (.nothing, false), (.otherFamily, _), (.thisFamily, true):
            return min(sentAt, servers[index].waitingSince ?? sentAt) + NameServers.serverTimeout
        }
    }

    private func finish(_ query: Query, _ reply: Reply) {
        for timer in query.timers { loop.cancel(timer) }
        query.completion.take()?(reply)
    }
}
