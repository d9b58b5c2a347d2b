public import NameResolution

/// Spaces out the TLS handshakes with a database while they keep failing, because the server counts each failure as an error. It skips no
/// probe after the first failure, then 3, then 15, and so on up to a limit.
public struct TLSAttempts: Equatable, Sendable {
    private let mostSkipped: Int
    private var skippedAfterNextFailure: Int = 0
    private var leftToSkip: Int = 0

    public init(mostSkipped: Int = 1_023) { self.mostSkipped = mostSkipped }

    /// Counts a probe, and returns whether it tries TLS.
    public mutating func takeTurn() -> Bool {
        defer { leftToSkip = max(0, leftToSkip - 1) }
        return leftToSkip == 0
    }

    public mutating func failed() {
        leftToSkip = skippedAfterNextFailure
        skippedAfterNextFailure = min(mostSkipped, 4 * skippedAfterNextFailure + 3)
    }

    public mutating func succeeded() { self = TLSAttempts(mostSkipped: mostSkipped) }
}

extension ProbeLessons {
    private static let maximumDatabases: Int = 32

    /// The attempts at one address. They are separate, because TLS may be broken on only one server of a name.
    public subscript(tlsAt address: NetworkAddress) -> TLSAttempts {
        get { databases.first { $0.address == address }?.tls ?? TLSAttempts() }
        set { databases = databases.filter { $0.address != address }.suffix(Self.maximumDatabases - 1) + [(address, newValue)] }
    }
}
