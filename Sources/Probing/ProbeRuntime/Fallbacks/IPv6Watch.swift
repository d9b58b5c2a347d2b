import NameResolution
public import RaftCore
import Synchronization

/// Decides whose fault it is when an IPv6 address stops responding: the target's, or this prober's. A machine that loses IPv6 usually keeps
/// its route, so the only evidence is whether other targets still respond over IPv6.
public final class IPv6Watch: Sendable {
    /// The evidence from all addresses, and from public ones alone. Private networks work without the uplink, so they say nothing about
    /// public addresses.
    private let state: Mutex<(any: Evidence, global: Evidence)> = Mutex((Evidence(), Evidence()))

    enum Culprit {
        case target, prober
        /// The other sites have not been probed since this one began to fail.
        case undecided
    }

    /// The IPv6 address of a target, or of a host to which the target redirects.
    struct Site: Equatable {
        /// The target's own host, also after a redirect.
        let name: String
        let hop: Hop

        fileprivate var address: NetworkAddress { hop.address }

        /// Whether two sites are independent. Sites that share a name, a redirect's host or an address may have failed for a common cause.
        fileprivate func isApart(from other: Site) -> Bool {
            name != other.name && hop.host ?? name != other.hop.host ?? other.name && address != other.address
        }

        /// Whether the address is in 2000::/3. Source: RFC 4291, §2.4.
        fileprivate var isGlobal: Bool { address.octets[0] >> 5 == 1 }
    }

    private struct Evidence {
        /// The sites that responded most recently. `isSilent` marks a site that has failed since, so IPv6 may have been back only briefly.
        var witnesses: [(site: Site, respondedAt: MonotonicInstant, isSilent: Bool)] = []
        /// Some of the sites that have stopped responding since the last IPv6 response, each with the time at which that evidence expires.
        var silent: [(site: Site, until: MonotonicInstant)] = []

        func isLost(at now: MonotonicInstant) -> Bool {
            let sites: [Site] = silent.filter { now < $0.until }.map(\.site)
            return sites.contains { sites.contains(where: $0.isApart) }
        }

        mutating func doubt(_ address: NetworkAddress) {
            for index in witnesses.indices where witnesses[index].site.address == address { witnesses[index].isSilent = true }
        }
    }

    private static let maximumSites: Int = 8
    /// How long a failure may stay `undecided`. The other sites may have left the list, or be probed rarely.
    private static let longestWait: Duration = .seconds(600)
    private static let shortestMemory: Duration = .seconds(900)

    /// Whether several sites that have worked over IPv6 have stopped responding, and no site has responded since.
    public func isLost(at now: MonotonicInstant) -> Bool { state.withLock { $0.any.isLost(at: now) || $0.global.isLost(at: now) } }

    func responded(_ site: Site, at now: MonotonicInstant) {
        func note(in evidence: inout Evidence) {
            evidence.silent = []
            evidence.witnesses.removeAll { $0.site == site }
            if evidence.witnesses.count == Self.maximumSites { evidence.witnesses.removeFirst() }
            evidence.witnesses.append((site, now, false))
        }
        state.withLock { state in
            note(in: &state.any)
            if site.isGlobal { note(in: &state.global) }
        }
    }

    func fellSilent(_ address: NetworkAddress) {
        state.withLock { state in
            state.any.doubt(address)
            state.global.doubt(address)
        }
    }

    /// Records that an address which has worked before does not respond, and decides whose fault that is.
    ///
    /// - Parameters:
    ///   - since: when the address first failed.
    ///   - pause: the time between the address's last two results, which tells when the next one is overdue.
    ///   - hasWarned: whether the address already raises the warning. A later loss of IPv6 does not end that warning.
    func judgeSilence(of site: Site, since: MonotonicInstant, pause: Duration, hasWarned: Bool, at now: MonotonicInstant) -> Culprit {
        func judge(by evidence: inout Evidence) -> Culprit {
            if evidence.witnesses.contains(where: { $0.respondedAt > since && (hasWarned || !$0.isSilent) }) { return .target }
            evidence.silent.removeAll { $0.site == site }
            evidence.silent = evidence.silent.suffix(Self.maximumSites - 1) + [(site, now + max(Self.shortestMemory, pause * 3))]
            if evidence.isLost(at: now) { return .prober }
            let mayLearnMore: Bool = evidence.witnesses.contains { $0.site.isApart(from: site) }
            return mayLearnMore && now - since < Self.longestWait ? .undecided : .target
        }
        return state.withLock { site.isGlobal ? judge(by: &$0.global) : judge(by: &$0.any) }
    }
}
