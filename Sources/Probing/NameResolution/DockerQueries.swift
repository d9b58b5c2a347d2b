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
    private let containers: ContainerCheck
    private let resolver: Resolver
    /// Whether the host got SERVFAIL although the upstream server responds to other queries, which means that the name does not exist.
    private var isMissing: Bool = false
    /// Whether the host no longer resolves, and was a container when it last did.
    private var isStoppedContainer: Bool = false
    /// The first error in reply to an A query for the host with a search domain appended.
    private var searchFailure: Reply?

    private static let containerTTLSeconds: UInt32 = 600

    private var cached: CachedName { resolver.cache.withLock { $0.names[host] } ?? CachedName() }

    init(for host: String, servers: any NameQueries, upstream: UpstreamCheck, containers: ContainerCheck, resolver: Resolver) {
        self.host = host
        self.servers = servers
        self.upstream = upstream
        self.containers = containers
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
                if isContainer { confirmContainer(name, family, addresses: Set(addresses)) }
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

    /// Costs one query whenever the name's addresses have changed. The lookup does not wait for it.
    private func confirmContainer(_ name: String, _ family: AddressChoice.Family, addresses: Set<NetworkAddress>) {
        guard cached.containerChecks[family]?.addresses != addresses else { return }
        resolver.cache.withLock { $0.names[host]?.containerChecks[family] = ContainerCheck.Outcome(addresses: addresses) }
        containers.check(name, family) { [self] isOwnResponse in
            let outcome: ContainerCheck.Outcome? = isOwnResponse.map { ContainerCheck.Outcome(addresses: addresses, isOwnResponse: $0) }
            resolver.cache.withLock { $0.names[host]?.containerChecks[family] = outcome }
        }
    }

    private func explainServerFailure(_ completion: @escaping (Reply) -> Void) {
        let name: CachedName = cached
        func reportMissing() {
            isStoppedContainer = name.isContainer
            completion(.noName)
        }
        // A running container would get Docker's own response, whatever the state of the upstream server. But an unconfirmed name can be
        // a LAN name that only looks like a container, as on a macvlan network. So it loses its addresses only after a control query.
        let isConfirmed: Bool = name.families.allSatisfy { name.containerChecks[$0]?.isOwnResponse == true }
        let isSurelyGone: Bool = name.isContainer && (isConfirmed || name.families.isEmpty)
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
