import Testing

@testable import MetricsServer

@Suite struct RequestReaderTests {
    private static let get: String = ExampleRequests.get
    private static let chunkedPut: String = ExampleRequests.put + ExampleRequests.chunked + "\r\n"

    private typealias Reading = (requests: [IncomingRequest], refusal: Int?)

    /// With its assertions, Beast aborts on "no chunks" in pieces of one byte.
    @Test(arguments: ExampleRequests.good) func `a good request is read in pieces of every size`(name: String, text: String) {
        let whole = read((text + text).utf8).requests
        #expect(whole.count == 2 && whole.first == whole.last)
        #expect(whole.first?.target.hasSuffix("/small") == true)
        #expect(whole.first?.body == (text.contains("abc") ? Array("abc".utf8) : []))
        for piece in 1...text.utf8.count { #expect(read((text + text).utf8, piece: piece) == (whole, nil), "\(piece)") }
    }

    @Test(arguments: ExampleRequests.bad) func `a bad request is refused, with all that follows it`(name: String, text: String) {
        for piece in [1, 2, 7, 1_000] { #expect(read((text + Self.get + "\r\n").utf8, piece: piece) == ([], 400), "\(piece)") }
    }

    @Test func `a refusal is final`() {
        let reader = RequestReader(limits: WebLimits())
        for text in [ExampleRequests.put + "Transfer-Encoding: gzip\r\n\r\n", Self.get + "\r\n"] {
            reader.add(Array(text.utf8))
            #expect(reader.next() == .refused(status: 400))
        }
    }

    @Test func `a trailer does not pass for a header`() {
        let fields = read((Self.chunkedPut + "0\r\nAuthorization: x\r\n\r\n").utf8).requests.map(\.fields)
        #expect(fields == [HeaderFields([("Host", "a.test"), ("Transfer-Encoding", "chunked")])])
    }

    @Test func `a folded line is a part of its header, and frames nothing`() {
        let fields = read((ExampleRequests.put + "A: 1\r\n Content-Length: 3\r\n\r\n").utf8).requests.map(\.fields)
        #expect(fields == [HeaderFields([("Host", "a.test"), ("A", "1 Content-Length: 3")])])
        #expect(read((Self.get + "A: 1\r\n " + letters(9_000) + "\r\n\r\n").utf8) == ([], 400))
    }

    @Test(arguments: [
        ("", "GET /", " HTTP/1.1\r\n\r\n", ""), ("", get + "A: ", "\r\n\r\n", ""), (chunkedPut, "1;", "\r\n", "x\r\n0\r\n\r\n"),
        (chunkedPut, "0\r\nT: ", "\r\n\r\n", ""),
    ])
    func `a head, a chunk's line and trailers have an exact limit`(before: String, start: String, end: String, after: String) {
        var limits = WebLimits()
        limits.requestHeaderBytes = 200
        let fitting = before + start + letters(200 - (start + end).utf8.count)
        for piece in [1, 50, 1_000] {
            #expect(read((fitting + end + after).utf8, piece: piece, limits: limits).requests.count == 1)
            #expect(read((fitting + "a" + end + after).utf8, piece: piece, limits: limits) == ([], 400))
            #expect(read((fitting + letters(20)).utf8, piece: piece, limits: limits) == ([], 400), "without an end")
        }
    }

    @Test func `a request may have 100 headers`() {
        let full = Self.get + String(repeating: "A: 1\r\n", count: 99)
        #expect(read((full + "\r\n").utf8).requests.map(\.fields.count) == [100])
        #expect(read((full + "A: 1\r\n\r\n").utf8) == ([], 400))
    }

    /// Beast's `http::parser` throws for a header above 64 KiB, and its own limits are 8 KiB and 1 MiB.
    @Test func `only our limits apply`() {
        var limits = WebLimits()
        (limits.requestHeaderBytes, limits.requestBodyBytes) = (100_000, 2_000_000)
        let text = ExampleRequests.put + "A: \(letters(70_000))\r\nContent-Length: 2000000\r\n\r\n" + letters(2_000_000)
        #expect(read(text.utf8, limits: limits).requests.map(\.body.count) == [2_000_000])
    }

    @Test func `how damaged requests are split changes nothing that is accepted`() {
        var state: UInt64 = 1
        func below(_ bound: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int(state >> 33) % bound
        }
        let (examples, marks) = (ExampleRequests.good, Array("\r\n \t:;,=\"\\03a\u{0}é".utf8))
        var (limits, accepted) = (WebLimits(), 0)
        for round in 0..<1_000 {
            var bytes = (0..<3).flatMap { _ in examples[below(examples.count)].text.utf8 }
            for _ in 0..<below(4) {
                let at = below(bytes.count)
                bytes.replaceSubrange(
                    at..<at + below(2), with: repeatElement(marks[below(marks.count)], count: below(4) == 0 ? 90 : below(3)))
            }
            (limits.requestHeaderBytes, limits.requestBodyBytes) = (50 + below(80), 2 + below(9))
            let whole = read(bytes, limits: limits).requests
            #expect(read(bytes, piece: 1 + below(40), limits: limits).requests == whole, "round \(round)")
            accepted += whole.count
        }
        #expect((500..<2_500).contains(accepted), "the damage is too light or too heavy")
    }

    private func letters(_ count: Int) -> String { String(repeating: "a", count: count) }

    private func read(_ input: some Sequence<UInt8>, piece: Int = 1 << 30, limits: WebLimits = WebLimits()) -> Reading {
        let (reader, bytes) = (RequestReader(limits: limits), Array(input))
        var requests: [IncomingRequest] = []
        for start in stride(from: 0, to: bytes.count, by: piece) {
            reader.add(Array(bytes[start...].prefix(piece)))
            var outcome = reader.next()
            while case .request(let request) = outcome {
                requests.append(request)
                outcome = reader.next()
            }
            if case .refused(let status) = outcome { return (requests, status) }
        }
        return (requests, nil)
    }
}
