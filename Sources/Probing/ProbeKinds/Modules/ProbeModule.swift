public import ProbeOptions
public import ProbeRuntime

/// A kind of probe with its options.
public final class ProbeModule: Sendable {
    /// Such as `http`.
    public let prober: String
    public let kind: any ProbeKind
    /// Nil when the module sets none.
    public let timeout: Duration?
    /// What a target may echo, and no detail may show.
    public let secrets: [Secret]
    let maySendCredentials: Bool

    init(prober: String, kind: any ProbeKind, timeout: Duration? = nil, secrets: [Secret] = [], maySendCredentials: Bool = false) {
        self.maySendCredentials = maySendCredentials
        self.prober = prober
        self.kind = kind
        self.timeout = timeout
        self.secrets = secrets
    }
}

/// Why this node cannot run a target's module.
public struct ModuleUnavailable: Error, Equatable, Sendable, CustomStringConvertible {
    /// Whether the module is defined, but cannot be used.
    public let isDefined: Bool
    public let description: String
    /// As `OptionError.isLocal`.
    public var isLocal: Bool = false
}
