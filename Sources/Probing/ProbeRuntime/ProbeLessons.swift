/// What the probes of one target pass on to its next probes. No lesson outlasts failing probes, because the lesson may be their cause.
public struct ProbeLessons: Sendable {
    public var compression: CompressionChoice = CompressionChoice()
    /// Set once the target's body has not fitted into the memory for checks: the body's size, and since when it has not been checked.
    public var largeBody: (bytes: Int, since: ContinuousClock.Instant)?
    /// The route that won the last `AddressRace`. The next probe tries it first.
    var lastWinners: [Hop] = []
    /// Nil while the target has no fallback.
    var survey: FallbackSurvey?
    /// What `SocketCloser` has learned about the server; nil until a trial has ended.
    var closing: SocketCloser.Lesson?
    /// The names that the latest failed probe has looked up.
    var doubtedNames: [String] = []
}

/// Decides whether a target is asked for a compressed response.
///
/// Compression can hold back a stream with its headers, and a server's compressor can fail in any way. So each failed request for
/// compression is followed by plain ones. But a large page on a slow link arrives in time only with compression. So failing probes take
/// the two ways in turn, and the way that succeeds stays. Only a `Visit` returns a healthy target to compression.
public struct CompressionChoice: Sendable {
    /// Whether the next probe asks for compression.
    public private(set) var isAllowed: Bool = true
    private var wasLastPlainSuccess: Bool = false

    public mutating func succeeded() { wasLastPlainSuccess = !isAllowed }

    /// Records a failed request, and chooses whether the next one asks for compression.
    public mutating func failed() {
        // Plain requests that have just worked get a second try. Otherwise a broken compressor would turn each single failure into two.
        (isAllowed, wasLastPlainSuccess) = (!isAllowed && !wasLastPlainSuccess, false)
    }
}
