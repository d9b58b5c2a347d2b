public import NameResolution

/// One host in a built-in probe's chain of redirects, with the address that the probe uses for that host.
public struct Hop: Equatable, Sendable {
    /// The name to which a redirect has led, in lower case; nil for the target's own host.
    public let host: String?
    public let address: NetworkAddress
}

extension ProbeResult {
    /// The hosts that the probe has passed, each listed once. The probe ended at the last one.
    var route: [Hop] { redirectedRoute.isEmpty ? address.map { [Hop(host: nil, address: $0)] } ?? [] : redirectedRoute }

    /// Returns the hops that get the credit or the blame for this result.
    ///
    /// A success counts for all its hops. If the whole probe has failed, the last hop is blamed. If another run has succeeded, the blame
    /// goes to the last host for which the two runs used different addresses. So an address that redirects to a broken server is blamed
    /// only if the other addresses redirect elsewhere.
    ///
    /// - Parameter verdict: the result of the whole probe. `self` is the result of one of its runs.
    func judgedHops(beside verdict: ProbeResult) -> [Hop] {
        guard !isSuccess else { return route }
        guard verdict.isSuccess else { return route.suffix(1) }
        let working: [Hop] = verdict.route
        return route.filter { own in working.contains { $0.host == own.host && $0.address != own.address } }.suffix(1)
    }
}
