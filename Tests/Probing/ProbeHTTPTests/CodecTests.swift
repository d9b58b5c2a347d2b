import Addresses
import ClusterHealth
import RaftCore
import Testing

@testable import ProbeHTTP

struct CodecTests {
    private static let ok = "HTTP/1.1 200 OK\r\n"
    private static let chunked = ok + "Transfer-Encoding: chunked\r\n"
    private static let http1: [(String, String)] = [
        ("\(ok)Content-Length: 2\r\n\r\nhi and more", "200 hi"), ("HTTP/1.0 200 OK\nX: 1\n\nhi", "200 X=1 hi"),
        ("HTTP/1.1 204\r\n\r\n", "204 "), ("HTTP/2  200  fine\r\n\r\n", "200 "), ("HTTP/1.1 101 Go\r\nUpgrade: a\r\n\r\nhi", "101 "),
        ("HTTP/1.1 100 Go\n\nHTTP/1.1 103\r\nX: 0\r\n\r\n\(ok)\r\nhi", "200 hi"),
        ("\(ok)X: 1\r\n\t2 \r\nA b: c\r\nE:\r\n\r\n", "200 X=1 2 "),
        ("\(ok)Content-Length: 2\r\ncontent-length: 2\r\n\r\nhi", "200 hi"),
        ("\(ok)Upgrade: h2\r\nConnection: Upgrade\r\n\r\nhi", "200 hi"),
        ("\(chunked)Content-Length: 9\r\n\r\n1 \r\nh\r\n2;a=b\ni\n\n0\r\nT: 1\r\n\r\n", "200 hi\n"),
        ("HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nhi", "200 hi"),
        ("", "closed"), (ok, "closed"), ("\(ok)Content-Length: 3\r\n\r\nhi", "closed"), ("\(chunked)\r\n2\r\nhi\r\n", "closed"),
        ("SSH-2.0", "no HTTP"), ("HTTP/1.1 20 OK\r\n\r\n", "no HTTP"), ("\(ok)no colon\r\n\r\n", "no HTTP"),
        ("\(ok)Content-Length: 1\r\nContent-Length: 2\r\n\r\nhi", "no HTTP"), ("\(chunked)\r\nzz\r\n", "no HTTP"),
        ("\(chunked)\r\n1\r\nhi\r\n0\r\n\r\n", "no HTTP"), ("\(chunked)\r\n-1\r\n\r\n", "no HTTP"),
    ]

    /// In HPACK, 0x88 is `:status: 200`, and 0x5C begins a `content-length`.
    private static let http2: [([[UInt8]], String)] = [
        ([frame(1, 4, [0x88]), frame(0, 1, [104, 105])], "200 hi"), ([frame(1, 5, [0x88])], "200 "),
        ([frame(1, 4, [0x48, 3, 49, 48, 51]), frame(1, 5, [0x88])], "200 "),
        ([frame(7, 0, [0, 0, 0, 1, 0, 0, 0, 0], stream: 0), frame(1, 5, [0x88])], "200 "),
        ([frame(1, 4, [0x88]), frame(0, 0, [104, 105])], "closed"), ([frame(3, 0, [0, 0, 0, 2])], "closed"),
        ([frame(1, 4, [0x88, 0x5C, 1, 51]), frame(0, 1, [104, 105])], "closed"),
        ([frame(1, 4, [0x88, 0x5C, 1, 49]), frame(0, 1, [104, 105])], "no HTTP"), ([frame(0, 1, [104])], "no HTTP"),
    ]

    private static func frame(_ type: UInt8, _ flags: UInt8, _ payload: [UInt8], stream: UInt8 = 1) -> [UInt8] {
        [0, UInt8(payload.count >> 8), UInt8(payload.count & 255), type, flags, 0, 0, 0, stream] + payload
    }

    private static let settings = frame(4, 0, [], stream: 0) + frame(4, 1, [], stream: 0)
    private static let responses: [(bytes: [UInt8], isHTTP2: Bool, outcome: String)] =
        http1.map { (Array($0.utf8), false, $1) } + http2.map { (settings + $0.joined(), true, $1) }

    /// The status, the header `X` and the body, or the reason of the failure.
    private func outcome(_ bytes: [UInt8], isHTTP2: Bool, piece: Int) throws -> String {
        let request = HTTPRequest(try #require(HTTPURL("a.test")))
        let codec: any HTTPCodec = isHTTP2 ? HTTP2Codec(request) : HTTP1Codec(request, target: "/")
        var text = ""
        for start in stride(from: 0, to: bytes.count + piece, by: piece) {
            _ = try codec.takeOutput()
            for part in start < bytes.count ? codec.receive(bytes[start...].prefix(piece)) : codec.receiveEnd() {
                switch part {
                case .head(let head): text = "\(head.status) " + (head.headers["x"].map { "X=\($0) " } ?? "")
                case .body(let bytes): text += String(decoding: bytes.map { $0 & 127 }, as: UTF8.self)
                case .end: return text
                case .failure(let failure): return failure.problem.label
                }
            }
        }
        return "closed"
    }

    @Test(arguments: [1, 7, 1_000]) func sloppyResponsesPassAndBrokenOnesFail(piece: Int) throws {
        for (bytes, isHTTP2, expected) in Self.responses {
            #expect(try outcome(bytes, isHTTP2: isHTTP2, piece: piece) == expected, "\(bytes[...].text.debugDescription)")
        }
    }

    @Test func damagedResponsesHaveOneOutcomeHoweverTheyArrive() throws {
        var random = RandomSource(seed: 1)
        func number(below limit: Int) -> Int { Int(random.next() % UInt64(limit)) }
        for (original, isHTTP2, _) in Self.responses where !original.isEmpty {
            for _ in 0..<50 {
                var bytes = original
                for _ in 0...number(below: 3) {
                    bytes[number(below: bytes.count)] =
                        number(below: 4) == 0 ? UInt8(number(below: 256)) : bytes[number(below: bytes.count)]
                }
                let outcomes = try [1_000, 1 + number(below: 9)].map { try outcome(bytes, isHTTP2: isHTTP2, piece: $0) }
                #expect(outcomes[0] == outcomes[1], "\(bytes)")
            }
        }
    }

    @Test func anHTTP2BodyMayBeLargerThanTheWindow() throws {
        let codec = HTTP2Codec(HTTPRequest(try #require(HTTPURL("a.test"))))
        let data = Self.frame(0, 0, Array(repeating: 0, count: 16_000))
        var length = 0
        for bytes in [Self.settings + Self.frame(1, 4, [0x88])] + Array(repeating: data, count: 600) {
            _ = try codec.takeOutput()
            for case .body(let body) in codec.receive(bytes[...]) { length += body.count }
        }
        #expect(length == 9_600_000)
    }
}
