public import NameResolution

/// What the probes have learned about one address of a database, so that they rarely repeat what the server counts as an error.
public struct DatabaseLessons: Sendable {
    public var tls: Attempts = Attempts(mostSkipped: 1_023)
    /// MySQL blocks an address after 100 connections without a login, so few are skipped.
    public var login: Attempts = Attempts(mostSkipped: 19)
    /// When the server last refused the probe's account.
    public var refusedAt: ContinuousClock.Instant?
    /// Whether the server was full at the last login that got a response.
    public var wasFull: Bool = false

    /// Spaces out an attempt that keeps failing. It skips no probe after the first failure, then 3, then 15, and so on up to a limit.
    public struct Attempts: Sendable {
        private let mostSkipped: Int
        private var skippedAfterNextFailure: Int = 0
        private var leftToSkip: Int = 0

        fileprivate init(mostSkipped: Int) { self.mostSkipped = mostSkipped }

        /// Counts a probe, and returns whether it makes the attempt.
        public mutating func takeTurn() -> Bool {
            defer { leftToSkip = max(0, leftToSkip - 1) }
            return leftToSkip == 0
        }

        public mutating func failed() {
            leftToSkip = skippedAfterNextFailure
            skippedAfterNextFailure = min(mostSkipped, 4 * skippedAfterNextFailure + 3)
        }

        public mutating func succeeded() { self = Attempts(mostSkipped: mostSkipped) }
    }

    public init() {}
}

extension ProbeLessons {
    private static let maximumDatabases: Int = 32

    /// The lessons about one address. They are separate, because an account may exist on one server of a name, or only for IPv4.
    public subscript(database address: NetworkAddress) -> DatabaseLessons {
        get { databases.first { $0.address == address }?.lessons ?? DatabaseLessons() }
        set { databases = databases.filter { $0.address != address }.suffix(Self.maximumDatabases - 1) + [(address, newValue)] }
    }
}
