import EventLoops
import Synchronization

/// Sends the queries of one lookup to Docker's name server, and corrects the two replies that would keep a dead container up.
///
/// Docker responds about running containers itself, and forwards all other names. It gives a container's address a TTL of 600 s, although
/// the next container can get that address at once. And it forwards the name of a stopped container, for which systemd-resolved makes it
/// report SERVFAIL, as if the upstream server were dead.
final class DockerQueries: NameQueries {
    private let host: String
    private let servers: any NameQueries
    private let upstream: UpstreamCheck
    private let resolver: Resolver
    /// Whether a control query has shown that SERVFAIL means a missing name.
    private var isMissing: Bool = false
    /// Whether the missing name was last found as a container.
    private var isStoppedContainer: Bool = false
    /// The first failure below a search domain.
    private var searchFailure: Reply?

    private static let containerTTLSeconds: UInt32 = 600

    private var cached: CachedName { resolver.cache.withLock { $0.names[host] } ?? CachedName() }

    init(for host: String, servers: any NameQueries, upstream: UpstreamCheck, resolver: Resolver) {
        self.host = host
        self.servers = servers
        self.upstream = upstream
        self.resolver = resolver
    }

    func query(_ name: String, _ family: AddressChoice.Family, known: NameServers.Known, completion: @escaping (Reply) -> Void) {
        // A wildcard in a search domain would keep the stopped container up.
        if isStoppedContainer, name != host { return servers.schedule(after: 0) { completion(.noName) } }
        servers.query(name, family, known: known) { [self] reply in
            if case .found(let addresses, let ttl) = reply {
                // A forwarded record can have the same TTL.
                let isContainer: Bool = ttl == DockerQueries.containerTTLSeconds && Subnet.areAttached(addresses)
                resolver.cache.withLock { $0.names[host]?.isContainer = isContainer }
                return completion(isContainer ? .found(addresses, ttlSeconds: 0) : reply)
            }
            if name == host, reply == .serverFailure { return explainServerFailure(completion) }
            if name != host, family == .v4, reply.error != nil { searchFailure = searchFailure ?? reply }
            completion(reply)
        }
    }

    func schedule(after delay: Int64, _ body: @escaping () -> Void) { servers.schedule(after: delay, body) }

    /// The outcome of the whole lookup. A name that has never resolved may be a LAN name in the search domain that has failed.
    func corrected(_ replies: NameLookup.Replies) -> NameLookup.Replies {
        guard isMissing, !cached.isContainer, let searchFailure, !replies.values.contains(where: \.isFound) else { return replies }
        return replies.mapValues { _ in searchFailure }
    }

    private func explainServerFailure(_ completion: @escaping (Reply) -> Void) {
        let name: CachedName = cached
        func reportMissing() {
            isStoppedContainer = name.isContainer
            completion(.noName)
        }
        // A running container would get Docker's own response, whatever the state of the upstream server. But a name with a domain can be
        // a LAN name that only looks like a container, as on a macvlan network. So it loses its addresses only after a control query.
        let hasDomain: Bool = name.qualifiedName?.dropLast().contains(".") == true
        let isSurelyGone: Bool = name.isContainer && (!hasDomain || name.families.isEmpty)
        if isMissing || isSurelyGone { return reportMissing() }
        let mayBeContainer: Bool = name.qualifiedName == nil && !host.contains(".")
        // A forwarded name keeps its addresses, because the upstream server may fail only for the names of the LAN.
        guard name.isContainer || mayBeContainer else { return completion(.serverFailure) }
        upstream.check { [self] isWorking in
            guard isWorking else { return completion(.serverFailure) }
            isMissing = true
            reportMissing()
        }
    }
}
