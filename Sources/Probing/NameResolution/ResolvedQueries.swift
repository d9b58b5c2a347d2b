/// Sends the queries of one lookup to the stub of systemd-resolved, and corrects its reply about a name that it passes on to no server.
///
/// Unless it is configured otherwise, the stub refuses a name without a dot, and one below `.local`. A site that redirects to the name of
/// its own container would so never be down. But the stub refuses all names while its machine has no name server, as during a boot. So a
/// refusal means "not found" only if a control query then gets a response.
struct ResolvedQueries: NameQueries {
    private let host: String
    private let servers: any NameQueries
    private let upstream: UpstreamCheck
    /// The replies with which the stub refuses `host`.
    private let refusals: [Reply]

    /// Prepares the queries for `host`. Returns nil unless the stub may refuse the host, and that refusal would decide the lookup.
    init?(for host: String, configuration: ResolverConfiguration, servers: any NameQueries, upstream: UpstreamCheck) {
        guard configuration.asksResolved else { return nil }
        if host.split(separator: ".").count == 1 {
            // If search domains come first, their replies decide.
            guard configuration.candidates(for: host).first == host else { return nil }
            // Older versions refuse with SERVFAIL.
            refusals = [.refusal, .serverFailure]
        } else if LocalNameQueries.isLocal(host), !LocalNameQueries.hasMulticastForm(host) {
            // SERVFAIL can come from the dead name server of such a domain. And the refusal of `host.local` only shows that mDNS is off.
            refusals = [.refusal]
        } else {
            return nil
        }
        self.host = host
        self.servers = servers
        self.upstream = upstream
    }

    func query(_ name: String, _ family: AddressChoice.Family, known: NameServers.Known, completion: @escaping (Reply) -> Void) {
        servers.query(name, family, known: known) { reply in
            // The stub does pass on a name that has resolved before. NXDOMAIN for A is enough to decide a lookup.
            guard name == host, known == .nothing, family == .v4, refusals.contains(reply) else { return completion(reply) }
            upstream.check { isWorking in completion(isWorking ? .noName : reply) }
        }
    }

    func schedule(after delay: Int64, _ body: @escaping () -> Void) { servers.schedule(after: delay, body) }
}
