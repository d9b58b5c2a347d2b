import RaftCore
import Testing

@testable import ProbeHTTP

struct RedirectTests {
    private func request(from start: String, via locations: [String], status: Int = 302, cookies: [String] = []) throws -> HTTPRequest {
        var request = HTTPRequest(try #require(HTTPURL(start)))
        (request.method, request.body) = ("POST", [1])
        request.headers = HeaderFields([("Authorization", "secret"), ("X-Key", "secret"), ("Accept", "*/*")])
        var chain = RedirectChain(request)
        let head = ResponseHead(version: "", status: status, headers: HeaderFields(cookies.map { ("set-cookie", $0) }), contentLength: 0)
        for location in locations where !chain.follow(head, to: location, now: 1_000_000_000) { Issue.record("\(location) is invalid") }
        return chain.request
    }

    @Test func locationsAreResolved() {
        let cases: KeyValuePairs<String, String?> = [
            "g": "http://a/b/c/g", "../../../g": "http://a/g", "?y/../z": "http://a/b/c/d?y/../z", "#s": "http://a/b/c/d?q",
            "..": "http://a/b/",
            "//g:81": "http://g:81/", "HTTPS://u:p@[::1]:8?x": "https://[::1]:8/?x", "/ä b?u=http://x": "http://a/%C3%A4%20b?u=http://x",
            "http://B%C3%bccher.example:81/%C3%BC": "http://xn--bcher-kva.example:81/%C3%BC", "//%61": "http://%61/",
            "//%C3%BC%2Fa": "http://%C3%BC%2Fa/", "//%C3%BC%0A": "http://%C3%BC%0A/", "//%FF": "http://%FF/",
            "ftp://g": nil, "g:80": nil, "http://": nil, "http://g:99999": nil, "http://[::1": nil,
        ]
        for (location, expected) in cases {
            #expect(HTTPURL("a/b/c/d?q")?.resolving(location).map { $0.origin + $0.requestTarget } == expected, "\(location)")
        }
    }

    @Test func noLocationBreaksOutOfItsLine() {
        var random = RandomSource(seed: 1)
        let pieces = ["http:", "//", "/", "..", "?", "#", "@", ":", "[", "]", "%", "%25", "%0a", "\r\n", " ", "é", "%C3%A9", "a", "1"]
        for _ in 0..<3_000 {
            let location = (0...random.next() % 8).map { _ in pieces[Int(random.next() % UInt64(pieces.count))] }.joined()
            guard let url = HTTPURL("a/b")?.resolving(location) else { continue }
            #expect(url.requestTarget.hasPrefix("/") && (url.authority + url.requestTarget).utf8.allSatisfy { $0 > 32 }, "\(location)")
        }
    }

    @Test func secretsGoOnlyToTheFirstServer() throws {
        let cases: [(String, [String], Bool)] = [
            ("a.test", ["/x"], true), ("a.test", ["http://A.test:80"], true), ("a.test", ["https://a.test"], true),
            ("a.test", ["//b.test", "//a.test"], true), ("a.test/?secret", ["//b.test"], false), ("a.test", ["//b.test", "/x"], false),
            ("a.test", ["//www.a.test"], false), ("a.test", ["//a.test:81"], false), ("https://a.test", ["http://a.test"], false),
            ("a.test", ["//a.test@b.test"], false),
        ]
        for (start, locations, isTrusted) in cases {
            let headers = try request(from: start, via: locations).headers
            let secrets = headers.fields.count { $0.value.hasSuffix("secret") }
            #expect(secrets == (isTrusted ? 2 : 0) && headers["accept"] == "*/*", "\(locations)")
        }
    }

    @Test(arguments: [301, 302, 303, 307, 308]) func onlyTheNewerRedirectsRepeatAPost(status: Int) throws {
        let next = try request(from: "a.test", via: ["/x"], status: status)
        #expect("\(next.method) \(next.body)" == (status >= 307 ? "POST [1]" : "GET []"))
    }

    @Test(
        arguments: [
            ("POST", [1], [303], false), ("POST", [], [301], false), ("GET", [1], [302], false), ("POST", [1], [303, 307], false),
            ("POST", [1], [307], true), ("POST", [1], [308, 307], true), ("GET", [], [302], true),
        ] as [(String, [UInt8], [Int], Bool)])
    func theHeadersOfABodyGoWithIt(method: String, body: [UInt8], statuses: [Int], areKept: Bool) throws {
        var request = HTTPRequest(try #require(HTTPURL("a.test")))
        request.method = method
        request.body = body
        request.headers = HeaderFields([("Content-Type", "text/plain"), ("content-encoding", "gzip"), ("Accept", "*/*")])
        var chain = RedirectChain(request)
        for status in statuses {
            _ = chain.follow(ResponseHead(version: "", status: status, headers: HeaderFields(), contentLength: 0), to: "/x", now: 0)
        }
        #expect(chain.request.headers.fields.map(\.name) == (areKept ? ["Content-Type", "content-encoding"] : []) + ["Accept", "Referer"])
    }

    @Test(arguments: [
        ("localhost:3000", true), ("App.LOCALHOST.", true), ("127.8.0.1", true), ("127.1", true), ("[::1]", true), ("0.0.0.0", true),
        ("[::]", true), ("[::ffff:127.0.0.1]", true), ("localhost.example", false), ("127.example", false), ("128.0.0.1", false),
        ("[::2]", false),
    ]) func loopbackHasManySpellings(authority: String, isLoopback: Bool) { #expect(HTTPURL(authority)?.isLoopback == isLoopback) }

    @Test func cookiesKeepToTheirScope() throws {
        let cookies = [
            "near=0", "near=1", "root=1; Path=/", "wide=1; Domain=.A.test; path=/", "tls=1; Secure; Path=/", "top=1; Domain=test; Path=/",
            "foreign=1; Domain=b.test; Path=/", "gone=1", "gone=; Max-Age=0", "old=1; Expires=Thu, 01-Jan-1970 00:00:01 GMT", "=", ";", "",
        ]
        let cases: KeyValuePairs<String, String?> = [
            "/in/x": "near=1; root=1; wide=1", "/inner": "root=1; wide=1", "https://a.test": "root=1; wide=1; tls=1",
            "//w.a.test": "wide=1",
            "//b.test": nil, "//aa.test": nil,
        ]
        for (location, expected) in cases {
            #expect(try request(from: "a.test/in/page", via: [location], cookies: cookies).headers["Cookie"] == expected, "\(location)")
        }
        let many = (0..<100).map { "c\($0)=" + String(repeating: "x", count: 1_000) }
        #expect(try request(from: "a.test", via: ["/"], cookies: many).headers["Cookie"]?.split(separator: ";").count == 32)
    }

    @Test func datesHaveThreeFormats() {
        let dates = ["Sun, 06 Nov 1994 08:49:37 GMT", "Sunday, 06-Nov-94 08:49:37 GMT", "Sun Nov  6 08:49:37 1994", "0", "a b c d e f g"]
        #expect(dates.map(httpTimestamp) == [784_111_777, 784_111_777, 784_111_777, nil, nil])
    }
}
