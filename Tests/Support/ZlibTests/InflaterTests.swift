import Testing
import Zlib

struct InflaterTests {
    private let text = Array((0..<3_000).map { String($0 % 700) }.joined().utf8)

    private func inflate(_ bytes: [UInt8], _ format: Inflater.Format, piece: Int, step: Int) throws -> [UInt8]? {
        let inflater = try Inflater(format)
        var output: [UInt8] = []
        for start in stride(from: 0, to: bytes.count, by: piece) {
            var input = bytes[start...].prefix(piece)
            var part: [UInt8]
            repeat {
                part = try inflater.inflate(&input, maximumCount: step)
                output += part
            } while part.count == step
        }
        return inflater.isComplete ? output : nil
    }

    @Test(arguments: [1, 100, 100_000], [1, 64, 100_000])
    func theResultDoesNotDependOnPiecesOrSteps(piece: Int, step: Int) throws {
        let member = try gzip(text)
        #expect(try inflate(member + member, .gzip, piece: piece, step: step) == text + text)
        #expect(try inflate(Array(member.dropFirst(10)), .deflate, piece: piece, step: step) == text)
        #expect(try inflate(member.dropLast(), .gzip, piece: piece, step: step) == nil)
        #expect(throws: ZlibError.self) { try inflate(member.dropLast() + [1], .gzip, piece: piece, step: step) }
    }
}
