import ProbeOptions
import Testing

@testable import ProbeHTTP

struct ProxyTests {
    @Test func exceptionsAreNamesDomainsAndNetworks() {
        var options = ProxyOptions()
        #expect(!ProxyExceptions(options).contains(host: "127.0.0.1", port: 80))
        options.noProxy = "A.test, .b.test,*.c.test,d.test:81,e.test:80,10.0.0.0/9,fd00::/8,[2001:db8::1]:80,1.2.3.4/99,,/"
        let direct = ["a.test", "x.a.test", "x.b.test", "x.c.test", "e.test", "10.127.0.1", "fd12::1", "2001:db8::1", "localhost", "::1"]
        let proxied = ["aa.test", "b.test", "c.test", "d.test", "10.128.0.1", "fe00::1", "1.2.3.4"]
        #expect((direct + proxied).filter { ProxyExceptions(options).contains(host: $0, port: 80) } == direct)
    }

    @Test func aSOCKSProxyGetsTheLoginAndThenTheName() {
        let cases: [([UInt8], [SOCKSHandshake.Step])] = [
            (
                [5, 2, 1, 0, 5, 0, 0, 1, 0, 0, 0, 0, 0, 0],
                [.send([1, 1, 117, 2, 112, 64]), .send([5, 1, 0, 3, 1, 97, 1, 187]), .connected]
            ),
            ([5, 0, 5, 4], [.send([5, 1, 0, 3, 1, 97, 1, 187]), .failed("the SOCKS proxy cannot connect: reply 4")]),
            ([72, 84], [.failed("the proxy does not speak SOCKS5")]),
        ]
        for (replies, expected) in cases {
            var handshake = SOCKSHandshake(host: "a", port: 443, credentials: Proxy("socks5://u:p%40@proxy.test")?.url.credentials)
            let steps = replies.map { handshake.receive([$0]) }.filter { $0 != .wait }
            #expect(steps == expected)
        }
    }
}
