/// How long a leader's latest commits took, and so how old a view it may serve.
///
/// One round is in flight at a time. So on slow disks a view is two commits old before the next one replaces it.
struct CommitPace: Equatable, Sendable {
    /// Oldest first.
    private var durations: [Duration] = []

    private static let remembered = 4
    /// Two commits and a margin.
    private static let commitsPerLimit = 3
    /// The cap, in multiples of the usual limit.
    private static let mostUsualLimits = 5

    mutating func committed(after duration: Duration) { durations = durations.suffix(CommitPace.remembered) + [duration] }

    /// - Parameter usual: the limit while commits are quick.
    func serveLimit(usual: Duration) -> Duration { CommitPace.limit(durations.suffix(CommitPace.remembered), usual: usual) }

    /// The limit that held while the last commit was in flight.
    func formerServeLimit(usual: Duration) -> Duration { CommitPace.limit(durations.dropLast(), usual: usual) }

    private static func limit(_ durations: ArraySlice<Duration>, usual: Duration) -> Duration {
        min(max(usual, (durations.max() ?? .zero) * commitsPerLimit), usual * mostUsualLimits)
    }
}
