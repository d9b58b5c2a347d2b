import EventLoops
import Synchronization

/// Sends the queries of one lookup to Docker's name server, and corrects the two replies that would keep a dead container up.
///
/// Docker resolves the names of running containers itself, and forwards all other names to an upstream server.
///
/// - A container's address has a TTL of 600 s, although another container can get that address at once. The TTL is replaced with 0.
/// - A stopped container's name is forwarded. With systemd-resolved upstream, the reply is SERVFAIL, as if that server were dead. The reply
///   is replaced with NXDOMAIN.
final class DockerQueries: NameQueries {
    private let host: String
    private let servers: any NameQueries
    private let upstream: UpstreamCheck
    private let resolver: Resolver
    /// Whether the host got SERVFAIL although the upstream server responds to other queries, which means that the name does not exist.
    private var isMissing: Bool = false
    /// Whether the host no longer resolves, and was a container when it last did.
    private var isStoppedContainer: Bool = false
    /// The first error in reply to an A query for the host with a search domain appended.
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
        // Skip the search domains for a stopped container, because a wildcard record in one of them would keep the target up.
        if isStoppedContainer, name != host { return servers.schedule(after: 0) { completion(.noName) } }
        servers.query(name, family, known: known) { [self] reply in
            if case .found(let addresses, let ttl) = reply {
                // The TTL alone does not identify a container, because a forwarded record can have the same TTL. So check the subnet too.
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

    /// Corrects the final replies of the lookup. If the host seems to be missing but the query for a search domain has failed, that error
    /// is returned instead, because the host may be a LAN name in that domain. A known container stays missing.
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
        // SERVFAIL for a known container means that it has stopped, because Docker resolves running containers without the upstream server.
        // But a name with a domain can be a LAN host that was mistaken for a container, as on a macvlan network. Such a name loses its
        // addresses only once the upstream server is shown to work.
        let hasDomain: Bool = name.qualifiedName?.dropLast().contains(".") == true
        let isSurelyGone: Bool = name.isContainer && (!hasDomain || name.families.isEmpty)
        if isMissing || isSurelyGone { return reportMissing() }
        let mayBeContainer: Bool = name.qualifiedName == nil && !host.contains(".")
        // If the name is not a container's, pass the error on, so that the name keeps its cached addresses. Checking the upstream server
        // would prove nothing, because that server may fail only for the names of the LAN.
        guard name.isContainer || mayBeContainer else { return completion(.serverFailure) }
        upstream.check { [self] isWorking in
            guard isWorking else { return completion(.serverFailure) }
            isMissing = true
            reportMissing()
        }
    }
}
