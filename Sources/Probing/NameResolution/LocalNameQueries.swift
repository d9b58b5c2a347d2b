import EventLoops
import Synchronization

/// Sends the queries of one lookup of a `.local` name, and corrects the two replies that mislead where mDNS is in use.
///
/// A wildcard in a search domain has an address for every host, so mDNS would never be asked. And systemd-resolved does not respond about a
/// host that is off, as if it were dead itself. A control query for a random name tells a wildcard from a real record, and a host that is
/// off from a dead resolver.
final class LocalNameQueries: NameQueries {
    private let host: String
    private let configuration: ResolverConfiguration
    private let servers: any NameQueries
    private let resolver: Resolver
    private var usesMulticast: Bool

    struct Question: Hashable {
        let name: String
        let family: AddressChoice.Family
    }

    /// Whether the addresses found under a search domain come from a wildcard. The result is cached, so that a healthy name needs no
    /// further control query.
    struct WildcardCheck {
        let addresses: Set<NetworkAddress>
        let isWildcard: Bool
        let expiresAt: Int64
    }

    private static let recheckSeconds: UInt32 = 60

    /// Prepares the queries for `host`. Returns nil for a name outside `.local`.
    init?(for host: String, files: ResolverFiles, servers: any NameQueries, resolver: Resolver) {
        guard LocalNameQueries.isLocal(host) else { return nil }
        self.host = host
        self.servers = servers
        self.resolver = resolver
        configuration = files.configuration
        usesMulticast = SystemScope.localNames.covers(host, services: files.services)
    }

    static func isLocal(_ name: String) -> Bool { [".local", ".local."].contains(where: name.lowercased().hasSuffix) }

    /// Only a name of the form `host.local` is taken for mDNS. Longer names, such as Kubernetes', belong to a name server, so their timeout
    /// may mean that this one server is dead.
    static func hasMulticastForm(_ name: String) -> Bool { isLocal(name) && name.split(separator: ".").count == 2 }

    /// Sends one query, and corrects the reply if it comes from a wildcard or is the timeout of an mDNS host that is off.
    ///
    /// - Parameter name: the host, alone or with a search domain.
    func query(_ name: String, _ family: AddressChoice.Family, known: NameServers.Known, completion: @escaping (Reply) -> Void) {
        servers.query(name, family, known: known) { [self] reply in
            guard name == host else { return discardWildcard(in: reply, to: Question(name: name, family: family), completion) }
            let mayBeMulticast: Bool = configuration.asksResolved && LocalNameQueries.hasMulticastForm(host)
            guard mayBeMulticast, reply.isSilence else { return completion(reply) }
            // The timeout shows that mDNS is in use, because systemd-resolved would otherwise refuse at once.
            usesMulticast = true
            // A name that has addresses keeps them, and its probes tell whether the host is off.
            let hasAddresses: Bool = resolver.cache.withLock { $0.names[host]?.families.isEmpty == false }
            if family == .v4, !hasAddresses { explainSilence(completion) } else { completion(reply) }
        }
    }

    func schedule(after delay: Int64, _ body: @escaping () -> Void) { servers.schedule(after: delay, body) }

    /// Replaces a wildcard's reply with `noData`. A real record, such as `db.local.corp.example`, still counts if its addresses differ from
    /// the wildcard's. So a wildcard whose addresses change with each query is not recognised.
    private func discardWildcard(in reply: Reply, to question: Question, _ completion: @escaping (Reply) -> Void) {
        let former: WildcardCheck? = resolver.cache.withLock { $0.names[host]?.wildcardChecks[question] }
        guard usesMulticast || former != nil, case .found(let found, let ttl) = reply else { return completion(reply) }
        let addresses: Set<NetworkAddress> = Set(found)
        func finish(_ check: WildcardCheck) {
            resolver.cache.withLock { $0.names[host]?.wildcardChecks[question] = check }
            let seconds: UInt32 = check.expiresAt == .max ? ttl : min(ttl, LocalNameQueries.recheckSeconds)
            completion(check.isWildcard ? .noData : .found(found, ttlSeconds: seconds))
        }
        if let former, former.addresses == addresses, MonotonicClock.now < former.expiresAt { return finish(former) }
        servers.askControl(below: "local" + question.name.dropFirst(host.count), question.family) { control in
            // If the query for the random name fails, keep the earlier conclusion. The failure is no sign of a wildcard, because a router
            // without its uplink fails for all names but its own.
            let isWildcard: Bool =
                switch control {
                case .found(let others, _): !addresses.isDisjoint(with: others)
                case .noName, .noData: false
                case .failed: former?.isWildcard ?? false
                }
            let isProvenOwn: Bool = !isWildcard && control.error == nil
            let recheckAt: Int64 = MonotonicClock.now + Int64(LocalNameQueries.recheckSeconds) * MonotonicClock.second
            finish(WildcardCheck(addresses: addresses, isWildcard: isWildcard, expiresAt: isProvenOwn ? .max : recheckAt))
        }
    }

    /// Finds out why the query for the host timed out. If systemd-resolved responds about another name while the host still times out,
    /// the host is off, and the reply is `noName`.
    private func explainSilence(_ completion: @escaping (Reply) -> Void) {
        let domain: String? = configuration.domains.first { $0 != "." && !LocalNameQueries.isLocal("." + $0) }
        let goesUpstream: Bool = configuration.hasSearchDomain(around: host)
        servers.askControl(below: domain ?? "test", .v4) { [self] control in
            // An error is a response too, because mDNS also works in a LAN that has no name server, or one without an uplink. But if a
            // search domain sends the host to the upstream server as well, only that server may know the host, so it has to work.
            let isResponsive: Bool = goesUpstream ? control.error == nil : !control.isSilence
            guard isResponsive else { return completion(.silence) }
            // Query the host again, because systemd-resolved or its upstream server may have recovered only just now.
            servers.query(host, .v4, known: .nothing) { completion($0.isSilence ? .noName : $0) }
        }
    }
}
