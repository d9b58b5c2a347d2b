import Foundation
import Glibc
import Testing

@testable import OperatorCommands

@Suite struct HTTPTests {
    private func outcome(_ pieces: [String], isClosed: Bool = false) -> HTTPOutcome? {
        var reader = HTTPResponseReader()
        for piece in pieces {
            if let outcome = reader.take(Array(piece.utf8)[...]) { return outcome }
        }
        return isClosed ? reader.finished() : nil
    }

    @Test func `an answer in one piece and byte by byte is the same`() {
        let text = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello"
        let expected = HTTPOutcome.answered(status: 200, body: Array("hello".utf8))
        #expect(outcome([text]) == expected)
        #expect(outcome(text.map(String.init)) == expected)
        #expect(outcome([text + "more"]) == expected)
        #expect(outcome(["HTTP/1.1 503 Unavailable\r\ncontent-length:0\r\n\r\n"]) == .answered(status: 503, body: []))
        for status in [200, 599] {
            #expect(outcome(["HTTP/1.1 \(status)\r\nX-Length: 9\r\nContent-Length: 0\r\n\r\n"]) == .answered(status: status, body: []))
        }
        #expect(outcome(["HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhell"]) == nil, "the last byte may still come")
    }

    @Test func `without a length the answer ends with the connection, with one it must be complete`() {
        #expect(outcome(["HTTP/1.0 200 OK\r\n\r\nhe", "llo"], isClosed: true) == .answered(status: 200, body: Array("hello".utf8)))
        let cut = HTTPOutcome.failed("the connection closed within the response")
        #expect(outcome(["HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhello"], isClosed: true) == cut)
        #expect(outcome(["HTTP/1.1 200 OK\r\nCont"], isClosed: true) == cut)
        #expect(outcome([], isClosed: true) == cut)
    }

    @Test func `what is no answer, or too long, fails`() {
        #expect(outcome(["SSH-2.0-x\r\n\r\n"]) == .failed("the response is not HTTP"))
        for status in ["abc", "100", "600"] { #expect(outcome(["HTTP/1.1 \(status)\r\n\r\n"]) == .failed("the response is not HTTP")) }
        #expect(outcome(["HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n"]) == .failed("the response is not HTTP"))
        #expect(outcome(["HTTP/1.1 200 OK\r\nContent-Length: 67108865\r\n\r\n"]) == .failed("the response is too long"))
        #expect(outcome(["HTTP/1.1 200 OK\r\nContent-Length: 8388608\r\n\r\n"]) == nil, "the longest one may still come")
        #expect(outcome([String(repeating: "x", count: 20_000)]) == .failed("the response's head is too long"))
        let long = "HTTP/1.1 200 OK\r\nX: \(String(repeating: "x", count: 15_000))\r\nContent-Length: 2\r\n\r\nok"
        #expect(outcome([long]) == .answered(status: 200, body: Array("ok".utf8)))
        let longer = "HTTP/1.1 200 OK\r\nX: \(String(repeating: "x", count: 17_000))\r\nContent-Length: 2\r\n\r\nok"
        #expect(outcome([longer]) == .failed("the response's head is too long"))
        let endless = String(repeating: "x", count: 1 << 20)
        #expect(outcome(["HTTP/1.1 200 OK\r\n\r\n"] + Array(repeating: endless, count: 65)) == .failed("the response is too long"))
    }

    @Test func `several are fetched at once, and who refuses or is silent does not hold up the others`() throws {
        let answering = try Listener()
        let silent = try Listener()
        // It keeps its port, and does not listen.
        let refusing = try #require(LoopbackSocket.bound())
        defer { close(refusing) }
        Thread.detachNewThread { answering.answerOnce("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok") }
        let outcomes = HTTPFetch.all(
            [silent.port, answering.port, LoopbackSocket.port(of: refusing)].map {
                HTTPRequest(endpoint: .loopback(port: $0), path: "/x")
            }, within: 2)
        #expect(outcomes == [.failed("no response"), .answered(status: 200, body: Array("ok".utf8)), .failed("Connection refused")])
        let head = [
            "GET /x HTTP/1.1", "Host: 127.0.0.1:\(answering.port)", "Accept: application/json", "X-Prometheus-Scrape-Timeout-Seconds: 2.0",
            "Connection: close",
        ]
        #expect(answering.request == head.joined(separator: "\r\n") + "\r\n\r\n")
    }

    @Test func `a host is asked at each of its addresses, until somebody listens`() throws {
        let (refusing, answering) = (try #require(LoopbackSocket.bound()), try Listener())
        defer { close(refusing) }
        Thread.detachNewThread { answering.answerOnce("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok") }
        var endpoint = HTTPEndpoint.loopback(port: LoopbackSocket.port(of: refusing))
        endpoint.others = [endpoint, .loopback(port: answering.port)]
        #expect(HTTPFetch.all([HTTPRequest(endpoint: endpoint, path: "/")], within: 10) == [.answered(status: 200, body: Array("ok".utf8))])
        endpoint.others.removeLast()
        #expect(HTTPFetch.all([HTTPRequest(endpoint: endpoint, path: "/")], within: 10) == [.failed("Connection refused")])
        let names = try HTTPEndpoint.resolve(host: "localhost", port: 80)
        #expect(([names] + names.others).contains { $0.family == AF_INET })
    }

    @Test func `a body is sent whole, however large it is`() throws {
        let listener = try Listener()
        let body = Array(repeating: UInt8(ascii: "x"), count: 12 << 20)
        Thread.detachNewThread { listener.answerOnce("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", afterBodyOf: body.count) }
        let request = HTTPRequest(endpoint: .loopback(port: listener.port), path: "/", method: "POST", body: body)
        #expect(HTTPFetch.all([request], within: 30) == [.answered(status: 200, body: Array("ok".utf8))])
        #expect(listener.request.hasPrefix("POST / HTTP/1.1\r\n"))
        #expect(listener.request.contains("\r\nContent-Type: application/json\r\nContent-Length: \(body.count)\r\n\r\n"))
        #expect(listener.request.hasSuffix("\r\n\r\n" + String(decoding: body, as: UTF8.self)))
    }

    @Test(arguments: [("::1", "[::1]:81", AF_INET6), ("127.0.0.1", "127.0.0.1:81", AF_INET)])
    func `an address is asked by its name in a URL`(host: String, authority: String, family: CInt) throws {
        let endpoint = try HTTPEndpoint.resolve(host: host, port: 81)
        #expect(endpoint.authority == authority && endpoint.family == family)
    }

    @Test func `a cancelled fetch ends at once`() throws {
        let silent = try Listener()
        let began = SystemCalls.monotonicSeconds()
        let outcomes = HTTPFetch.all([HTTPRequest(endpoint: .loopback(port: silent.port), path: "/")], within: 240) { true }
        #expect(outcomes == [.failed("no response")])
        #expect(SystemCalls.monotonicSeconds() - began < 240)
    }

    @Test(arguments: [
        ("http://a", "a", 80, ""), ("http://a:1/", "a", 1, ""), ("http://[::1]:2/x/y/", "::1", 2, "/x/y"), ("http://[::1]", "::1", 80, ""),
    ])
    func `a URL is taken apart`(text: String, host: String, port: Int, path: String) throws {
        let url = try #require(PlainURL(text))
        #expect(url.host == host)
        #expect(Int(url.port) == port)
        #expect(url.path == path)
    }

    @Test(arguments: [
        "https://a", "a:1", "http://", "http://:1", "http://a:0", "http://a:x", "http://a:70000", "http://u@a", "http://a/b c",
    ])
    func `this is no URL to ask`(text: String) { #expect(PlainURL(text) == nil) }
}

/// A listening socket, on a port the system chose or at a path.
final class Listener: Sendable {
    let port: UInt16
    private let descriptor: CInt
    private let received = SharedText()

    struct Unusable: Error {}

    init(at place: HTTPEndpoint = .loopback(port: 0)) throws {
        let descriptor = socket(place.family, Int32(SOCK_STREAM.rawValue), 0)
        self.descriptor = descriptor
        guard unsafe place.withAddress({ unsafe bind(descriptor, $0, $1) }) == 0, listen(descriptor, 8) == 0 else { throw Unusable() }
        var address = sockaddr_in()
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let named = unsafe withUnsafeMutablePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { unsafe getsockname(descriptor, $0, &size) }
        }
        guard named == 0 else { throw Unusable() }
        port = UInt16(bigEndian: address.sin_port)
    }

    /// All requests, one after the other.
    var request: String { received.text }

    func close() { Glibc.close(descriptor) }

    /// - Parameter bodyBytes: how long the request's body is.
    func answerOnce(_ answer: String, afterBodyOf bodyBytes: Int = 0) { answerOnce(afterBodyOf: bodyBytes) { _ in answer } }

    /// - Parameter answer: to the request that it is given.
    func answerOnce(afterBodyOf bodyBytes: Int = 0, with answer: (String) -> String) {
        let connection = accept(descriptor, nil, nil)
        var whole: [UInt8] = []
        var bytes = [UInt8](repeating: 0, count: 1 << 16)
        repeat {
            let count = unsafe bytes.withUnsafeMutableBytes { unsafe read(connection, $0.baseAddress, $0.count) }
            if count <= 0 { break }
            whole += bytes.prefix(count)
            if whole.starts(with: "GET ".utf8), whole.suffix(4).elementsEqual("\r\n\r\n".utf8) { break }
        } while whole.count <= bodyBytes || !whole.dropLast(bodyBytes).suffix(4).elementsEqual("\r\n\r\n".utf8)
        let request = String(decoding: whole, as: UTF8.self)
        received.text += request
        _ = SystemCalls.write(answer(request), to: connection)
        Glibc.close(connection)
    }
}
