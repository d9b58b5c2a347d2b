import Foundation
import JSONText
import RaftCore
import Testing

/// Compares with Foundation's encoder, whose bytes the documents keep.
struct JSONTextTests {
    /// A value that uses each way in which a type can talk to an encoder.
    private indirect enum Value: Encodable {
        case null, nothing
        case plain(any Encodable)
        case array([Value])
        case object([(key: String, value: Value)])
        /// Two values that add their members to one object.
        case joined(Value, Value)

        struct Key: CodingKey {
            let stringValue: String
            var intValue: Int? { nil }

            init(stringValue: String) { self.stringValue = stringValue }
            init?(intValue: Int) { nil }
        }

        func encode(to encoder: any Encoder) throws {
            switch self {
            case .nothing: break
            case .null:
                var container = encoder.singleValueContainer()
                try container.encodeNil()
            case .plain(let value):
                var container = encoder.singleValueContainer()
                try container.encode(value)
            case .array(let values):
                var container = encoder.unkeyedContainer()
                for value in values { try container.encode(value) }
            case .object(let members):
                var container = encoder.container(keyedBy: Key.self)
                for (key, value) in members { try container.encode(value, forKey: Key(stringValue: key)) }
            case .joined(let first, let second):
                try first.encode(to: encoder)
                try second.encode(to: encoder)
            }
        }
    }

    /// Its synthesised conformance uses nested containers, and leaves out what is nil.
    private enum Synthesised: Encodable {
        case bare
        case full(z: Int, a: String?, m: Bool?, inner: [String: UInt8], number: Double?)
    }

    private struct Generator {
        var random: RandomSource

        private static let pieces = [
            "a", "b", "B", "_", "1", "10", "label_name", "/", "\"", "\\", "\n", "\t", "\r", "\u{0}", "\u{8}", "\u{C}", "\u{1B}", "\u{7F}",
            "\u{85}", "ß", "\u{2028}", "😀", " ", ":", ",", "{", "]",
        ]

        mutating func number(_ bound: Int) -> Int { Int(random.number(below: UInt64(bound))) }
        mutating func text() -> String { (0..<number(5)).map { _ in Self.pieces[number(Self.pieces.count)] }.joined() }

        mutating func object(depth: Int, prefix: String = "") -> Value {
            var keys: [String] = []
            for _ in 0..<number(7) { if case let key = prefix + text(), !keys.contains(key) { keys.append(key) } }
            return .object(keys.map { ($0, value(depth: depth + 1)) })
        }

        mutating func value(depth: Int) -> Value {
            let bits = random.number(below: .max)
            switch number(depth < 4 ? 16 : 11) {
            case 0: return [.null, .nothing, .plain(true), .plain(false)][number(4)]
            case 1: return .plain(Int64(bitPattern: bits) >> number(64))
            case 2: return .plain(bits >> number(64))
            case 3: return .plain(Double(bitPattern: bits).isFinite ? Double(bitPattern: bits) : -0.0)
            case 4: return .plain(Double(number(100_000)) / [1, 8, 1_000, 1e-12][number(4)])
            case 5: return .plain(Float(number(1_000)) / 10)
            case 6: return .plain(Data(text().utf8))
            case 7: return .plain(Synthesised.bare)
            case 8: return .plain(Synthesised.full(z: number(9), a: bits & 1 == 0 ? nil : text(), m: nil, inner: [text(): 1], number: 0.5))
            case 9, 10: return .plain(text())
            case 11, 12: return .array((0..<number(4)).map { _ in value(depth: depth + 1) })
            case 13: return .joined(object(depth: depth, prefix: "y"), object(depth: depth, prefix: "x"))
            default: return object(depth: depth)
            }
        }
    }

    private static func foundation(_ value: Value, _ format: JSONEncoder.OutputFormatting = []) throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = format.union([.sortedKeys, .withoutEscapingSlashes])
        return Array(try encoder.encode(value))
    }

    @Test func `random values have the bytes that Foundation gives them, also when indented`() throws {
        for seed in UInt64(0)..<500 {
            var generator = Generator(random: RandomSource(seed: seed))
            let value = generator.object(depth: 0)
            let bytes = try JSONText.encode(value)
            let compact = try Self.foundation(value)
            try #require(bytes == compact, "seed \(seed): \(String(decoding: bytes, as: UTF8.self))")
            // Foundation puts a blank line into an empty container.
            let pretty = try Self.foundation(value, .prettyPrinted)
            let expected = Array(pretty.split(separator: UInt8(ascii: "\n")).joined(separator: [UInt8(ascii: "\n")]))
            for json in [bytes, pretty] { try #require(Array(JSONText.indented(json) { $0 }.utf8) == expected, "seed \(seed)") }
        }
    }

    @Test(arguments: [Double.nan, .infinity, -.infinity]) func `a number that is not finite is refused`(number: Double) {
        #expect(throws: EncodingError.self) { try JSONText.encode([number]) }
    }

    @Test func `only the strings that have more than printable ASCII are rewritten`() {
        let text = JSONText.indented(Array("[\"a\\\"\",\"\u{7F}\",\"ä\"]".utf8)) { "<\($0.utf8.count)>" }
        #expect(text == "[\n  \"a\\\"\",\n  <3>,\n  <4>\n]")
    }
}
