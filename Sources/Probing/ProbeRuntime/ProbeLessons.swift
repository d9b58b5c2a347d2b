/// What the probes of one target pass on to its next ones. No lesson lasts while the probes fail, because it may be their cause.
public struct ProbeLessons: Sendable {
    public var compression: CompressionChoice = CompressionChoice()
    /// Set once its body has not fitted into the memory for checks: the body's size, and since when it has not been checked.
    public var largeBody: (bytes: Int, since: ContinuousClock.Instant)?
}

/// Decides whether a target is asked for a compressed response.
///
/// Compression can hold back a stream with its headers, and a server's compressor can fail in any way. So each failed request for
/// compression is followed by plain ones. But a large page on a slow link arrives in time only with compression. So failing probes take
/// the two ways in turn, and the way that succeeds stays.
public struct CompressionChoice: Sendable {
    /// Whether the next probe asks for compression.
    public private(set) var isAllowed: Bool = true
    private var plainSuccessesLeft: Int32 = 0
    private var wasLastPlainSuccess: Bool = false
    /// The position in `pauses` for the next failure.
    private var level: UInt8 = 0

    /// In successful probes. The first pause is short, because most failures have another cause. It outlasts the longest recovery.
    private static let pauses: [Int32] = [20, 1_000, 20_000]

    public mutating func succeeded() {
        guard !isAllowed else { return self = CompressionChoice() }
        plainSuccessesLeft -= 1
        (isAllowed, wasLastPlainSuccess) = (plainSuccessesLeft == 0, true)
    }

    /// A request has failed.
    ///
    /// - Parameter isLikelyCause: the response was compressed, and has timed out or does not decode.
    public mutating func failed(isLikelyCause: Bool) {
        // A plain request that has just worked gets a second try. Otherwise a broken compressor would make two failures of each one.
        (isAllowed, wasLastPlainSuccess) = (!isAllowed && !wasLastPlainSuccess, false)
        guard plainSuccessesLeft == 0 else { return }
        let position: Int = min(max(Int(level), isLikelyCause ? 1 : 0), Self.pauses.count - 1)
        (plainSuccessesLeft, level) = (Self.pauses[position], UInt8(position + 1))
    }
}
