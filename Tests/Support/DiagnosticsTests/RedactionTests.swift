import Diagnostics
import Testing

@Suite struct RedactionTests {
    @Test(arguments: [
        ("see http://me:pw@a/ and HTTPS://tok@b", "see http://xxxxx@a/ and HTTPS://xxxxx@b"),
        ("postgres://me:p@w@db/x", "postgres://xxxxx@db/x"),
        ("http://a/?full=1&API_KEY=k&token=t is down", "http://a/?full=1&API_KEY=xxxxx&token=xxxxx is down"),
    ])
    func credentialsInATextAreMasked(text: String, masked: String) {
        #expect(Redaction.text(text) == masked)
        #expect(Redaction.text(masked) == masked)
    }

    @Test(arguments: ["", "ops@example.org", "http://a:80/@me", "ssh://git@a/b", "http://a/?monkey=1", "http://a:1 by me@b", "ä=ö"])
    func otherTextsStay(text: String) { #expect(Redaction.text(text) == text) }

    @Test(arguments: ["", "db1:x", "http://a:99999/", "http://[::1", "/srv/node@1/data", "http://"])
    func invalidValuesWithoutCredentialsStay(value: String) { #expect(Redaction.invalidValue(value) == value) }

    @Test func aURLThatEndsInsideItsPasswordIsMasked() { #expect(Redaction.invalidValue("http://me:pw") == "http://me:xxxxx") }

    /// Only the password has the letter Z.
    @Test func noPartOfAnyPasswordIsLeft() {
        var seed: UInt64 = 1
        func pick(_ choices: [String]) -> String {
            seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return choices[Int(seed >> 33) % choices.count]
        }
        let pieces = ["Z", "Z", "1", "/", "://", "@", ":", "#", "?", "=", " ", "\"", "\\", "\n", "[", ",", "ä", "\u{301}", "?token="]
        for _ in 0..<2_000 {
            let password = (0..<6).map { _ in pick(pieces) }.joined() + "Z"
            let scheme = pick(["http://", "HTTPS://", "htp:/", "//", "", " http://", "a=http://"])
            let value = scheme + pick(["me:\(password)@host", ":\(password)@host:1/a@b", "host/?token=\(password)&x=1"])
            #expect(!Redaction.invalidValue(value).utf8.contains(UInt8(ascii: "Z")), "\(value)")
            #expect(!Redaction.message("bad '\(value)'", about: ["--url=\(value)"]).utf8.contains(UInt8(ascii: "Z")), "\(value)")
        }
    }
}
