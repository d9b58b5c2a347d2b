import ClusterHealth
import EventLoops
public import NameResolution
public import ProbeOptions
import RaftCore
import Synchronization

extension AddressChoice {
    /// What a module's options ask for.
    public static func preferred(_ preference: IPPreference) -> AddressChoice {
        preference.allowsFallback ? .prefer(preference.preferred == .ip6 ? .v6 : .v4) : .only(preference.preferred == .ip6 ? .v6 : .v4)
    }
}

extension ProbeRun {
    struct Lookup {
        /// When the first lookup began and ended.
        var began: Int64?
        var ended: Int64?
        var firstHost: String?
        /// The address of the first host. `AddressRace` sets it in advance for the runs that it starts.
        var address: NetworkAddress?
        /// The addresses that `AddressRace` prescribes for the first hosts of this run.
        var given: [AddressRace.Choice] = []
        /// The hosts that the run has passed, with their addresses. Empty until a built-in probe looks up a second host.
        var route: [Hop] = []
        /// The hosts of `route`, in the order in which the run first met them.
        var choices: [AddressRace.Choice] = []
        var isWaiting = false
        /// The names that the run has resolved. They are looked up anew when the probe fails, because the target may have moved.
        var names: [String] = []
    }

    /// The node's own resolver.
    public var resolver: Resolver { worker.environment.resolver }

    /// Finds the addresses of a host: at least one, and only one unless the choice is `.any`.
    public func resolve(_ host: HostPort, _ choice: AddressChoice, then: @escaping ([NetworkAddress]) -> Void) {
        guard !isFinished else { return }
        begin("resolve")
        if lookup.began == nil {
            lookup.began = loop.now
            lookup.firstHost = host.host
            if let given = lookup.address { return use([given], of: host.host, then) }
        }
        if let numeric = host.numeric {
            guard case .only(let family) = choice, (family == .v6) != numeric.isIPv6 else { return use([numeric], of: host.host, then) }
            return resolved(.notFound, host.host, choice, then)
        }
        lookup.names.append(host.host)
        let resume = continuation { [self] (resolution: Resolution) in
            lookup.isWaiting = false
            if request.excludesLookup, lookup.ended == nil { clockStart = loop.now }
            watchDeadline()
            resolved(resolution, host.host, choice, then)
        }
        if let cached = worker.environment.resolver.resolve(host.host, choice, timeout: remaining, later: resume) {
            dropContinuation()
            resolved(cached, host.host, choice, then)
        } else {
            lookup.isWaiting = true
        }
    }

    /// Finds the name servers of the node's own resolver: at least one. Without any, the run has no result.
    public func findNameServers(then: @escaping ([(address: NetworkAddress, port: UInt16)], _ usesTCP: Bool) -> Void) {
        guard !isFinished else { return }
        let resume = continuation { [self] (list: NameServerList) in
            let servers: [(address: NetworkAddress, port: UInt16)] = list.addresses.compactMap { text in
                let server: Substring = text.prefix { $0 != "%" }
                guard case .success(let parsed) = Result(catching: { try HostPort(String(server), allowed: "") }),
                    let address = NetworkAddress(numeric: parsed.host + String(text[server.endIndex...]))
                else { return nil }
                return (address: address, port: parsed.port ?? 53)
            }
            if servers.isEmpty { giveUp(.resolver("the DNS resolver has no usable name server")) } else { then(servers, list.usesTCP) }
        }
        worker.environment.resolver.nameServers(later: resume)
    }

    private func resolved(_ resolution: Resolution, _ host: String, _ choice: AddressChoice, _ then: ([NetworkAddress]) -> Void) {
        switch resolution {
        case .addresses(let found):
            var addresses: [NetworkAddress] = found.map(\.unmapped)
            if worker.environment.failsBlockedNames { addresses.removeAll(where: \.isUnspecified) }
            guard !addresses.isEmpty else {
                let detail: String = "\(host) resolves to \(found[0]), so a DNS filter or the hosts file blocks it"
                return fail(TargetProblem(.nameNotFound, reason: "name blocked"), detail)
            }
            if case .any = choice { use(addresses, of: host, then) } else { use(Array(addresses.prefix(1)), of: host, then) }
        case .notFound:
            let wanted = if case .only(let family) = choice { family == .v6 ? "IPv6 address" : "IPv4 address" } else { "address" }
            fail(TargetProblem(.nameNotFound), "\(host) has no \(wanted)")
        case .broken(let reason):
            let detail: String = "\(host) has failed to resolve for minutes, although other names did: \(reason)"
            fail(TargetProblem(.nameNotFound, reason: "DNS lookup failed"), detail)
        case .unavailable(let reason): giveUp(.resolver(reason))
        }
    }

    private func use(_ addresses: [NetworkAddress], of name: String, _ then: ([NetworkAddress]) -> Void) {
        guard lookup.ended == nil else { return then(request.isBuiltIn ? [follow(to: name, among: addresses)] : addresses) }
        lookup.ended = loop.now
        if request.isBuiltIn, !lookup.names.isEmpty { survey(addresses, of: nil) }
        let hasChoice: Bool = request.isBuiltIn && (addresses.count > 1 || trial != nil)
        let own: [NetworkAddress] = hasChoice ? [choose(among: addresses, of: nil)] : addresses
        lookup.address = own.first
        then(own)
    }

    /// Extends the route of a built-in probe after a redirect.
    private func follow(to name: String, among addresses: [NetworkAddress]) -> NetworkAddress {
        let host: String? = name.lowercased() == lookup.firstHost?.lowercased() ? nil : name.lowercased()
        if lookup.route.isEmpty, let first = lookup.address {
            lookup.route = [Hop(host: nil, address: first)]
            lookup.choices = [AddressRace.Choice(hop: lookup.route[0], rank: 0)]
        }
        // A run keeps its address for a host, because its result counts for that address. This holds after a redirect to https too, even if
        // DNS now gives another part of a pool.
        let hop: Hop = lookup.route.first { $0.host == host } ?? meet(host, among: addresses)
        lookup.route = lookup.route.filter { $0.host != host } + [hop]
        return hop.address
    }

    private func meet(_ host: String?, among addresses: [NetworkAddress]) -> Hop {
        let given: NetworkAddress? = lookup.given.dropFirst(lookup.choices.count).first?.address(of: host, among: addresses)
        if given == nil { survey(addresses, of: host) }
        let hop = Hop(host: host, address: given ?? (addresses.count > 1 ? choose(among: addresses, of: host) : addresses[0]))
        lookup.choices.append(AddressRace.Choice(hop: hop, rank: addresses.firstIndex(of: hop.address) ?? 0))
        return hop
    }

    private func survey(_ addresses: [NetworkAddress], of host: String?) {
        guard isScheduled else { return }
        request.lessons.withLock { lessons in
            guard lessons.survey != nil || addresses.count > 1 else { return }
            let now: MonotonicInstant = MonotonicInstant(nanoseconds: loop.now)
            if lessons.survey == nil { lessons.survey = FallbackSurvey(at: now) }
            lessons.survey?.context = (lookup.firstHost?.lowercased() ?? "", worker.environment.ipv6)
            lessons.survey?.keep(addresses, of: host, at: now)
        }
    }

    /// Chooses the address that this run dials: the one that its `TrialProbe` tests, else the one that worked last time, else the first.
    /// Also arranges for further runs in case that address fails or is slow.
    private func choose(among addresses: [NetworkAddress], of host: String?) -> NetworkAddress {
        let wanted: [Hop] = (trial?.alternative.hop.map { [$0] } ?? []) + withLessons { $0.lastWinners }
        let own: Hop = wanted.first { $0.host == host && addresses.contains($0.address) } ?? Hop(host: host, address: addresses[0])
        if let trial { whenSlow(trial.startRescue) } else { AddressRace.enter(addresses, besides: own, of: self) }
        return own.address
    }

    /// Tells the `IPv6Watch` of the addresses that have responded over IPv6, or have not.
    func reportIPv6(of result: ProbeResult) {
        // A module that is not built in may go through a proxy, or follow a redirect to any address.
        let isDirect: Bool = request.isBuiltIn || dialled == lookup.address
        guard isScheduled, isDirect else { return }
        if result.problem?.isResponse == false, let last = result.route.last { worker.environment.ipv6.fellSilent(last.address) }
        guard result.isSuccess else { return }
        for hop in result.route where hop.address.isIPv6 {
            let site: IPv6Watch.Site = IPv6Watch.Site(name: lookup.firstHost?.lowercased() ?? "", hop: hop)
            worker.environment.ipv6.responded(site, at: result.ended)
        }
    }
}
