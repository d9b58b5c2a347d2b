import EventLoops

/// Finds out whether the resolver works while names fail. It sends these queries at the same moment:
///
/// - A control query below each top-level domain in which names fail. It fails if the name server for a whole LAN domain is dead.
/// - A control query below `com`, which only a resolver with an uplink can answer. The first control query does not show that, because a
///   resolver denies names in a LAN domain by itself, and those in a signed domain from its cached NSEC records. It cannot do that for
///   `com`, whose NSEC3 records opt out. Source: RFC 8198, §5.2.
/// - A query for one failing name of each top-level domain, the *witness*. If the witness resolves, the control queries prove nothing about
///   the earlier failures, because the resolver may have just returned, or its rate limit may be letting queries pass for a moment.
struct ResolverCheck {
    /// The witnesses by their top-level domains.
    let witnesses: [String: Witness]
    let askedAt: Int64
    private var witnessReplies: [String: Reply] = [:]
    private var controlReplies: [String: Reply] = [:]

    struct Witness {
        let name: String
        let family: AddressChoice.Family
    }

    enum Outcome { case resolverWorks, resolverFails, inconclusive }

    /// The time between two checks, in nanoseconds.
    static let period: Int64 = 60 * MonotonicClock.second
    private static let publicDomain: String = "com"

    init(witnesses: [String: Witness], askedAt: Int64) {
        self.witnesses = witnesses
        self.askedAt = askedAt
    }

    /// The last label of a name. A name without a dot has the empty domain, so that its control query has no dot either. Some resolvers
    /// fail for all such names.
    static func topLevelDomain(of name: String) -> String { name.split(separator: ".").dropFirst().last?.lowercased() ?? "" }

    /// Sends the queries. Without a witness, it sends none, and `completion` does not run.
    /// - Parameter completion: gets this check with all its replies.
    func run(on servers: any NameQueries, completion: @escaping (ResolverCheck) -> Void) {
        guard !witnesses.isEmpty else { return }
        let domains: Set<String> = Set(witnesses.keys).union([ResolverCheck.publicDomain])
        var check: ResolverCheck = self
        func finishIfComplete() {
            if check.witnessReplies.count == witnesses.count, check.controlReplies.count == domains.count { completion(check) }
        }
        // The witnesses go first, so that a rate limit that begins among these queries fails a control query.
        for (domain, witness) in witnesses {
            servers.query(witness.name, witness.family, known: .nothing) { reply in
                check.witnessReplies[domain] = reply
                finishIfComplete()
            }
        }
        for domain in domains {
            servers.askControl(below: domain, .v4) { reply in
                check.controlReplies[domain] = reply
                finishIfComplete()
            }
        }
    }

    /// Whether the control query below `com` has got a response without an error.
    private var hasUplink: Bool { controlReplies[ResolverCheck.publicDomain]?.error == nil }

    /// Whether the control query below `com` has got SERVFAIL or no response. REFUSED says nothing about the uplink, because dnsmasq
    /// refuses any query while many wait for one zone's dead server.
    var showsLostUplink: Bool { controlReplies[ResolverCheck.publicDomain]?.mayBeZoneFailure == true }

    /// What the replies say about the failures of a name.
    func outcome(for name: String) -> Outcome {
        let domain: String = ResolverCheck.topLevelDomain(of: name)
        guard let witness = witnessReplies[domain] else { return .inconclusive }
        if !hasUplink || controlReplies[domain]?.error != nil { return .resolverFails }
        return witness.mayBeZoneFailure ? .resolverWorks : .inconclusive
    }
}
