import ClusterHealth
import RaftCore
import StatusDocuments
import Testing

@testable import ViewDocuments

/// Targets whose addresses differ only in a secret.
@Suite struct MaskedTargetTests {
    private static func url(_ number: Int) -> String {
        "https://a.example/tenants/550e8400-e29b-41d4-a716-4466\(10_000_000 + number)/health"
    }

    private static func name(_ address: String, bits: Int = 16) -> String { MaskedName(address: address)?.text(bits: bits) ?? address }

    private static func tenant(_ number: Int, member: String? = nil, suffix: String = "", bits: Int = 16) -> Target {
        Target(name: member ?? name(url(number), bits: bits) + suffix, address: url(number), probe: .http)
    }

    /// Two tenants whose names have the same checksum of 16 bits. Such a pair is expected among the first few hundred.
    private static func colliding() throws -> (first: Int, second: Int) {
        var numbers: [String: Int] = [:]
        var pair: (first: Int, second: Int)?
        for number in 0...65_536 where pair == nil {
            if let first = numbers.updateValue(number, forKey: name(url(number))) { pair = (first: first, second: number) }
        }
        return try #require(pair)
    }

    /// The addresses that a search finds among two tenants. The second one has the label `member`.
    private func search(_ text: String, revealsSecrets: Bool) throws -> [String] {
        let start = ClusterTime(milliseconds: 0)
        let rows: [TargetRow] = [1, 2].map { (id: UInt32) -> TargetRow in
            TargetRow(
                id: TargetID(id), isUp: true, problem: nil, since: start, sinceWall: WallTime(milliseconds: 1), timesUp: 0, timesDown: 0,
                changeWeight: 0, changedAt: start)
        }
        let stored: TargetSet? = TargetSet(
            rows: rows, targets: [Self.tenant(7_001), Self.tenant(7_002, member: "shop")], lastID: TargetID(2), list: nil, files: NodeMap(),
            maintained: [], isBlind: false, events: [], revision: 0, chain: 0)
        let targetSet: TargetSet = try #require(stored)
        let view = ClusterHealthView(
            membership: nil, rows: NodeMap(), clusterTime: start, wallTime: WallTime(milliseconds: 1), transitions: [],
            targetSet: targetSet)
        var documents = Documents(
            own: testedNode, clusterName: "test", version: testedVersion,
            freshness: ViewFreshness(startedAt: testedMoment, staleAfter: .seconds(3), startTimeout: .seconds(10)), explainer: nil)
        documents.revealsSecrets = revealsSecrets
        let question: TargetsQuestion = try TargetsQuestion([("search", text)])
        return documents.targets(view, question, age: nil).targets.map(\.address)
    }

    @Test func theAdminSocketShowsAndSearchesTheRealAddress() throws {
        #expect(try search("550E8400", revealsSecrets: true) == [Self.url(7_001), Self.url(7_002)])
        #expect(try search(Self.url(7_002), revealsSecrets: true) == [Self.url(7_002)])
        #expect(try search(Self.url(7_003), revealsSecrets: true) == [])
    }

    @Test func theWebPortSearchesOnlyWhatItShows() throws {
        let masked: String = "https://a.example/tenants/xxxxx/health"
        #expect(try search("550e8400", revealsSecrets: false) == [])
        #expect(try search("xxxxx7001", revealsSecrets: false) == [masked])
        #expect(try search("7002", revealsSecrets: false) == [], "the title shop has no end of a key")
        #expect(try search(Self.url(7_001), revealsSecrets: false) == [masked, masked])
        #expect(try search(Self.url(7_003), revealsSecrets: false) == [masked, masked])
    }

    @Test(arguments: [true, false]) func anUnlistedURLIsNotTakenForAListedOne(comparesSecrets: Bool) {
        for suffix in ["", "#http_2xx", "@blackbox"] {
            let titles = TargetTitles([Self.tenant(1, suffix: suffix)])
            func found(_ text: String) -> [Int] { titles.positions(meantBy: text, comparesSecrets: comparesSecrets) }
            #expect(found(Self.url(2)) == [] && found(String(Self.url(2).dropFirst(8))) == [], "\(suffix)")
            #expect(found(Self.url(1)) == [0] && found(String(Self.url(1).dropFirst(8))) == [0], "\(suffix)")
        }
    }

    @Test func onlyTheAdminSocketComparesTheSecretOfANamedTarget() {
        let titles = TargetTitles([Self.tenant(1, member: "shop"), Self.tenant(2, member: "lab")])
        let urls: [String] = [1, 2, 3].map(Self.url)
        let onSocket: [[Int]] = urls.map { titles.positions(meantBy: $0, comparesSecrets: true) }
        let onWebPort: [[Int]] = urls.map { titles.positions(meantBy: $0, comparesSecrets: false) }
        #expect(onSocket == [[0], [1], []])
        #expect(onWebPort == [[0, 1], [0, 1], [0, 1]])
    }

    @Test func anEqualChecksumIsNotEnoughOnTheAdminSocket() throws {
        let pair = try Self.colliding()
        for suffix in ["", "#http_2xx"] {
            let titles = TargetTitles([Self.tenant(pair.first, suffix: suffix)])
            #expect(titles.positions(meantBy: Self.url(pair.second), comparesSecrets: true) == [])
            #expect(titles.positions(meantBy: Self.url(pair.second), comparesSecrets: false) == [0], "no guess is refuted")
        }
    }

    @Test(arguments: [true, false]) func theLongerChecksumCounts(comparesSecrets: Bool) throws {
        let pair = try Self.colliding()
        let titles = TargetTitles([Self.tenant(pair.first), Self.tenant(pair.second, bits: 64)])
        #expect(titles.positions(meantBy: Self.url(pair.first), comparesSecrets: comparesSecrets) == [0])
        #expect(titles.positions(meantBy: Self.url(pair.second), comparesSecrets: comparesSecrets) == [1])
    }

    @Test func eachOfFiftyTenantsIsFoundByItsURLAndNoOtherIs() {
        let titles = TargetTitles((0..<50).map { Self.tenant($0, member: $0 % 2 == 0 ? nil : "t\($0)") })
        for number in 0..<100 {
            let expected: [Int] = number < 50 ? [number] : []
            #expect(titles.positions(meantBy: Self.url(number), comparesSecrets: true) == expected)
        }
    }

    @Test(arguments: [
        ("https://a/t/550e8400-e29b-41d4-a716-446655449f3c/health", "https://a/t/xxxxx9f3c/health"),
        ("https://a/v3/9aa3d95b3bc440fa88ea12eaa4456161", "https://a/v3/xxxxx6161"),
        ("https://a/?token=9aa3d95b3bc440fa88ea12eaa4456161&full=1", "https://a/?token=xxxxx6161&full=1"),
        ("https://a/9aa3d95b3bc440fa88ea/9bb3d95b3bc440fa88ea12eaa4456161?pw=a", "https://a/xxxxx/xxxxx6161?pw=xxxxx"),
        ("https://a/v3/9aa3d95b3bc440fa88ea12eaa445616", "https://a/v3/xxxxx"), ("https://a/?token=short", "https://a/?token=xxxxx"),
    ])
    func aTitleHasTheEndOfALongKeyOnly(address: String, title: String) {
        let titles = TargetTitles([Target(name: Self.name(address), address: address, probe: .http)])
        #expect(titles.all == [title])
        #expect(titles.positions(meantBy: title, comparesSecrets: true) == [0])
    }

    @Test func aChosenNameOrTitleGetsNoEndOfAKey() {
        var titled: Target = Self.tenant(2)
        titled.labels = [Target.Label(name: "quorum_title", value: "Lab")]
        #expect(TargetTitles([Self.tenant(1, member: "shop"), titled]).all == ["shop", "Lab"])
    }

    @Test func fiftyTenantsHaveFiftyTitles() {
        let titles = TargetTitles((0..<50).map { Self.tenant(1_000 + $0, bits: 64) })
        let expected: [String] = (1_000..<1_050).map { "https://a.example/tenants/xxxxx\($0)/health" }
        #expect(titles.all == expected)
        #expect(titles.positions(meantBy: "https://a.example/tenants/xxxxx1050/health", comparesSecrets: true) == [])
    }

    @Test func tenantsWhoseKeysEndAlikeAreCalledByTheirNames() {
        let targets: [Target] = [Self.tenant(1), Self.tenant(10_001)]
        #expect(TargetTitles(targets).all == targets.map(\.name))
    }

    @Test func aTitleOfTheLastReleaseStillFindsItsTarget() {
        var targets: [Target] = [Self.tenant(1), Self.tenant(2)]
        targets[0].labels = [Target.Label(name: "team", value: "lab")]
        targets[1].labels = [Target.Label(name: "team", value: "shop")]
        let former: String = "https://a.example/tenants/xxxxx/health"
        #expect(TargetTitles(targets).positions(meantBy: former + " (shop, critical)", comparesSecrets: true) == [1])
        #expect(TargetTitles(targets).positions(meantBy: former, comparesSecrets: true) == [0, 1])
        #expect(TargetTitles([targets[0]]).positions(meantBy: former, comparesSecrets: true) == [0])
    }
}
