import ClusterHealth
import Testing

@testable import ViewDocuments

@Suite struct TargetTitleTests {
    private static func target(_ name: String, _ address: String, module: String = "", job: String = "", title: String? = nil) -> Target {
        var target = Target(name: name, address: address, labels: title.map { [Target.Label(name: "quorum_title", value: $0)] } ?? [])
        (target.module, target.source) = (module, job)
        return target
    }

    private let titles = TargetTitles([
        target("db05.example:5432#tcp_connect", "db05.example:5432", job: "db"),
        target("https://shop.example/#web@blackbox", "https://shop.example/", module: "web", job: "blackbox"),
        target("h1#icmp", "h1", module: "icmp"), target("h1", "h1", module: "ssh"),
        target("orders", "10.0.0.7:5432"), target("10.0.0.8:80", "10.0.0.8:80", title: "Web shop"),
        target("http://a/?token=xxxxx#1f2e#web", "http://a/?token=secret", module: "web", job: "blackbox"),
        target("http://b/#top", "http://b/#top", module: "web"),
    ])

    @Test func `a title has a module only where it tells two targets apart`() {
        #expect(
            titles.all == [
                "db05.example:5432", "https://shop.example/", "h1 (icmp)", "h1 (ssh)", "orders", "Web shop", "http://a/?token=xxxxx",
                "http://b/#top",
            ])
    }

    @Test func `a title has a record's type only where it tells two targets apart`() {
        let targets = [("a", "A"), ("a", "MX"), ("b", "MX")].map { (host: String, type: String) -> Target in
            var target = Target(name: host + "#" + type, address: host, labels: [Target.Label(name: "quorum_dns_type", value: type)])
            target.module = Target.builtInPrefix + Target.dnsLookup
            return target
        }
        #expect(TargetTitles(targets).all == ["a#A", "a#MX", "b"])
    }

    @Test func `targets of several teams have the team in their titles`() {
        let targets = [("db:1", "lab"), ("db:1#shop", "shop")].map { name, team in
            Target(name: name, address: "db:1", labels: [Target.Label(name: "team", value: team)])
        }
        #expect(TargetTitles(targets).all == ["db:1 (lab, critical)", "db:1 (shop, critical)"])
    }

    @Test(arguments: [
        ("https://shop.example/", [1]), ("shop.example", [1]), ("h1", [3]), ("h1 (icmp)", [2]), ("10.0.0.7:5432", [4]), ("Web shop", [5]),
        ("http://a/?token=guess", []), ("http://a/?token=xxxxx", [6]), ("db05", []),
    ])
    func `any unambiguous name finds its target`(text: String, positions: [Int]) {
        #expect(titles.positions(meantBy: text, comparesSecrets: true) == positions)
        #expect(titles.positions(meantBy: text, comparesSecrets: false) == positions)
    }

    @Test func `the masked name in a link finds its target`() {
        let address: String = "http://a/?token=secret"
        let twins: TargetTitles = TargetTitles([Self.target(address + "#web", address, module: "web"), Self.target(address, address)])
        #expect(twins.positions(meantBy: "http://a/?token=xxxxx#web", comparesSecrets: false) == [0])
        #expect(twins.positions(meantBy: "http://a/?token=xxxxx", comparesSecrets: false) == [1])
    }

    @Test(arguments: [
        ("db05", #"did you mean "db05.example:5432"?"#), ("db06", #"did you mean "db05.example:5432"?"#),
        ("odrers", #"did you mean "orders"?"#), ("web SHOP", #"did you mean "Web shop"?"#), ("node2", #"did you mean "node1"?"#),
        ("mail", "'quorum-exporter watch list' shows the targets"),
    ])
    func `an unknown name gets the nearest titles`(text: String, advice: String) {
        #expect(titles.advice(for: text, members: ["node1"]) == advice)
    }

    @Test func `an ambiguous name gets the titles that it fits`() {
        let twins = TargetTitles(["icmp", "ssh"].map { Self.target("h1#\($0)", "h1", module: $0) })
        let text = twins.ambiguity(of: "h1", twins.positions(meantBy: "h1", comparesSecrets: true))
        #expect(text == #""h1" fits 2 targets; did you mean "h1 (icmp)" or "h1 (ssh)"?"#)
    }
}
