/// One input of libFuzzer. Its first byte says how the rest is split, and its second selects a variant of the target.
struct FuzzInput {
    let variant: Int
    let bytes: [UInt8]
    private let pieceBytes: Int

    init?(_ all: UnsafeBufferPointer<UInt8>) {
        guard all.count >= 2 else { return nil }
        (pieceBytes, variant, bytes) = (1 + Int(all[0]), Int(all[1]), Array(all[2...]))
    }

    /// Each has its own allocation, so that the sanitizer sees a read beyond it.
    var pieces: [[UInt8]] { stride(from: 0, to: bytes.count, by: pieceBytes).map { Array(bytes[$0...].prefix(pieceBytes)) } }

    /// Reads the bytes at once and in pieces, and requires the same result.
    @discardableResult func readBothWays<Result: Equatable>(_ read: ([[UInt8]]) -> Result) -> Result {
        let (whole, split): (Result, Result) = (read([bytes]), read(pieces))
        require(whole == split, "at once: \(whole); in pieces of \(pieceBytes): \(split)")
        return whole
    }
}

/// Unlike `precondition`, it keeps its message in an optimised build.
func require(_ condition: Bool, _ message: @autoclosure () -> String) {
    if !condition { fatalError(message()) }
}

/// Each target defines `fuzz`.
@_cdecl("LLVMFuzzerTestOneInput") public func testOneInput(_ bytes: UnsafePointer<UInt8>?, _ count: Int) -> Int32 {
    if let input = FuzzInput(UnsafeBufferPointer(start: bytes, count: count)) { fuzz(input) }
    return 0
}
