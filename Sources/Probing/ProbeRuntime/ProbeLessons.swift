import NameResolution

/// What a target's probes have learned for its next probes, such as which address works. When probes keep failing, a learned choice is
/// given up, because it may be the cause of the failures.
public struct ProbeLessons: Sendable {
    public var compression: CompressionChoice = CompressionChoice()
    /// Set once the target's body has not fitted into the memory for checks: the body's size, and since when it has not been checked.
    public var largeBody: (bytes: Int, since: ContinuousClock.Instant)?
    /// The route that won the last `AddressRace`. The next probe tries it first.
    var lastWinners: [Hop] = []
    /// The state of the target's alternative addresses, and of gzip if probes avoid it; nil while the target has no such alternative.
    var survey: FallbackSurvey?
    /// Whether the server's connections can safely end with a reset; nil until `SocketCloser` has tested that, and again after a failed
    /// probe.
    var closing: SocketCloser.Lesson?
    public internal(set) var greeting: ServerGreeting = ServerGreeting()
    /// The names that the latest failed probe has looked up.
    var doubtedNames: [String] = []
    /// When the latest probe began that was the last chance to prevent a page.
    public internal(set) var lastChance: ContinuousClock.Instant?
    /// The most recently probed address comes last.
    var databases: [(address: NetworkAddress, tls: TLSAttempts)] = []
}

/// Decides whether a target is asked for a compressed response.
///
/// Compression can delay a streamed response, including its headers, and a server's compressor can be broken. So a failed request with
/// compression is followed by one without. But a large page on a slow link arrives in time only with compression. So failing probes
/// alternate between the two, and keep the choice that succeeds. A healthy target returns to compression only after a `TrialProbe` has
/// tested it.
public struct CompressionChoice: Sendable {
    /// Whether the next probe asks for compression.
    public private(set) var isAllowed: Bool = true
    private var wasLastPlainSuccess: Bool = false

    public mutating func succeeded() { wasLastPlainSuccess = !isAllowed }

    /// Records a failed request, and chooses whether the next one asks for compression.
    public mutating func failed() {
        // Plain requests that have just worked get a second try. Otherwise a broken compressor would turn each single failure into two.
        isAllowed = !isAllowed && !wasLastPlainSuccess
        wasLastPlainSuccess = false
    }
}
