/// What is known of a name.
public enum Resolution: Equatable, Sendable {
    /// At least one address, the best first. The order stays the same when a name server rotates its records.
    case addresses([NetworkAddress])
    /// The name does not exist, or has no address of the chosen family. That is a failure of the target.
    case notFound
    /// The name's queries keep failing, for this reason, although the resolver works. That is a failure of the target.
    case broken(String)
    /// The resolver failed, for this reason, and no earlier address is known. The probe has no result.
    case unavailable(String)
}

/// Which addresses of a name a probe wants.
public enum AddressChoice: Equatable, Sendable {
    case any
    /// Both families, with this one first. The order is reversed if this family has no route, or if only its lookup failed.
    case prefer(Family)
    case only(Family)

    public enum Family: Sendable, CaseIterable {
        case v4, v6
    }

    var families: [Family] {
        switch self {
        case .any, .prefer(.v6): [.v6, .v4]
        case .prefer(.v4): [.v4, .v6]
        case .only(let family): [family]
        }
    }
}

/// The outcome of a query for one family's addresses.
enum Reply: Equatable {
    case found([NetworkAddress], ttlSeconds: UInt32)
    case noData
    case noName
    case failed(String)

    static let serverFailure: Reply = .failed("the DNS resolver responded with SERVFAIL")
    static let refusal: Reply = .failed("the DNS resolver responded with REFUSED")
    static let silence: Reply = .failed(NameServers.noResponse)
    /// Counts as `silence`, and differs only in its words.
    static let silenceOverTCP: Reply = .failed("the DNS resolver truncates a response, and does not respond over TCP")

    var isSilence: Bool { self == .silence || self == .silenceOverTCP }
    /// Whether a broken zone can cause this reply. Other errors, such as REFUSED, come from the resolver itself.
    var mayBeZoneFailure: Bool { self == .serverFailure || self == .silence }
    var isFound: Bool { if case .found = self { true } else { false } }
    var error: String? { if case .failed(let error) = self { error } else { nil } }
}
