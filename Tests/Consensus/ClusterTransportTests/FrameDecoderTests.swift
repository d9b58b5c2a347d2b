import ClusterHarness
import Testing

@testable import ClusterTransport

struct FrameDecoderTests {
    private func frames(in parts: [ArraySlice<UInt8>], limit: Int) throws -> [[UInt8]] {
        var decoder = FrameDecoder(limit: limit)
        var frames: [[UInt8]] = []
        for part in parts {
            decoder.add(Array(part))
            while let frame = try decoder.next() { frames.append(frame) }
        }
        try decoder.checkEnd()
        return frames
    }

    @Test func `frames are cut wherever the bytes are split`() throws {
        let whole: [UInt8] = [0, 0, 0, 2, 7, 8, 0, 0, 0, 0, 0, 0, 0, 1, 9]
        for split in 0...whole.count { #expect(try frames(in: [whole[..<split], whole[split...]], limit: 2) == [[7, 8], [], [9]]) }
    }

    @Test func `random frames in random parts arrive as they were framed`() throws {
        for seed: UInt64 in 0..<200 {
            var random = SeededNumbers(seed: seed)
            let sent = (0..<8).map { [UInt8](repeating: $0, count: .random(in: 0...600, using: &random)) }
            let whole = sent.flatMap(FrameDecoder.framed)
            let cuts = (0..<seed % 40).map { _ in Int.random(in: 0...whole.count, using: &random) }.sorted()
            let parts = zip([0] + cuts, cuts + [whole.count]).map { whole[$0..<$1] }
            try #require(try frames(in: parts, limit: 600) == sent, "seed \(seed)")
        }
    }

    @Test func `a length above the limit is refused at the prefix`() {
        #expect(throws: FrameDecoder.Failure.oversized(length: 3, limit: 2)) { try frames(in: [[0, 0, 0, 3]], limit: 2) }
        #expect(throws: FrameDecoder.Failure.oversized(length: 4_294_967_295, limit: 2)) {
            try frames(in: [[0xFF, 0xFF, 0xFF, 0xFF]], limit: 2)
        }
    }

    @Test func `an end within a frame is told from an end between frames`() {
        #expect(throws: FrameDecoder.Failure.truncated(bytes: 5)) { try frames(in: [[0, 0, 0, 3, 1]], limit: 10) }
    }
}
