import DNSMessages
import Testing

@testable import NameResolution

/// Fifty questions below `example`, which probes ask at an interval, and the resolver's check once a minute.
private final class Lookups: NameQueries {
    var zone: Reply = .serverFailure
    var control: Reply = .noName
    private(set) var controlQueries = 0
    private var records = FailingRecords()
    private var second: Int64 = 0
    private let interval: Int64
    private let questions = (0..<50).map { RecordQuestion(name: "host\($0).shop.example", type: .ns) }

    init(interval: Int64 = 5) { self.interval = interval }

    func query(_ name: String, _ family: AddressChoice.Family, known: NameServers.Known, completion: @escaping (Reply) -> Void) {
        if name.hasPrefix("quorum-") { controlQueries += 1 }
        completion(name.hasPrefix("quorum-") ? control : zone)
    }

    var isResolverFailing: Bool { records.isResolverFailing(at: second * 1_000_000_000) }

    func schedule(after delay: Int64, _ body: @escaping () -> Void) {}

    /// Returns how many probes have blamed the zone.
    func pass(seconds: Int64) -> Int {
        var blamed = 0
        for _ in 0..<seconds {
            let now = second * 1_000_000_000
            func ask(_ question: RecordQuestion) -> Bool { records.note(zone, to: question, outage: ResolverOutage(), at: now) }
            if second % interval == 0 { blamed += questions.count(where: ask) }
            if second % 60 == 59 {
                let check = records.check(at: now)
                check.run(on: self) { [self] completed in
                    for question in records.apply(completed, at: now) { _ = ask(question) }
                }
            }
            second += 1
        }
        return blamed
    }
}

@Suite struct FailingRecordsTests {
    @Test(arguments: [5, 900] as [Int64]) func aBrokenZoneIsBlamedUntilItResponds(interval: Int64) {
        let lookups = Lookups(interval: interval)
        #expect(lookups.pass(seconds: 115) == 0)
        _ = lookups.pass(seconds: 785)
        #expect(lookups.pass(seconds: 1) == 50 && lookups.controlQueries <= 6 && !lookups.isResolverFailing)
        lookups.zone = .noData
        #expect(lookups.pass(seconds: interval) == 0)
        lookups.zone = .serverFailure
        #expect(lookups.pass(seconds: interval) == 0)
    }

    @Test func aLostUplinkAndItsAftermathBlameNoZone() {
        let lookups = Lookups()
        lookups.control = .serverFailure
        #expect(lookups.pass(seconds: 600) == 0 && lookups.controlQueries == 20 && lookups.isResolverFailing)
        lookups.control = .noName
        #expect(lookups.pass(seconds: 900) == 0)
        #expect(lookups.pass(seconds: 120) > 0)
    }
}
