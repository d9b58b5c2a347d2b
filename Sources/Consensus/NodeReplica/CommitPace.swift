/// The durations of a leader's latest commits. They determine how old a view the leader may still serve.
///
/// Only one round is in flight at a time. A round takes one commit to become the view, and the next round takes another commit to replace
/// it. So on slow disks, a view reaches the age of two commits.
struct CommitPace: Equatable, Sendable {
    /// The durations of the latest commits, oldest first.
    private var durations: [Duration] = []

    private static let remembered = 4
    /// The age limit allows for this many slow commits: two because a view gets that old, and one as a margin.
    private static let commitsPerLimit = 3
    /// The highest age limit that slow commits can cause, as a multiple of the usual limit.
    private static let mostUsualLimits = 5

    mutating func committed(after duration: Duration) { durations = durations.suffix(CommitPace.remembered) + [duration] }

    /// The maximum age of a view that may be served.
    ///
    /// - Parameter usual: the limit while commits are fast.
    func serveLimit(usual: Duration) -> Duration { CommitPace.limit(durations.suffix(CommitPace.remembered), usual: usual) }

    /// The result that `serveLimit` had while the last commit was in flight.
    func formerServeLimit(usual: Duration) -> Duration { CommitPace.limit(durations.dropLast(), usual: usual) }

    private static func limit(_ durations: ArraySlice<Duration>, usual: Duration) -> Duration {
        min(max(usual, (durations.max() ?? .zero) * commitsPerLimit), usual * mostUsualLimits)
    }
}
