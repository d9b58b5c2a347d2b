/// What the probes of one target pass on to its next ones.
public struct ProbeLessons: Sendable {
    public var compression: CompressionChoice = CompressionChoice()
    /// Set once its body has not fitted into the memory for checks: the body's size, and since when it has not been checked.
    public var largeBody: (bytes: Int, since: ContinuousClock.Instant)?
}

/// Decides whether a target is asked for a compressed response.
///
/// Compression can hold back a stream with its headers, and a server's compressor can fail in any way. So each failed request for
/// compression is followed by plain ones, and compression never causes the two failures in a row that lose a target.
public struct CompressionChoice: Sendable {
    private var plainSuccessesLeft: Int32 = 0
    /// The position in `pauses` for the next failure.
    private var level: UInt8 = 0

    /// In successful probes. The first pause is short, because most failures have another cause. It outlasts the longest recovery.
    private static let pauses: [Int32] = [20, 1_000, 20_000]

    public var isAllowed: Bool { plainSuccessesLeft == 0 }

    public mutating func succeeded(hasAsked: Bool) {
        if hasAsked { level = 0 } else { plainSuccessesLeft = max(0, plainSuccessesLeft - 1) }
    }

    /// A request for compression has failed.
    ///
    /// - Parameter isLikelyCause: the response was compressed, and has timed out or does not decode.
    public mutating func failed(isLikelyCause: Bool) {
        guard isAllowed else { return }
        let position: Int = min(max(Int(level), isLikelyCause ? 1 : 0), Self.pauses.count - 1)
        (plainSuccessesLeft, level) = (Self.pauses[position], UInt8(position + 1))
    }
}
