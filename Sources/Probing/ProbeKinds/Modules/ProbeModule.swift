public import ProbeOptions
public import ProbeRuntime

/// A kind of probe with its options.
public final class ProbeModule: Sendable {
    /// The name of the kind of probe, such as `http`.
    public let prober: String
    public let kind: any ProbeKind
    /// Nil when the module sets none.
    public let timeout: Duration?
    /// The module's secrets. A target may echo them, so they are masked in a result's detail.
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
    /// Whether the only cause is a file that this machine cannot read (`OptionError.isLocal`).
    public var isLocal: Bool = false
}
