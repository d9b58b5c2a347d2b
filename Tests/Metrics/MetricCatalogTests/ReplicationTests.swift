import ClusterHealth
import RaftCore
import Testing

@testable import MetricCatalog

struct ReplicationTests {
    /// What a new leader with 900 entries says of a member that has not responded to it.
    ///
    /// - Parameter wallSeconds: since the member's verdict, which is 12 s ago by the cluster's clock.
    private func replication(floor: UInt64?, role: Membership.Role = .voter, wallSeconds: Int64 = 12) throws -> Replication {
        let id: NodeID = ExampleFacts.gamma
        let example: ClusterHealthView = ExampleFacts.view().view
        let row: MemberRow = try #require(example.rows[id])
        let member = Membership.Member(id: id, name: row.name, role: role, address: row.address, webURL: row.webURL)
        let membership = Membership(clusterID: ExampleFacts.membership.clusterID, members: [member])
        var floors: NodeMap<StoreFloor> = NodeMap()
        floors[id] = floor.map { StoreFloor(index: LogIndex($0), term: Term(1)) }
        let view = ClusterHealthView(
            membership: membership, rows: example.rows, clusterTime: ClusterTime(milliseconds: row.since.milliseconds + 12_000),
            wallTime: WallTime(milliseconds: row.sinceWall.milliseconds + 1_000 * wallSeconds), transitions: [], floors: floors)
        let progress = RaftStatus.PeerProgress(
            matchIndex: .zero, nextIndex: LogIndex(899), lagEntries: 900, lag: .seconds(2), lastContact: nil)
        return Replication(of: id, progress, in: view)
    }

    @Test(arguments: [(UInt64?.some(880), UInt64?.some(20)), (nil, nil)])
    func `a member that died before this leader lags by its outage, and never by the whole log`(floor: UInt64?, entries: UInt64?) throws {
        let found: Replication = try replication(floor: floor)
        #expect(found.lag == .seconds(12) && found.lagEntries == entries && found.matchIndex == floor)
    }

    @Test func `the time in which all nodes were down counts, and a clock that was set back takes nothing away`() throws {
        #expect(try replication(floor: 880, wallSeconds: 75).lag == .seconds(75))
        #expect(try replication(floor: 880, wallSeconds: -3_600).lag == .seconds(12))
    }

    @Test func `the floor that a learner had as a voter gives no estimate`() throws {
        let found: Replication = try replication(floor: 880, role: .learner)
        #expect(found.lag == .seconds(12) && found.lagEntries == nil && found.matchIndex == nil)
    }
}
