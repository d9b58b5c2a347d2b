import ClusterHealth
public import RaftCore

/// Chooses the URL in the hello of a node that has no better one than `http://HOSTNAME:PORT`.
///
/// The stored address is the better guess, because an operator may have chosen it. But it outlasts a new name or IP address of the machine.
/// So the host name returns while all other running members report the stored address as stale.
struct OwnURL: Equatable, Sendable {
    private let configured: String
    /// When the stored address last counted as stale. Nil while it works.
    private var staleAt: MonotonicInstant?

    /// The others need a while to notice a stale address again after a restart. Each change of the URL changes the label `instance`.
    static let memory: Duration = .seconds(60)

    /// - Parameter status: at the start. Its stored URL tells what the former process has chosen.
    init(configured: String, status: RaftStatus, at now: MonotonicInstant) {
        self.configured = configured
        if status.dialledMember?.webURL == configured { staleAt = now }
    }

    /// - Returns: nil while this node is no member.
    mutating func follow(_ snapshot: ReplicaSnapshot, at now: MonotonicInstant) -> String? {
        guard snapshot.status.membership?.member(snapshot.status.id) != nil else { return nil }
        guard let own = snapshot.status.dialledMember else {
            staleAt = nil
            return configured
        }
        let hasView: Bool = snapshot.caughtUp && snapshot.status.leader != nil
        if hasView ? Self.isStale(own, in: snapshot.view) : staleAt != nil { staleAt = now }
        if let last = staleAt, now - last > Self.memory { staleAt = nil }
        return staleAt == nil ? AddressRule.url(configured, withHostOf: own.address) : configured
    }

    /// One member is not enough, because it may only lack a search domain or a route.
    private static func isStale(_ own: Membership.Member, in view: ClusterHealthView) -> Bool {
        let others: [MemberRow] = view.rows.compactMap { $0.id != own.id && $0.value.isUp == true ? $0.value : nil }
        return !others.isEmpty
            && others.allSatisfy { other in
                other.sample?.findings.contains { $0.kind == ReportedFinding.staleAddress && $0.subject == own.name } == true
            }
    }
}

extension RaftStatus {
    /// The URL that this node gives for its pages. It follows what `OwnURL` has had the leader store.
    ///
    /// - Parameter prefersStoredHost: whether `configured` is only the default `http://HOSTNAME:PORT`, so that the host of the stored
    ///   address is the better choice.
    public func ownURL(configured: String, prefersStoredHost: Bool) -> String {
        guard prefersStoredHost, let own = dialledMember, own.webURL != configured else { return configured }
        return AddressRule.url(configured, withHostOf: own.address)
    }

    /// This node's entry. Nil for the only member: nobody dials it, so its stored address may be long out of date.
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
        // A guessed address has the host name in lower case. Keep the URL's own spelling, because a change would alter the label `instance`
        // of `/http_sd`.
        return stored == url.lowercased() ? url : stored
    }
}
