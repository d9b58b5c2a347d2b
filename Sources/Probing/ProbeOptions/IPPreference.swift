/// Which of a name's addresses a probe uses: `preferred_ip_protocol` and `ip_protocol_fallback`.
public struct IPPreference: Hashable, Sendable {
    public var preferred: Family
    /// Whether the other family is used when the name has no address of the preferred one.
    public var allowsFallback: Bool

    public enum Family: String, Sendable {
        case ip4, ip6
    }

    public init(preferred: Family = .ip6, allowsFallback: Bool = true) {
        self.preferred = preferred
        self.allowsFallback = allowsFallback
    }

    /// Reads `preferred_ip_protocol` and `ip_protocol_fallback`.
    ///
    /// - Parameter section: the prober's section of the module, such as `tcp`.
    public init(_ section: OptionSection) throws(OptionError) {
        let family = Family(rawValue: try section.string("preferred_ip_protocol") ?? "ip6")
        if family == nil { section.warn("preferred_ip_protocol", "is neither ip4 nor ip6. It counts as ip4, as in blackbox_exporter") }
        self.init(preferred: family ?? .ip4, allowsFallback: try section.bool("ip_protocol_fallback") ?? true)
    }
}
