import ClusterHealth
import RaftCore
import Testing

@testable import MetricCatalog

struct ReplicationTests {
    @Test(arguments: [(UInt64?.some(880), UInt64?.some(20)), (nil, nil)])
    func `a member that died before this leader lags by its outage, and never by the whole log`(floor: UInt64?, entries: UInt64?) throws {
        let (id, example) = (ExampleFacts.gamma, ExampleFacts.view())
        let row = try #require(example.view.rows[id])
        var (facts, floors) = (example, NodeMap<StoreFloor>())
        floors[id] = floor.map { StoreFloor(index: LogIndex($0), term: Term(1)) }
        facts.view = ClusterHealthView(
            membership: example.view.membership, rows: example.view.rows,
            clusterTime: ClusterTime(milliseconds: row.since.milliseconds + 12_000), wallTime: example.view.wallTime, transitions: [],
            floors: floors)
        facts.tracking.progress[id] = .init(
            matchIndex: .zero, nextIndex: LogIndex(899), lagEntries: 900, lag: .seconds(2), lastContact: nil)
        let found = try #require(Replication(of: id, row, in: facts))
        #expect(found.lag == .seconds(12) && found.lagEntries == entries && found.matchIndex == floor)
    }
}
