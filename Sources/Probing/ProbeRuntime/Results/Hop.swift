public import NameResolution

/// A host that a built-in probe passes, with the address that the probe takes there.
public struct Hop: Equatable, Sendable {
    /// The name to which a redirect has led, in lower case; nil for the target's own host.
    public let host: String?
    public let address: NetworkAddress
}

extension ProbeResult {
    /// The hosts that the probe has passed, each listed once. The probe ended at the last one.
    var route: [Hop] { redirectedRoute.isEmpty ? address.map { [Hop(host: nil, address: $0)] } ?? [] : redirectedRoute }

    /// The hops that this result says something about.
    ///
    /// A success speaks for all its hops. A failure counts against the last hop where the probe's successful run has taken another address.
    /// So an address that redirects to a broken server is not blamed for it, unless the other addresses redirect elsewhere.
    ///
    /// - Parameter verdict: the result of the whole probe. `self` is the result of one of its runs.
    func judgedHops(beside verdict: ProbeResult) -> [Hop] {
        guard !isSuccess else { return route }
        guard verdict.isSuccess else { return route.suffix(1) }
        let working: [Hop] = verdict.route
        return route.filter { own in working.contains { $0.host == own.host && $0.address != own.address } }.suffix(1)
    }
}
