/// The ways in which a target can be unwell without being down.
public struct TargetWarnings: OptionSet, Sendable {
    public let rawValue: UInt8

    public static let unreliable: TargetWarnings = TargetWarnings(rawValue: 1)
    public static let slow: TargetWarnings = TargetWarnings(rawValue: 2)
    /// A minority of the probers has lost it.
    public static let partial: TargetWarnings = TargetWarnings(rawValue: 4)
    public static let certificate: TargetWarnings = TargetWarnings(rawValue: 8)
    /// One of its addresses fails, or its requests for gzip do.
    public static let fallback: TargetWarnings = TargetWarnings(rawValue: 16)

    public static let all: TargetWarnings = [.unreliable, .slow, .partial, .certificate, .fallback]
    /// Each with its name in metrics and documents.
    public static let kinds: [(kind: TargetWarnings, label: String)] = [
        (.unreliable, "unreliable"), (.slow, "slow"), (.partial, "partial"), (.certificate, "certificate"), (.fallback, "fallback"),
    ]

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    public var labels: [String] { TargetWarnings.kinds.filter { contains($0.kind) }.map(\.label) }
}

/// Why a voter is no full prober. The raw values are stored.
public enum ProberTrouble: UInt8, Equatable, Sendable, CaseIterable {
    /// It reaches almost no targets, and others reach more.
    case isolated = 1
    /// It lacks the CPU or the descriptors for its probes.
    case overloaded = 2
    /// Its node is up, and reports no results.
    case notReady = 3

    public var label: String {
        switch self {
        case .isolated: "isolated"
        case .overloaded: "overloaded"
        case .notReady: "not_ready"
        }
    }
}
