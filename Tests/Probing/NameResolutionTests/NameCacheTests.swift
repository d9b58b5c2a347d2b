import Testing

@testable import NameResolution

/// The rules that depend on time, on a clock of the test.
struct NameCacheTests {
    private let second: Int64 = 1_000_000_000

    @Test(arguments: [Reply.noName, .failed("SERVFAIL")]) func lookupsWithoutAnAddressBackOff(reply: Reply) {
        var name = CachedName()
        var asked: [Int64] = []
        for time: Int64 in 0..<100 {
            guard name.askIfDue(.any, at: time * second) || name.doubt(at: time * second) else { continue }
            asked.append(time)
            name.receive(v4: reply, v6: reply)
        }
        #expect(asked == [0, 1, 3, 7, 15, 31, 61, 91])
    }

    @Test(arguments: [1, 500, 999, 1_000, 4_000]) func theProbeAfterAFailureGetsTheNewAddress(millisecondsAfterLookup: Int64) {
        var name = CachedName(v4: records("127.0.0.2"), v6: .noData)
        let (failure, retry) = (millisecondsAfterLookup * 1_000_000, (millisecondsAfterLookup + 100) * 1_000_000)
        name.usedAt = failure
        let asks = [name.doubt(at: failure), name.askIfDue(.any, at: retry)]
        var seen = [retry, retry + second].map { name.resolution(.any, grace: second, at: $0) }
        name.receive(v4: records("127.0.0.3"), v6: .noData)
        seen.append(name.resolution(.any, grace: second, at: retry))
        #expect(asks == [millisecondsAfterLookup >= 1_000, millisecondsAfterLookup < 1_000])
        #expect(seen == [nil, found("127.0.0.2"), found("127.0.0.3")])
    }

    @Test(arguments: [true, false]) func onlyItsOwnFailedProbeCostsANameAWholeSearch(hasProbeFailed: Bool) {
        var cache: NameCache = NameCache()
        cache.names["db"] = CachedName(v4: .noData, v6: records("::1"))
        _ = cache.shortcut(for: "db", among: ["db.test"])
        _ = cache.count("db", foundAs: "db.test", hasFailed: false, at: 0)
        if hasProbeFailed { _ = cache.names["db"]?.doubt(at: second) }
        _ = cache.count("broken", foundAs: nil, hasFailed: true, at: second)
        let families: [AddressChoice.Family]? = cache.shortcut(for: "db", among: ["db.test"])?.families
        #expect(families == (hasProbeFailed ? nil : [.v6]))
    }

    @Test func eachChoiceGetsTheUsableOrLastGoodAddresses() {
        let (v4, v6, failed) = (records("127.0.0.3", "127.0.0.2"), records("::1"), Reply.failed("SERVFAIL"))
        let cases: [(Reply?, Reply?, AddressChoice, Resolution?)] = [
            (v4, v6, .prefer(.v6), found("::1", "127.0.0.2", "127.0.0.3")), (v4, nil, .prefer(.v4), found("127.0.0.2", "127.0.0.3", "::1")),
            (v4, nil, .prefer(.v6), nil), (v4, failed, .prefer(.v6), found("127.0.0.2", "127.0.0.3", "::1")),
            (failed, records(unroutable), .any, found("127.0.0.2", unroutable)), (failed, failed, .only(.v6), found("::1")),
            (v4, .noData, .only(.v6), .notFound), (.noName, .noName, .any, .notFound),
            (v4, records(unroutable), .only(.v6), found(unroutable)),
        ]
        for (index, (v4, v6, choice, expected)) in cases.enumerated() {
            var name = CachedName(v4: records("127.0.0.2"), v6: records("::1"))
            _ = name.askIfDue(choice, at: 5 * second)
            name.receive(v4: v4, v6: v6)
            #expect(name.resolution(choice, grace: second, at: 5 * second) == expected, "case \(index)")
        }
    }

    @Test func addressesHoldForTheirTTLAndAnOlderLookupDoesNotReplaceThem() {
        var name = CachedName(v4: records("127.0.0.2"), v6: .noData)
        let asks = [4, 5, 6].map { name.askIfDue(.any, at: $0 * second) }
        name.receive(v4: records("127.0.0.3"), v6: .noData)
        name.record(.noName, for: .v4, routable: [], askedAt: 0, at: 6 * second)
        #expect(asks == [false, true, false])
        #expect(name.resolution(.any, grace: 0, at: 6 * second) == found("127.0.0.3"))
    }

    @Test func aFullCacheDropsTheNamesUsedLongestAgo() {
        var (cache, name) = (NameCache(), CachedName())
        for index in 0..<NameCache.maximumNames {
            name.usedAt = Int64(index)
            cache.names["\(index)"] = name
        }
        _ = cache.use("new", .any, grace: 0, at: second)
        let kept = ["0", "40000", "new"].filter { cache.names[$0] != nil }
        #expect(kept == ["40000", "new"])
    }

    private func records(_ addresses: String...) -> Reply { .found(addresses.compactMap(NetworkAddress.init(numeric:)), ttlSeconds: 5) }
}

extension CachedName {
    fileprivate init(v4: Reply, v6: Reply) {
        self.init()
        _ = askIfDue(.any, at: 0)
        receive(v4: v4, v6: v6)
    }

    fileprivate mutating func receive(v4: Reply?, v6: Reply?) {
        let routable = Set(["127.0.0.2", "127.0.0.3", "::1"].compactMap(NetworkAddress.init(numeric:)))
        if let v4 { record(v4, for: .v4, routable: routable, askedAt: askedAt, at: askedAt) }
        if let v6 { record(v6, for: .v6, routable: routable, askedAt: askedAt, at: askedAt) }
    }
}
