import Certificates
import ClusterHarness
import TestSupport
import Testing

@Suite(.needs("/usr/bin/openssl")) struct AlternativeNameTests {
    private static let eachKind: String = "DNS:a.test,email:b@a.test,URI:quorum://c,IP:192.0.2.1,IP:2001:db8:0::1,RID:1.2.3"

    @Test(arguments: [
        (
            eachKind,
            [AlternativeName.host("a.test"), .email("b@a.test"), .uri("quorum://c"), .address("192.0.2.1"), .address("2001:db8::1")]
        ),
        ("DER:300f820361006281036100628603610062", [.host("a\0b"), .email("a\0b"), .uri("a\0b")]),
        // The Kelvin sign.
        ("DER:30058203e284aa", []),
    ])
    func namesAreReadWhole(names: String, expected: [AlternativeName]) throws {
        #expect(try AlternativeName.all(inDER: Identity("a", flags: "-addext subjectAltName=\(names)").der) == expected)
    }

    @Test func theCommonNameIsNone() throws { #expect(try AlternativeName.all(inDER: Identity("a.test").der).isEmpty) }

    @Test func aCutCertificateHasNoneAndAChangedOneOnlyASCII() throws {
        let der: [UInt8] = try Identity("a", flags: "-addext subjectAltName=\(Self.eachKind)").der
        var random: SeededNumbers = SeededNumbers(seed: 1)
        for index in der.indices {
            var changed: [UInt8] = der
            changed[index] = UInt8.random(in: 0...255, using: &random)
            #expect(AlternativeName.all(inDER: changed).allSatisfy { $0.text.allSatisfy(\.isASCII) })
            #expect(AlternativeName.all(inDER: Array(der[..<index])).isEmpty)
        }
    }
}
