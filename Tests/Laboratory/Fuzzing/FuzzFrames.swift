import WireFormat

/// The cluster port reads the same frames however they are split, and what it decodes survives being encoded again.
///
/// Frames carry log entries and snapshots as plain bytes, so some variants go straight to a decoder.
func fuzz(_ input: FuzzInput) {
    switch input.variant {
    case 1: checkRoundTrip(input.bytes, FrameCoding.decode, FrameCoding.encode)
    case 2: checkRoundTrip(input.bytes, HealthRoundCoding.decode) { HealthRoundCoding.encode($0) }
    case 3: checkRoundTrip(input.bytes, SnapshotCoding.decode, SnapshotCoding.encode)
    default:
        let limit: Int = input.variant == 0 ? WireLimits.frameBytes : input.variant
        for case .success(let frame) in input.readBothWays({ frames(in: $0, limit: limit) }) {
            require(frame.count <= limit, "a frame exceeds the limit")
            checkRoundTrip(frame, FrameCoding.decode, FrameCoding.encode)
        }
    }
}

private func frames(in pieces: [[UInt8]], limit: Int) -> [Result<[UInt8], FrameDecoder.Failure>] {
    var decoder: FrameDecoder = FrameDecoder(limit: limit)
    var results: [Result<[UInt8], FrameDecoder.Failure>] = []
    do {
        for piece in pieces {
            decoder.add(piece)
            while let frame = try decoder.next() { results.append(.success(frame)) }
        }
        try decoder.checkEnd()
    } catch {
        results.append(.failure(error))
    }
    return results
}

/// - Returns: whether the bytes are accepted.
@discardableResult private func checkRoundTrip<Value: Equatable>(
    _ bytes: [UInt8], _ decode: ([UInt8]) throws -> Value, _ encode: (Value) -> [UInt8]
) -> Bool {
    guard case .success(let value) = Result(catching: { try decode(bytes) }) else { return false }
    do {
        let again: Value = try decode(encode(value))
        require(again == value, "\(value)\ncomes back as\n\(again)")
        return true
    } catch {
        fatalError("\(value)\ndoes not come back: \(error)")
    }
}
