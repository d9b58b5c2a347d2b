import DNSMessages
import Testing

@testable import NameResolution

/// `Acceptance/test_dns_records.py` compares the text of each record type with blackbox_exporter's.
struct ParsingTests {
    @Test func searchDomainsFollowResolvConf() {
        let cases: [(text: String, host: String, expected: [String])] = [
            ("", "db", ["db.site", "db"]), ("search a b. # c", "db", ["db.a", "db.b", "db"]), ("search a", "db.x", ["db.x", "db.x.a"]),
            ("search a\r\noptions rotate ndots:5", "db.x", ["db.x.a", "db.x"]), ("search a\ndomain b", "db", ["db.b", "db"]),
            ("search . a a", "db", ["db", "db.a"]), ("search a", "db.", ["db."]),
        ]
        for (text, host, expected) in cases {
            #expect(ResolverConfiguration(Array(text.utf8), hostname: "node.site").candidates(for: host) == expected)
        }
    }

    @Test func noiseInTheFilesSpoilsNoOtherLine() {
        var random = Seeded()
        let words = ["search", "nameserver", "options", "ndots:", "-1", "::1", "%", ".", "#", " ", " ", "\t", "\n", "\0", "é", "127.0.0.9"]
        for _ in 0..<200 {
            let noise = (0..<30).compactMap { _ in words.randomElement(using: &random) }.joined()
            let text = Array("nameserver ::1\n\(noise)\n127.0.0.2\tDB. # ".utf8) + [0xFF]
            let configuration = ResolverConfiguration(text)
            #expect(configuration.servers[0] == "[::1]:53" && configuration.candidates(for: "db").contains("db"))
            #expect(HostsFile(text).addresses(of: "db").map(Resolution.addresses) == found("127.0.0.2"))
        }
    }

    @Test func anyRecordIsPrintableOrMalformed() {
        var random = Seeded()
        var (printed, malformed) = (0, 0)
        let common: [UInt8] = [0, 0, 0, 1, 1, 2, 4, 12, 23, 0xC0, 0xFF]
        for round in 0..<12_000 {
            let (type, size) = (round % 3 == 0 ? round / 3 % 262 : round / 3 % 66, UInt8.random(in: 0...24, using: &random))
            var bytes: [UInt8] = [
                0, 0, 0x80, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, UInt8(type / 256), UInt8(type % 256), 0, 1, 0, 0, 0, 9, 0, size,
            ]
            bytes += (0..<size).compactMap { _ in common.randomElement(using: &random) }
            bytes[.random(in: bytes.indices, using: &random)] = .random(in: 0...255, using: &random)
            if round % 7 == 0 { bytes.removeLast(.random(in: 0...bytes.count, using: &random)) }
            guard let message = DNSMessage(bytes), let text = message.answers.first.flatMap(message.text(of:)) else {
                malformed += 1
                continue
            }
            printed += 1
            if text.utf8.contains(where: { $0 > 0x7E || ($0 < 0x20 && $0 != 9 && $0 != 10) }) { Issue.record("round \(round): \(text)") }
        }
        #expect(min(printed, malformed) > 1_000)
    }

    private struct Seeded: RandomNumberGenerator {
        var state: UInt64 = 1

        mutating func next() -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return state ^ state >> 32
        }
    }
}
