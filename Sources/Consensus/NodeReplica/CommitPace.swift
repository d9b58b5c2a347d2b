/// The durations of a leader's latest commits. They determine how old a view the leader may still serve.
///
/// Only one round is in flight at a time. A round becomes the view one commit after it was proposed, and the next round replaces it one
/// commit later. So on slow disks, the view's age reaches twice the duration of a commit.
struct CommitPace: Equatable, Sendable {
    /// The durations of the latest commits, oldest first.
    private var durations: [Duration] = []

    private static let remembered = 4
    /// The limit on a view's age is this multiple of the slowest recent commit's duration. A view normally reaches twice that duration, and
    /// the rest is a margin.
    private static let commitsPerLimit = 3
    /// The highest age limit that slow commits can cause, as a multiple of the usual limit.
    private static let mostUsualLimits = 5

    mutating func committed(after duration: Duration) { durations = durations.suffix(CommitPace.remembered) + [duration] }

    /// The maximum age of a view that may be served.
    ///
    /// - Parameter usual: the limit while commits are fast.
    func serveLimit(usual: Duration) -> Duration { CommitPace.limit(durations.suffix(CommitPace.remembered), usual: usual) }

    /// What `serveLimit` returned before the latest commit was recorded.
    func formerServeLimit(usual: Duration) -> Duration { CommitPace.limit(durations.dropLast(), usual: usual) }

    private static func limit(_ durations: ArraySlice<Duration>, usual: Duration) -> Duration {
        min(max(usual, (durations.max() ?? .zero) * commitsPerLimit), usual * mostUsualLimits)
    }
}
