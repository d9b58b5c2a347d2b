import Addresses
import RaftCore
import Testing

@Suite struct AddressTests {
    private func parts(_ text: String) -> String {
        do {
            let address = try Address(text)
            return [address.scheme, address.host, address.port.map(String.init), address.path].map { $0 ?? "-" }.joined(separator: " ")
        } catch {
            return error.found
        }
    }

    @Test(arguments: [
        ("db1", "- db1 - -"), ("db1:https", "- db1 443 -"), ("fe80::5%eth0", "- fe80::5%eth0 - -"),
        ("[fe80::5%eth0]:22", "- fe80::5%eth0 22 -"), ("HTTP://u:p@[fe80::5%25eth0]:/a?b#c", "http fe80::5%eth0 - /a?b"),
        ("a?u=http://b", "- a - /?u=http://b"), ("bu\u{308}cher.test:1", "- xn--bcher-kva.test 1 -"), ("db1:", "has no usable port"),
        ("db1:+1", "has no usable port"), ("a:b:c", "has more than one colon"), ("[::1", "has no closing bracket"), (":80", "has no host"),
        ("a b", "has no usable host"), ("https://me:/pw@a/", "has no usable port"), ("me:ssh/pw@a", "has no usable port"),
    ])
    func itIsTakenApart(text: String, expected: String) { #expect(parts(text) == expected) }

    @Test func whatIsAcceptedReadsTheSameWhenItIsWrittenAgain() throws {
        var random = RandomSource(seed: 31)
        let pieces = ["a", "1", "80", ":", "::", "/", "//", "[", "]", "@", "?", "#", ".", " ", "ü", "http://", "::1", "\n"]
        var accepted = 0
        for _ in 0..<20_000 {
            let text = (0...random.number(below: 6)).map { _ in pieces[Int(random.number(below: UInt64(pieces.count)))] }.joined()
            guard let first = try? Address(text), !first.host.contains("]") else { continue }
            accepted += 1
            #expect(first.host.utf8.allSatisfy { $0 > 32 && !"/?#@".utf8.contains($0) }, "\(text)")
            let again = try Address("x://[\(first.host)]" + (first.port.map { ":\($0)" } ?? "") + (first.path ?? ""))
            #expect((again.host, again.port, again.path) == (first.host, first.port, first.path), "\(text)")
        }
        #expect(accepted > 2_000)
    }
}
