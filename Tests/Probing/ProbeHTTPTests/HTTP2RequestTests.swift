import Testing

@testable import ProbeHTTP

struct HTTP2RequestTests {
    private typealias Frame = HTTP2Frame

    private static let prefaceBytes: Int = 24
    private let settings: [Frame] = [Frame(kind: .settings, stream: 0), Frame(kind: .settings, flags: Frame.acknowledgement, stream: 0)]

    /// - Returns: the codec, and what it sends before it has heard from the server.
    private func start(_ change: (inout HTTPRequest) -> Void = { _ in }) throws -> (codec: HTTP2Codec, sent: [Frame]) {
        var request: HTTPRequest = HTTPRequest(try #require(HTTPURL("https://a.test/b?c")))
        change(&request)
        let codec: HTTP2Codec = HTTP2Codec(request)
        return (codec, Frame.all(in: try codec.takeOutput().dropFirst(Self.prefaceBytes)))
    }

    private func reply(of codec: HTTP2Codec, to frames: [Frame]) throws -> [Frame] {
        for frame in frames { _ = codec.receive(frame.bytes[...]) }
        return Frame.all(in: try codec.takeOutput()[...])
    }

    /// A session takes any block of headers, so a second one can decode a request's.
    private func fields(in frames: [Frame]) throws -> [String] {
        let session: HTTP2Session = try #require(HTTP2Session(headers: [(":method", "GET")], body: []))
        let block: [Frame] = frames.filter { $0.kind == .headers || $0.kind == .continuation }
        guard case .headers(let fields, _) = session.receive((settings + block).flatMap(\.bytes)[...]).first else { return [] }
        return fields.map { "\($0.name)=\($0.value)" }
    }

    @Test func aRequestHasLowerCaseNamesAndNoHeadersOfHTTP1() throws {
        let sent: [Frame] = try start { $0.headers = HeaderFields([("X-A", "Ü"), ("Connection", "close"), ("Host", "b"), ("X-A", "")]) }
            .sent
        #expect(try fields(in: sent) == [":method=GET", ":scheme=https", ":authority=a.test", ":path=/b?c", "x-a=Ü", "x-a="])
        #expect(sent.map(\.kind) == [.settings, .windowUpdate, .headers] && sent.last?.flags == Frame.endHeaders | Frame.endStream)
    }

    @Test func largeHeadersAreSentAndHugeOnesAreNoFaultOfTheTarget() throws {
        func sent(count: Int) throws -> [Frame] {
            try start { $0.headers.fields = Array(repeating: ("cookie", String(repeating: "a", count: 50_000)), count: count) }.sent
        }
        #expect(try fields(in: sent(count: 2)).count == 6)
        #expect(throws: HTTP2Codec.UnencodableRequest.self) { try sent(count: 100) }
    }

    @Test(arguments: [1, 16_384, 65_535, 65_536, 100_000]) func aBodyIsSentAsFarAsTheWindowAllows(count: Int) throws {
        let body: [UInt8] = (0..<count).map { UInt8($0 % 251) }
        let (codec, first): (HTTP2Codec, [Frame]) = try start { $0.body = body }
        #expect(try fields(in: first).last == "content-length=\(count)")
        #expect(first.filter { $0.kind == .data }.flatMap(\.payload).count == min(count, 65_535))
        let updates: [Frame] = [0, 1].map { Frame(kind: .windowUpdate, stream: $0, payload: Frame.word(50_000)) }
        let all: [Frame] = try (first + reply(of: codec, to: settings + updates)).filter { $0.stream == 1 }
        #expect(all.dropFirst().flatMap(\.payload).elementsEqual(body))
        #expect(all.firstIndex { $0.flags & Frame.endStream != 0 } == all.count - 1)
    }

    @Test func theServerNeverRunsOutOfWindow() throws {
        let (codec, first): (HTTP2Codec, [Frame]) = try start()
        let data: Frame = Frame(kind: .data, payload: Array(repeating: 0, count: 16_000))
        var sent: [Frame] = try first + reply(of: codec, to: settings + Frame.headers([0x88], endsStream: false))
        var windows: [Int] = [65_535, 4 << 20]
        for _ in 0..<300 {
            for frame in sent where frame.kind == .windowUpdate { windows[Int(frame.stream)] += Frame.number(frame.payload) }
            windows = windows.map { $0 - data.payload.count }
            try #require(min(windows[0], windows[1]) > 1 << 20)
            sent = try reply(of: codec, to: [data])
        }
    }
}
