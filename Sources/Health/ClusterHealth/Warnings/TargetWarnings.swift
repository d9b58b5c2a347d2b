/// The kinds of warning about a target. Only `certificate` is raised while the target is down.
public struct TargetWarnings: OptionSet, Sendable {
    public let rawValue: UInt8

    public static let unreliable: TargetWarnings = TargetWarnings(rawValue: 1)
    public static let slow: TargetWarnings = TargetWarnings(rawValue: 2)
    /// A minority of the probers has lost the target.
    public static let partial: TargetWarnings = TargetWarnings(rawValue: 4)
    public static let certificate: TargetWarnings = TargetWarnings(rawValue: 8)
    /// One of the target's addresses fails, or requests for a gzip response fail.
    public static let fallback: TargetWarnings = TargetWarnings(rawValue: 16)

    public static let all: TargetWarnings = [.unreliable, .slow, .partial, .certificate, .fallback]
    /// Each kind of warning, with its name in metrics and API documents.
    public static let kinds: [(kind: TargetWarnings, label: String)] = [
        (.unreliable, "unreliable"), (.slow, "slow"), (.partial, "partial"), (.certificate, "certificate"), (.fallback, "fallback"),
    ]

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    public var labels: [String] { TargetWarnings.kinds.filter { contains($0.kind) }.map(\.label) }
}

/// Why a voter does not fully work as a prober. The raw values are stored.
public enum ProberTrouble: UInt8, Equatable, Sendable, CaseIterable {
    /// The prober reaches almost no targets, while other probers reach more.
    case isolated = 1
    /// The prober lacks the CPU or the file descriptors for its probes.
    case overloaded = 2
    /// The prober's node is up, but reports no results.
    case notReady = 3

    public var label: String {
        switch self {
        case .isolated: "isolated"
        case .overloaded: "overloaded"
        case .notReady: "not_ready"
        }
    }
}
