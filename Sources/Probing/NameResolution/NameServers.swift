import EventLoops

/// Asks the name servers in order. The next one is asked when one fails or is slow, and a late response still counts.
struct NameServers {
    let loop: IOLoop
    private let servers: [NameServer]

    static let noResponse = "the DNS resolver does not respond"
    private static let timeout = 7 * MonotonicClock.second
    private static let headStart = MonotonicClock.second
    /// A server that has stopped responding stays first, because the next may not know the same names.
    private static let shortHeadStart = 100 * MonotonicClock.millisecond

    private final class Query {
        let name: String
        let family: AddressChoice.Family
        var completion: ((Reply) -> Void)?
        var timers: [IOLoop.Timer] = []
        var asked = 0
        var failed = 0

        init(name: String, family: AddressChoice.Family, completion: @escaping (Reply) -> Void) {
            self.name = name
            self.family = family
            self.completion = completion
        }
    }

    init(_ configuration: ResolverConfiguration, on loop: IOLoop) {
        self.loop = loop
        servers = configuration.servers.map { NameServer($0, usesTCP: configuration.usesTCP, on: loop) }
    }

    /// - Parameter completion: runs once, in a later turn of the loop.
    func query(_ name: String, _ family: AddressChoice.Family, completion: @escaping (Reply) -> Void) {
        let query = Query(name: name, family: family, completion: completion)
        query.timers.append(loop.schedule(at: loop.now + NameServers.timeout) { finish(query, .failed(NameServers.noResponse)) })
        ask(0, query)
    }

    func close() { for server in servers { server.close() } }

    private func ask(_ index: Int, _ query: Query) {
        guard index == query.asked, index < servers.count, query.completion != nil else { return }
        query.asked += 1
        if query.asked < servers.count {
            let isDead = servers[index].waitingSince.map { loop.now - $0 > NameServers.timeout } ?? false
            let delay = isDead ? NameServers.shortHeadStart : NameServers.headStart
            query.timers.append(loop.schedule(at: loop.now + delay) { ask(index + 1, query) })
        }
        servers[index].query(query.name, query.family) { reply in
            if reply.error != nil { query.failed += 1 }
            if reply.error == nil || query.failed == servers.count { finish(query, reply) } else { ask(index + 1, query) }
        }
    }

    private func finish(_ query: Query, _ reply: Reply) {
        for timer in query.timers { loop.cancel(timer) }
        query.completion.take()?(reply)
    }
}
