import RaftCore
import Testing
import WireFormat

@testable import NodeReplica

/// The connections of one node, and its rules for them.
@Suite struct NeighboursTests {
    private let now = MonotonicInstant(nanoseconds: 0)

    private func member(_ id: UInt64, _ name: String) -> Membership.Member {
        Membership.Member(id: NodeID(id), name: name, role: .voter, address: "\(name):1", webURL: "")
    }

    /// Node 1, named a, in a cluster of a, b and c that b leads.
    private func neighbours(maximumGuests: Int = 256) -> Neighbours {
        let hello = Guests.hello("a", incarnation: 1, clusterID: ClusterID(high: 1, low: 1))
        var neighbours = Neighbours(hello: hello, firstPeers: [], maximumGuests: maximumGuests)
        let members = [member(1, "a"), member(2, "b"), member(3, "c")]
        neighbours.connect(Array(members.dropFirst()), governing: Membership(clusterID: ClusterID(high: 1, low: 1), members: members))
        _ = neighbours.follows(NodeID(2), applied: nil, removed: [])
        return neighbours
    }

    @Test func aMemberHasRoomBesideAnyNumberOfGuests() {
        var neighbours = neighbours(maximumGuests: 1)
        func cause(_ name: String, _ id: UInt64) -> RejectionCause? {
            neighbours.refusal(of: Guests.inbound(Guests.hello(name, incarnation: id)))?.cause
        }
        #expect(cause("x", 8) == nil)
        _ = neighbours.accept(ConnectionID(1), Guests.inbound(Guests.hello("x", incarnation: 8)), at: now)
        #expect(cause("y", 9) == .tooManyConnections)
        #expect(cause("x", 8) == nil, "it takes its own place")
        #expect(cause("c", 3) == nil)
        _ = neighbours.closed(ConnectionID(1))
        #expect(cause("y", 9) == nil)
    }

    /// Member b has responded at the stored address of c. Then the configuration changes.
    @Test(arguments: [
        (stored: "10.0.0.4:1", b: "member", isDialled: false), (stored: "10.0.0.4:1", b: "leaving", isDialled: false),
        (stored: "10.0.0.4:1", b: "gone", isDialled: true), (stored: "10.0.0.7:1", b: "member", isDialled: true),
    ])
    func aStoredAddressIsDialledAgainOnceItOrItsOccupantHasChanged(stored: String, b: String, isDialled: Bool) {
        var neighbours = neighbours()
        let clusterID = ClusterID(high: 1, low: 1)
        func configure(storing address: String, b state: String) {
            let c = Membership.Member(id: NodeID(3), name: "c", role: .voter, address: address, webURL: "")
            let members = [member(1, "a")] + (state == "member" ? [member(2, "b")] : []) + [c]
            neighbours.connect(state == "gone" ? [c] : [member(2, "b"), c], governing: Membership(clusterID: clusterID, members: members))
        }
        configure(storing: "10.0.0.4:1", b: "member")
        var hello = Guests.hello("c", incarnation: 3, clusterID: clusterID)
        hello.isAddressGuessed = true
        _ = neighbours.accept(ConnectionID(1), Guests.inbound(hello), at: now)
        let guess = PeerEndpoint(id: NodeID(3), name: "c", address: "c:1")
        _ = neighbours.accept(ConnectionID(2), Greeting(hello: hello, dialled: guess, host: "10.0.0.5"), at: now)
        let taken = PeerEndpoint(id: NodeID(3), name: "c", address: "10.0.0.4:1")
        _ = neighbours.refused(Greeting(hello: Guests.hello("b", incarnation: 2, clusterID: clusterID), dialled: taken, host: "10.0.0.4"))
        configure(storing: stored, b: b)
        #expect(neighbours.endpoints(looks: []).contains { $0.address == stored } == isDialled)
    }

    @Test func twoProcessesWithCopiesOfOneStoreAreNamed() {
        var neighbours = neighbours()
        let boots = [Guests.hello("b", incarnation: 2, boot: 20), Guests.hello("b", incarnation: 2, boot: 21)]
        let told = (0..<5).map { turn in
            neighbours.accept(ConnectionID(UInt64(turn)), Guests.inbound(boots[turn % 2]), at: now).twins
        }
        #expect(told.count { $0 != nil } == 1)
        #expect(told.compactMap { $0 }.first?.hasPrefix("two processes claim to be \"b\", at 10.0.0.") == true)
    }

    /// Each time, it is back before the others notice that the old connection has ended.
    @Test func aMemberWhoseMachineLosesPowerAgainAndAgainIsNoCopy() {
        var neighbours = neighbours()
        let told = (20...25 as ClosedRange<UInt64>).map { boot in
            neighbours.accept(ConnectionID(boot), Guests.inbound(Guests.hello("b", incarnation: 2, boot: boot)), at: now).twins
        }
        #expect(told.allSatisfy { $0 == nil })
    }

    @Test func aConnectionIsJudgedAgainWhenTheMembersChange() {
        var neighbours = neighbours()
        _ = neighbours.accept(ConnectionID(1), Guests.inbound(Guests.hello("c", incarnation: 3)), at: now)
        _ = neighbours.accept(ConnectionID(2), Guests.outbound(Guests.hello("c", incarnation: 3)), at: now)
        #expect(neighbours.refuseAgain(dialling: neighbours.endpoints(looks: [])).isEmpty)
        let members = [member(1, "a"), member(2, "b"), member(30, "c")]
        neighbours.connect(Array(members.dropFirst()), governing: Membership(clusterID: ClusterID(high: 1, low: 1), members: members))
        let refused = neighbours.refuseAgain(dialling: neighbours.endpoints(looks: []))
        #expect(refused.map(\.refusal.cause) == [.incarnation, .incarnation])
        #expect(refused.map(\.refusal.member) == ["c", "c"])
        #expect(neighbours[ConnectionID(1)] == nil && neighbours[ConnectionID(2)] == nil)
    }

    /// Its new address is dialled at once. To wait for the log would be a deadlock when two of three members move together.
    @Test func aMemberThatHasMovedIsDialledAtBothAddressesUntilOneAnswers() {
        var neighbours = neighbours()
        func addresses() -> [String] { neighbours.endpoints(looks: []).map(\.address) }
        var hello = Guests.hello("c", incarnation: 3)
        hello.listenAddress = "new:1"
        let news = neighbours.accept(ConnectionID(1), Guests.inbound(hello), at: now)
        #expect(news.hasNewPeers)
        #expect(addresses() == ["b:1", "c:1", "new:1"])
        let answer = Greeting(hello: hello, dialled: PeerEndpoint(id: NodeID(3), name: "c", address: "new:1"), host: "10.0.0.3")
        #expect(neighbours.refusal(of: answer) == nil)
        let isSettled = neighbours.accept(ConnectionID(2), answer, at: now).hasNewPeers
        #expect(isSettled && addresses() == ["b:1", "new:1"])
        let isLost = neighbours.closed(ConnectionID(2))?.hasNewPeers
        #expect(isLost == true && addresses() == ["b:1", "c:1", "new:1"])
    }

    /// Member c, stored as `c:1`, has dialled and has been reached at its guess.
    private func reachedAtGuess(_ address: String) -> (Neighbours, Hello) {
        var neighbours = neighbours()
        var hello = Guests.hello("c", incarnation: 3)
        (hello.listenAddress, hello.isAddressGuessed) = (address, true)
        _ = neighbours.accept(ConnectionID(1), Guests.inbound(hello), at: now)
        _ = neighbours.accept(
            ConnectionID(2), Greeting(hello: hello, dialled: PeerEndpoint(name: "c", address: address), host: ""), at: now)
        return (neighbours, hello)
    }

    @Test func aStoredAddressThatWorksWinsOverAGuessThatRespondsFirst() {
        var (neighbours, hello) = reachedAtGuess("10.0.0.3:1")
        #expect(neighbours.endpoints(looks: []).map(\.address) == ["b:1", "c:1", "10.0.0.3:1"])
        _ = neighbours.accept(ConnectionID(3), Greeting(hello: hello, dialled: PeerEndpoint(name: "c", address: "c:1"), host: ""), at: now)
        #expect(neighbours.endpoints(looks: []).map(\.address) == ["b:1", "c:1"])
    }

    @Test func aGuessCountsOnceTheStoredAddressHasFailedTwice() {
        var (neighbours, _) = reachedAtGuess("10.0.0.3:1")
        for address in ["b:1", "b:1", "c:1", "c:1"] {
            #expect(!neighbours.hasSettled(on: "10.0.0.3:1", for: NodeID(3)))
            _ = neighbours.failed(at: address)
        }
        #expect(neighbours.hasSettled(on: "10.0.0.3:1", for: NodeID(3)))
        #expect(neighbours.endpoints(looks: []).map(\.address) == ["b:1", "10.0.0.3:1"])
    }

    /// A node that joins hears from the leader before it has a configuration, and the first one that it gets may be old.
    @Test func aGuestThatBecomesAMemberIsDialledWhereItSaysToo() {
        var neighbours = Neighbours(hello: Guests.hello("a", incarnation: 1), firstPeers: [], maximumGuests: 256)
        var hello = Guests.hello("c", incarnation: 3)
        hello.listenAddress = "new:1"
        _ = neighbours.accept(ConnectionID(1), Guests.inbound(hello), at: now)
        let members = [member(1, "a"), member(3, "c")]
        neighbours.connect([member(3, "c")], governing: Membership(clusterID: ClusterID(high: 1, low: 1), members: members))
        #expect(neighbours.endpoints(looks: []).map(\.address) == ["c:1", "new:1"])
    }

    /// A member restarts at a new address while the connection to its old process is half open. The leader must not store the old address.
    @Test func aConnectionToAnEarlierProcessConfirmsNoAddress() {
        var neighbours = neighbours()
        var moved = Guests.hello("c", incarnation: 3, boot: 31)
        moved.listenAddress = "new:1"
        _ = neighbours.accept(ConnectionID(1), Guests.outbound(Guests.hello("c", incarnation: 3, boot: 30)), at: now)
        _ = neighbours.accept(ConnectionID(2), Guests.inbound(moved), at: now)
        #expect(neighbours.response(of: NodeID(3)) == nil)
        _ = neighbours.closed(ConnectionID(1))
        _ = neighbours.accept(ConnectionID(3), Guests.outbound(moved), at: now)
        #expect(neighbours.response(of: NodeID(3))?.listenAddress == "new:1")
    }

    @Test func aMemberCannotMoveToTheAddressOfAnother() {
        var neighbours = neighbours()
        var hello = Guests.hello("c", incarnation: 3)
        hello.listenAddress = "b:1"
        _ = neighbours.accept(ConnectionID(1), Guests.inbound(hello), at: now)
        #expect(neighbours.endpoints(looks: []).map(\.address) == ["b:1", "c:1"])
    }

    /// Many guests with large frames would fill the memory.
    @Test func aGuestIsTrustedOnceItLeads() {
        var neighbours = neighbours()
        #expect(!neighbours.accept(ConnectionID(1), Guests.inbound(Guests.hello("x", incarnation: 8)), at: now).isTrusted)
        #expect(neighbours.accept(ConnectionID(2), Guests.inbound(Guests.hello("c", incarnation: 3)), at: now).isTrusted)
        #expect(neighbours.newlyTrusted().isEmpty)
        _ = neighbours.follows(NodeID(8), applied: nil, removed: [])
        #expect(neighbours.newlyTrusted() == [ConnectionID(1)])
        #expect(neighbours.newlyTrusted().isEmpty)
    }

    /// The new leader's last entry removes c, and may still come to nothing.
    @Test func aLeaderCallsNobodyRemovedBeforeTheRemovalIsApplied() {
        var neighbours = neighbours()
        let rest = [member(1, "a"), member(2, "b")]
        let membership = Membership(clusterID: ClusterID(high: 1, low: 1), members: rest)
        neighbours.connect([rest[1]], governing: membership)
        var hello = Guests.hello("c", incarnation: 3)
        hello.clusterID = membership.clusterID
        _ = neighbours.follows(NodeID(1), applied: nil, removed: [])
        #expect(neighbours.refusal(of: Guests.inbound(hello)) == nil)
        let mustJudgeAgain = neighbours.follows(NodeID(1), applied: membership, removed: [])
        #expect(mustJudgeAgain)
        #expect(neighbours.refusal(of: Guests.inbound(hello))?.cause == .removed)
    }
}
