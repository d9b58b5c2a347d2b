import ClusterHealth
import EventLoops
public import NameResolution
public import ProbeOptions

extension AddressChoice {
    /// What a module's options ask for.
    public static func preferred(_ preference: IPPreference) -> AddressChoice {
        preference.allowsFallback ? .prefer(preference.preferred == .ip6 ? .v6 : .v4) : .only(preference.preferred == .ip6 ? .v6 : .v4)
    }
}

extension ProbeRun {
    struct Lookup {
        /// Of the first lookup.
        var began: Int64?
        var ended: Int64?
        var firstHost: String?
        /// `AddressRace` sets it beforehand.
        var address: NetworkAddress?
        var isWaiting = false
        /// They are looked up anew when the probe fails, because the target may have moved.
        var names: [String] = []
    }

    /// Finds the addresses of a host: at least one, and only one unless the choice is `.any`.
    public func resolve(_ host: HostPort, _ choice: AddressChoice, then: @escaping ([NetworkAddress]) -> Void) {
        guard !isFinished else { return }
        begin("resolve")
        if lookup.began == nil {
            (lookup.began, lookup.firstHost) = (loop.now, host.host)
            if let given = lookup.address { return use([given], then) }
        }
        if let numeric = host.numeric {
            guard case .only(let family) = choice, (family == .v6) != numeric.isIPv6 else { return use([numeric], then) }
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

    private func resolved(_ resolution: Resolution, _ host: String, _ choice: AddressChoice, _ then: ([NetworkAddress]) -> Void) {
        switch resolution {
        case .addresses(let found):
            let addresses: [NetworkAddress] = found.map(\.unmapped)
            if case .any = choice { use(addresses, then) } else { use(Array(addresses.prefix(1)), then) }
        case .notFound:
            let wanted = if case .only(let family) = choice { family == .v6 ? "IPv6 address" : "IPv4 address" } else { "address" }
            fail(TargetProblem(.nameNotFound), "\(host) has no \(wanted)")
        case .unavailable(let reason): giveUp(.resolver(reason))
        }
    }

    private func use(_ addresses: [NetworkAddress], _ then: ([NetworkAddress]) -> Void) {
        guard lookup.ended == nil else {
            // A run stays at its address after a redirect from http to https, because its result counts for that address.
            let staysPut: Bool = request.isBuiltIn && lookup.names.last == lookup.firstHost
            return then(lookup.address.flatMap { staysPut && addresses.contains($0) ? [$0] : nil } ?? addresses)
        }
        lookup.ended = loop.now
        if request.isBuiltIn, isScheduled, !lookup.names.isEmpty { request.survey(addresses, at: loop.now) }
        if let visit {
            guard let address = visit.begin(with: self, among: addresses) else { return giveUp(.stopped) }
            lookup.address = address
            return then([address])
        }
        let own = request.isBuiltIn && addresses.count > 1 ? [AddressRace.begin(with: self, among: addresses)] : addresses
        lookup.address = own.first
        then(own)
    }
}
