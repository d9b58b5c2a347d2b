import Addresses
import Testing

@testable import ProbeHTTP

/// Responses on which nghttp2 by itself would give another verdict, or none.
struct HTTP2ResponseTests {
    private typealias Frame = HTTP2Frame

    private static let invalid: String = "the response is not valid HTTP/2"
    private let ok: [UInt8] = Frame.field(":status", "200")
    private var head: [Frame] { Frame.headers(ok, endsStream: false) }

    /// The status and the body, or the detail of the failure. It must not depend on how the bytes arrive.
    private func outcome(_ frames: [Frame]..., method: String = "GET") throws -> String {
        let bytes: [UInt8] = frames.joined().reduce(into: Frame(kind: .settings, stream: 0).bytes) { $0 += $1.bytes }
        var request: HTTPRequest = HTTPRequest(try #require(HTTPURL("a.test")))
        request.method = method
        let outcomes: [String] = [bytes.count, 1 + bytes.count / 400].map { piece in
            let codec: HTTP2Codec = HTTP2Codec(request)
            return Self.describe(stride(from: 0, to: bytes.count, by: piece).flatMap { codec.receive(bytes[$0...].prefix(piece)) })
        }
        #expect(outcomes[0] == outcomes[1])
        return outcomes[0]
    }

    private static func describe(_ parts: [ResponsePart]) -> String {
        var (text, result): (String, String) = ("", "waits")
        for part in parts {
            switch part {
            case .head(let head): text += "\(head.status) "
            case .body(let bytes): text += bytes.text
            case .end: result = text
            case .failure(let failure): result = failure.detail
            }
        }
        return result
    }

    @Test(arguments: [("connection", "close"), ("transfer-encoding", "chunked"), ("Server", " a "), ("content-length", "many")])
    func headersThatProxiesPassOnAreTolerated(name: String, value: String) throws {
        #expect(try outcome(Frame.headers(ok + Frame.field(name, value))) == "200 ")
    }

    @Test func theBodyHasTheAnnouncedLength() throws {
        let length: [UInt8] = Frame.field("content-length", "2")
        let head: [Frame] = Frame.headers(ok + length, endsStream: false)
        let padded: Frame = Frame(kind: .data, flags: Frame.padded | Frame.endStream, payload: [2, 104, 105, 0, 0])
        #expect(try outcome(head, [padded]) == "200 hi")
        #expect(try outcome(head, Frame.data("hi", endsStream: false), Frame.data("!")).contains("more data"))
        #expect(try outcome(head, Frame.headers(Frame.field("trailer", "1"))) == HTTPFailure.incomplete.detail)
        #expect(try outcome(Frame.headers(ok + length)) == HTTPFailure.incomplete.detail)
        #expect(try outcome(Frame.headers(ok + length), method: "HEAD") == "200 ")
        #expect(try outcome(Frame.headers(Frame.field(":status", "304") + length)) == "304 ")
    }

    @Test func aResponseHasOneFinalStatusAndEndsWithItsTrailers() throws {
        #expect(try outcome(Frame.headers(Frame.field("server", "a"))).contains("no status"))
        #expect(try outcome(Frame.headers(Frame.field(":status", "103"))).contains("no status"))
        #expect(try outcome(Frame.headers(Frame.field(":status", "103"), endsStream: false), Frame.data("")).hasPrefix(Self.invalid))
        #expect(try outcome(head, head, Frame.data("hi")).hasPrefix(Self.invalid))
    }

    @Test func headersMayHave32Continuations() throws {
        func frames(continuations: Int) -> [Frame] { Frame.headers(Array(repeating: 0x88, count: 1 + continuations), frameBytes: 1) }
        #expect(try outcome(frames(continuations: 32)) == "200 ")
        #expect(try outcome(frames(continuations: 33)).hasPrefix(Self.invalid))
    }

    @Test func oneHeaderMayHave64KiB() throws {
        func field(_ count: Int) -> [UInt8] { Frame.field("x", String(repeating: "a", count: count)) }
        #expect(try outcome(Frame.headers(Array([ok, field(65_536), field(65_536), field(65_536)].joined()))) == "200 ")
        #expect(try outcome(Frame.headers(ok + field(65_537))).hasPrefix(Self.invalid))
    }

    /// 0xBE repeats the latest field of the dynamic table.
    @Test func headersAreLimitedWhileTheyAreDecompressed() throws {
        let bomb: [UInt8] = Frame.field("x", String(repeating: "a", count: 4_000)) + Array(repeating: 0xBE, count: 40)
        let hints: [Frame] = Frame.headers(Frame.field(":status", "103") + bomb, endsStream: false)
        let unfinished: [Frame] = [Frame(kind: .headers, payload: ok + bomb)]
        #expect(try outcome(unfinished) == "waits")
        #expect(try outcome(hints, unfinished) == HTTPFailure.headersTooLarge.detail)
        let codec: HTTP2Codec = HTTP2Codec(HTTPRequest(try #require(HTTPURL("a.test"))))
        _ = codec.receive(ArraySlice(Frame(kind: .settings, stream: 0).bytes + unfinished[0].bytes))
        #expect(codec.headerBytes > 160_000)
    }

    @Test(arguments: [
        HTTP2Frame(kind: .data, stream: 0), HTTP2Frame(kind: .data, stream: 3), HTTP2Frame(kind: .ping, stream: 0),
        HTTP2Frame(kind: .continuation), HTTP2Frame(kind: .headers, flags: 5, payload: [0xFE]),
        HTTP2Frame(kind: .windowUpdate, payload: HTTP2Frame.word(0)), HTTP2Frame(kind: .windowUpdate, payload: [127, 255, 255, 255]),
    ])
    func aProtocolErrorFailsAtOnce(frame: HTTP2Frame) throws {
        #expect(try outcome(head, [frame]).hasPrefix(Self.invalid))
        #expect(try outcome(head, [frame], Frame.data("hi")).hasPrefix(Self.invalid))
    }

    @Test func aResponseInHTTP1FailsAtOnce() throws {
        let codec: HTTP2Codec = HTTP2Codec(HTTPRequest(try #require(HTTPURL("a.test"))))
        #expect(Self.describe(codec.receive(ArraySlice("HTTP/1.1 400 Bad Request\r\n\r\n".utf8))).hasPrefix(Self.invalid))
    }

    @Test func aResetWithoutErrorFailsUnlessTheResponseIsComplete() throws {
        let reset: [Frame] = [Frame(kind: .reset, payload: Frame.word(0))]
        #expect(try outcome(head, Frame.data("hi", endsStream: false), reset) == "the server reset the HTTP/2 stream with error 0")
        #expect(try outcome(head, Frame.data("hi"), reset) == "200 hi")
    }

    @Test func aGoodbyeThatExcludesTheRequestFails() throws {
        let goodbye: Frame = Frame(kind: .goAway, stream: 0, payload: Frame.word(0) + Frame.word(11))
        #expect(try outcome([goodbye]) == "the server closed the HTTP/2 connection with error 11")
    }

    @Test func aPushFailsAlsoBeforeOurSettingsAreAcknowledged() throws {
        let push: Frame = Frame(kind: .pushPromise, flags: Frame.endHeaders, payload: Frame.word(2) + [0x82])
        #expect(try outcome([push], Frame.headers(ok)).contains("pushes"))
    }

    @Test func emptyFramesAreLimited() throws {
        let empty: [Frame] = Array(repeating: Frame(kind: .data), count: 100)
        #expect(try outcome(head, empty, Frame.data("hi", endsStream: false), empty, Frame.data("")) == "200 hi")
        #expect(try outcome(head, empty, [Frame(kind: .data, flags: Frame.padded, payload: [0])]).hasPrefix(Self.invalid))
    }

    @Test func manyPingsInOneReadAreNoFailure() throws {
        let ping: Frame = Frame(kind: .ping, stream: 0, payload: Array(repeating: 0, count: 8))
        #expect(try outcome(Array(repeating: ping, count: 1_100), Frame.headers(ok)) == "200 ")
    }
}
