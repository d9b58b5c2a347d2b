import ClusterHealth
public import RaftCore

/// Chooses the web URL that a node advertises when its configured URL is only the default, `http://HOSTNAME:PORT`.
///
/// The node normally uses the host of its address in the Raft configuration, because an operator may have chosen that address. But the
/// stored address goes stale when the machine gets a new name or IP address. So the node falls back to the default URL while all other
/// running members report the stored address as stale. If another member has taken the stored IP address, the members try that address
/// again only after one of the two has restarted.
struct OwnURL: Equatable, Sendable {
    private let configured: String
    /// When the stored address last counted as stale. Nil if it never has, or once `memory` has passed since then. Also nil for the only
    /// member.
    private var staleAt: MonotonicInstant?
    /// Since when the other members have reported the stored address as stale without a break. A time without a leader is a break, because
    /// the first view after it may still have outdated reports.
    private var reportedSince: MonotonicInstant?

    /// How long the default URL stays after the stored address last counted as stale. This bridges a restart, after which the other members
    /// need a while to report the address as stale again. The URL should not change meanwhile, because each change alters the label
    /// `instance`.
    static let memory: Duration = .seconds(60)
    /// How long a stored name must be reported as stale before the URL leaves it. Its DNS record may return, and the machine's host name
    /// may resolve nowhere. A stored IP address needs no wait, because it is reported only by members that reach the host name.
    static let waitForName: Duration = .seconds(120)

    /// - Parameter status: the node's status at its start. The URL in its Raft configuration shows what the previous process had chosen.
    init(configured: String, status: RaftStatus, at now: MonotonicInstant) {
        self.configured = configured
        if status.dialledMember?.webURL == configured { staleAt = now }
    }

    /// - Returns: the URL to advertise now, or nil while this node is not a member.
    mutating func follow(_ snapshot: ReplicaSnapshot, at now: MonotonicInstant) -> String? {
        guard snapshot.status.membership?.member(snapshot.status.id) != nil else { return nil }
        guard let own = snapshot.status.dialledMember else {
            staleAt = nil
            return configured
        }
        let hasView: Bool = snapshot.caughtUp && snapshot.status.leader != nil
        reportedSince = hasView && isStale(own, in: snapshot.view) ? reportedSince ?? now : nil
        let needsWait: Bool = staleAt == nil && !AddressRule.isNumeric(AddressRule.host(of: own.address))
        let isConfirmed: Bool = reportedSince.map { !needsWait || now - $0 >= Self.waitForName } ?? false
        if hasView ? isConfirmed : staleAt != nil { staleAt = now }
        if let last = staleAt, now - last > Self.memory { staleAt = nil }
        return staleAt == nil ? AddressRule.url(configured, withHostOf: own.address) : configured
    }

    /// Whether all other running members report this node's stored address as stale. A report from only some of them is not enough, because
    /// those members may just lack a search domain or a route.
    ///
    /// For the address to become stale, more than half of the other members must be up, so that their failures cannot change this node's
    /// URL. For it to stay stale, one is enough.
    private func isStale(_ own: Membership.Member, in view: ClusterHealthView) -> Bool {
        let others: [MemberRow] = view.rows.compactMap { $0.id != own.id && $0.value.isUp == true ? $0.value : nil }
        let areEnough: Bool = staleAt == nil ? 2 * others.count > view.rows.count - 1 : !others.isEmpty
        return areEnough
            && others.allSatisfy { other in
                other.sample?.findings.contains { $0.kind == ReportedFinding.staleAddress && $0.subject == own.name } == true
            }
    }
}

extension RaftStatus {
    /// The base URL for links to this node's web pages. It is the URL that `OwnURL` has chosen, once the leader has written that URL into
    /// the configuration.
    ///
    /// - Parameter prefersStoredHost: whether `configured` is only the default `http://HOSTNAME:PORT`, so that the host of the stored
    ///   address is the better choice.
    public func ownURL(configured: String, prefersStoredHost: Bool) -> String {
        guard prefersStoredHost, let own = dialledMember, own.webURL != configured else { return configured }
        return AddressRule.url(configured, withHostOf: own.address)
    }

    /// This node's entry in the Raft configuration. Nil if the node is the only member, because nobody then dials it, and its stored
    /// address may be long out of date.
    fileprivate var dialledMember: Membership.Member? { membership.flatMap { $0.members.count > 1 ? $0.member(id) : nil } }
}

extension AddressRule {
    /// Replaces the URL's host with that of `address`. A loopback address is not used, because it would lead each reader to their own
    /// machine.
    static func url(_ url: String, withHostOf address: String) -> String {
        let host: Substring = host(of: address)
        let isLoopback: Bool =
            isNumeric(host) ? host == "[::1]" || host.hasPrefix("127.") : host.split(separator: ".").last?.lowercased() == "localhost"
        guard !isLoopback, let port = url.lastIndex(of: ":") else { return url }
        let stored: String = "http://\(host)\(url[port...])"
        // If the new URL is just the original in lower case, keep the original, because a change would alter the label `instance` of
        // `/http_sd`. This case arises because a guessed address has the host name in lower case.
        return stored == url.lowercased() ? url : stored
    }
}
