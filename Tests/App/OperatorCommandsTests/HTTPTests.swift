import CommandFixtures
import Foundation
import Glibc
import ProbeHTTP
import ProbeRuntime
import Testing

@testable import OperatorCommands

@Suite struct HTTPTests {
    @Test(arguments: [
        ("Content-Length: 2\r\n\r\nok", true), ("\r\nok", true), ("Transfer-Encoding: chunked\r\n\r\n1\r\no\r\n1\r\nk\r\n0\r\n\r\n", true),
        ("Content-Length: 3\r\n\r\nok", false), ("Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n", false), ("\r\ntoo long", false),
    ])
    func `only a complete response within the limit counts`(rest: String, counts: Bool) throws {
        let scratch = try Scratch()
        var request = OperatorCommands.HTTPRequest(endpoint: try .socket(path: scratch.path + "/s"), path: "/")
        request.responseLimit = 4
        let listener = try Listener(at: request.endpoint)
        Thread.detachNewThread { listener.answerOnce("HTTP/1.1 200 OK\r\n" + rest) }
        switch withExtendedLifetime(scratch, { HTTPFetch.all([request], within: 60)[0] }) {
        case .responded(_, let body): #expect(counts && body == Array("ok".utf8))
        case .failed(let reason): #expect(!counts && !AskedNode.isUnreached(reason), "\(reason)")
        }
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
                OperatorCommands.HTTPRequest(endpoint: .loopback(port: $0), path: "/x")
            }, within: 2)
        #expect(outcomes == [.failed("no response"), .responded(status: 200, body: Array("ok".utf8)), .failed("Connection refused")])
        let head = [
            "GET /x HTTP/1.1", "Host: 127.0.0.1:\(answering.port)", "Accept: application/json", "X-Prometheus-Scrape-Timeout-Seconds: 2.0",
            "Accept-Encoding: gzip", "User-Agent: quorum-exporter", "Connection: close",
        ]
        #expect(answering.request == head.joined(separator: "\r\n") + "\r\n\r\n")
    }

    @Test func `a body is sent whole, however large it is`() throws {
        let listener = try Listener()
        let body = Array(repeating: UInt8(ascii: "x"), count: 12 << 20)
        Thread.detachNewThread { listener.answerOnce("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", afterBodyOf: body.count) }
        let request = OperatorCommands.HTTPRequest(endpoint: .loopback(port: listener.port), path: "/", method: "POST", body: body)
        #expect(HTTPFetch.all([request], within: 30) == [.responded(status: 200, body: Array("ok".utf8))])
        #expect(listener.request.hasPrefix("POST / HTTP/1.1\r\n"))
        #expect(listener.request.contains("\r\nContent-Length: \(body.count)\r\n"))
        #expect(listener.request.hasSuffix("\r\n\r\n" + String(decoding: body, as: UTF8.self)))
    }

    @Test func `a cancelled fetch ends at once`() throws {
        let silent = try Listener()
        let began = SystemCalls.monotonicSeconds()
        let outcomes = HTTPFetch.all([OperatorCommands.HTTPRequest(endpoint: .loopback(port: silent.port), path: "/")], within: 240) {
            true
        }
        #expect(outcomes == [.failed("no response")])
        #expect(SystemCalls.monotonicSeconds() - began < 240)
    }

    @Test(arguments: [
        ("a:1", "http://a:1", ""), ("HTTPS://a/", "https://a", ""), ("http://[::1]:2/x/y/", "http://[::1]:2", "/x/y"),
        ("http://[fe80::1%lo]:2", "http://[fe80::1%lo]:2", ""),
    ])
    func `a URL is taken apart`(text: String, origin: String, path: String) throws {
        let node = try AskedNode.at(url: text)
        #expect(node.endpoint.origin == origin && node.path == path)
    }

    @Test(arguments: [
        "ftp://a", "::1", "http://", "http://:1", "http://a:0", "http://a:x", "http://a:70000", "http://u@a", "a/b c", "a/?b",
    ])
    func `this is no URL to ask`(text: String) { #expect(throws: (any Error).self) { try AskedNode.at(url: text) } }
}

/// A listening socket, on a port the system chose or at a path.
final class Listener: Sendable {
    let port: UInt16
    private let descriptor: CInt
    private let received = SharedText()

    struct Unusable: Error {}

    init(at place: HTTPEndpoint = .loopback(port: 0)) throws {
        let descriptor = socket(place.client.socket == nil ? AF_INET : AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
        self.descriptor = descriptor
        let atPath = unsafe place.client.socket?.withSocketAddress { unsafe bind(descriptor, $0, $1) }
        guard unsafe atPath ?? Loopback(port: 0).withAddress({ unsafe bind(descriptor, $0, $1) }) == 0, listen(descriptor, 8) == 0 else {
            throw Unusable()
        }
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
