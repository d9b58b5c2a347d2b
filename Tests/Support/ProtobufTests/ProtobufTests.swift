import Protobuf
import Testing

/// The limits of the reader. `GoogleProtobufTests` compares seeded messages of every type with another implementation.
@Suite struct ProtobufTests {
    /// `message Tree { uint64 number = 1; string text = 2; repeated Tree children = 3; repeated uint32 list = 4; }`
    private struct Tree: ProtobufMessage {
        var number: UInt64 = 0
        var text: String = ""
        var children: [Tree] = []
        var list: [UInt32] = []
        var unknownFields: [UInt8] = []

        mutating func read(tag: UInt32, from reader: inout ProtobufReader) throws(MalformedProtobuf) -> Bool {
            switch tag {
            case 0x08: number = try reader.uint64()
            case 0x12: text = try reader.string()
            case 0x1a: children.append(try reader.message())
            case 0x22: try reader.packed(&list) { reader throws(MalformedProtobuf) in try reader.uint32() }
            default: return false
            }
            return true
        }

        /// The tests write only children and unknown fields.
        func write(to writer: inout ProtobufWriter) {
            for child in children {
                writer.tag(0x1a)
                writer.message(child)
            }
        }
    }

    private static let nineFullBytes: [UInt8] = Array(repeating: 0xff, count: 9)
    private static let malformed: [([UInt8], MalformedProtobuf)] = [
        ([0x08], .truncated), ([0x08, 0x80], .truncated), ([0x12, 2, 0x61], .truncated), ([0x29, 1, 2, 3, 4, 5, 6, 7], .truncated),
        ([0x2d, 1, 2, 3], .truncated), ([0x2b], .truncated), ([0x12] + nineFullBytes + [1], .truncated),
        // The input has the missing bytes, but the enclosing field does not.
        ([0x1a, 1, 0x08, 1], .truncated), ([0x1a, 2, 0x12, 1, 0x61], .truncated), ([0x22, 1, 0x80, 1], .truncated),
        ([0x08] + nineFullBytes + [0x80, 0], .overlongVarint),
        ([0, 0], .invalidTag), ([0x0e], .invalidTag), ([0x0f], .invalidTag), ([0x2c], .invalidTag), ([0x2b, 0x34], .invalidTag),
        ([0x88, 0x80, 0x80, 0x80, 0x10, 0], .invalidTag), ([0x88, 0x80, 0x80, 0x80, 0x80, 0, 0], .invalidTag),
        ([0x12, 1, 0xff], .invalidUTF8), ([0x12, 2, 0xc0, 0x80], .invalidUTF8), ([0x12, 3, 0xed, 0xa0, 0x80], .invalidUTF8),
    ]

    @Test(arguments: malformed)
    func `Malformed bytes are refused with the reason`(bytes: [UInt8], error: MalformedProtobuf) {
        #expect(throws: error) { try Tree(serializedBytes: bytes) }
    }

    @Test func `Messages and unknown groups nest 100 deep`() throws {
        var tree = Tree()
        for _ in 1..<100 { tree = Tree(children: [tree, Tree()]) }
        _ = try Tree(serializedBytes: tree.serializedBytes())
        #expect(throws: MalformedProtobuf.tooDeep) { _ = try Tree(serializedBytes: Tree(children: [tree]).serializedBytes()) }

        func groups(_ count: Int) -> [UInt8] { Array(repeating: 0x2b, count: count) + Array(repeating: 0x2c, count: count) }
        _ = try Tree(serializedBytes: groups(99) + groups(99))
        #expect(throws: MalformedProtobuf.tooDeep) { try Tree(serializedBytes: groups(100)) }
    }

    @Test func `Unknown fields are written last, byte for byte`() throws {
        let (padded, otherWireType, child): ([UInt8], [UInt8], [UInt8]) = ([0xa8, 0, 0x81, 0], [0x0a, 1, 7], [0x1a, 0])
        #expect(try Tree(serializedBytes: padded + child + otherWireType).serializedBytes() == child + padded + otherWireType)
    }

    @Test(arguments: [(127, [0x7f]), (128, [0x80, 1]), (16_383, [0xff, 0x7f]), (16_384, [0x80, 0x80, 1])] as [(Int, [UInt8])])
    func `A message's length has the shortest form`(count: Int, length: [UInt8]) {
        let content = [UInt8](repeating: 7, count: count)
        #expect(Tree(children: [Tree(unknownFields: content)]).serializedBytes() == [0x1a] + length + content)
    }
}
