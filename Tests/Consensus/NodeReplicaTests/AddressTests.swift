import RaftCore
import Testing
import WireFormat

@testable import ClusterHealth
@testable import NodeReplica

/// Which address counts, as `AddressRule` decides. An operator has added the member as `d.example:1`.
@Suite struct AddressTests {
    /// Each row says whether the node's address wins: when it is alone, when the leader has reached it there, and otherwise.
    private static let table: [(own: String, isGuessed: Bool, wins: [Bool])] = [
        ("d:1", false, [true, true, true]), ("d.example:2", false, [true, true, true]), ("10.0.0.4:1", false, [true, true, true]),
        ("d:1", true, [true, false, false]), ("d:2", true, [true, false, false]), ("d.example:2", true, [true, true, false]),
        ("10.0.0.4:1", true, [true, true, false]), ("[fd00::4]:1", true, [true, true, false]), ("", false, [false, false, false]),
    ]

    @Test(arguments: [true, false], [true, false]) func eachSourceWinsAsTheTableSays(provesNames: Bool, isTaken: Bool) {
        for row in Self.table {
            var hello = Guests.hello("d", incarnation: 9)
            (hello.listenAddress, hello.isAddressGuessed) = (row.own, row.isGuessed)
            for (column, wins) in row.wins.enumerated() {
                let rule = AddressRule(provesNames: provesNames, isAlone: column == 0, isTaken: isTaken, isReached: column == 1)
                let expected: String = wins && provesNames && !isTaken ? row.own : "d.example:1"
                #expect(rule.address(stored: "d.example:1", hello: hello) == expected, "\(row), \(rule)")
            }
        }
    }

    @Test(arguments: [true, false], ["d", "e"])
    func onlyAProvenLearnerIsDialledWhereItsRequestSays(provesNames: Bool, name: String) throws {
        let others: [Membership.Member] = [
            Membership.Member(id: NodeID(2), name: "b", role: .learner, address: "b:1", webURL: ""),
            Membership.Member(id: NodeID(9), name: "d", role: .learner, address: "d.example:1", webURL: ""),
        ]
        let stored = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own] + others)
        var node = try TestedNode(stored: [stored], provesNames: provesNames)
        node.pass(.seconds(3))
        let follower = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        let request = JoinRequest(sequence: 1, incarnation: NodeID(9), name: name, address: "other:1", webURL: "")
        node.take(.network(.frame(.joinRequest(request), on: follower)))
        node.pass(.seconds(3))
        #expect(node.dials.contains("other:1") == (provesNames && name == "d"))
        #expect(node.node.published.status.membership == stored, "a request alone stores nothing")
    }

    /// The other voters are b and d. Nobody leads.
    private func follower(provesNames: Bool, storing address: String = "d.example:1") throws -> TestedNode {
        let others: [Membership.Member] = [
            Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: ""),
            Membership.Member(id: NodeID(9), name: "d", role: .voter, address: address, webURL: ""),
        ]
        let stored: Membership = Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own] + others)
        return try TestedNode(stored: [stored], provesNames: provesNames)
    }

    @Test(arguments: [true, false], ["d.example:1", "d2:1"]) func onlyAProvenMoveIsPassedOn(provesNames: Bool, address: String) throws {
        var node: TestedNode = try follower(provesNames: provesNames)
        var hello: Hello = Guests.hello("d", incarnation: 9, clusterID: TestedNode.clusterID)
        hello.listenAddress = address
        node.take(.network(.greeted(ConnectionID(99), Guests.inbound(hello))))
        node.pass(.seconds(5))
        _ = node.meet(Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID))
        let told: Frame = .moves([Move(member: NodeID(9), address: address)])
        #expect(node.pass(.seconds(2)).frames(to: NodeID(2)).contains(told) == (provesNames && address == "d2:1"))
        node.take(.network(.closed(ConnectionID(99))))
        #expect(!node.pass(.seconds(5)).frames(to: NodeID(2)).contains(told))
    }

    @Test(arguments: [true, false], [("b", 2), ("guest", 5)] as [(String, UInt64)])
    func onlyAProvenMemberIsBelievedAboutAMove(provesNames: Bool, sender: (name: String, id: UInt64)) throws {
        var node: TestedNode = try follower(provesNames: provesNames)
        let connection: ConnectionID = node.meet(Guests.hello(sender.name, incarnation: sender.id, clusterID: TestedNode.clusterID))
        let moves: [Move] = [Move(member: NodeID(9), address: "d2:1"), Move(member: NodeID(4), address: "stranger:1")]
        node.take(.network(.frame(.moves(moves), on: connection)))
        #expect(node.dials.contains("d2:1") == (provesNames && sender.name == "b"))
        #expect(node.dials.contains("d.example:1") && !node.dials.contains("stranger:1"))
    }

    @Test(arguments: ["10.0.0.4:1", "d.example:1"]) func aStoredIPAddressIsDialledUntilItRespondsAgain(stored: String) throws {
        var node: TestedNode = try follower(provesNames: true, storing: stored)
        var hello: Hello = Guests.hello("d", incarnation: 9, clusterID: TestedNode.clusterID)
        (hello.listenAddress, hello.isAddressGuessed) = ("d:1", true)
        node.take(.network(.greeted(ConnectionID(97), Guests.inbound(hello))))
        let guess: PeerEndpoint = PeerEndpoint(id: NodeID(9), name: "d", address: "d:1")
        node.take(.network(.greeted(ConnectionID(98), Greeting(hello: hello, dialled: guess, host: "10.0.0.5"))))
        let former: PeerEndpoint = PeerEndpoint(id: NodeID(9), name: "d", address: stored)
        let isIPAddress: Bool = stored == "10.0.0.4:1"
        for failures in 0..<50 {
            #expect(node.node.missesStoredAddress(of: NodeID(9)) == (isIPAddress && failures >= 2))
            node.take(.network(.dialFailed(former, problem: "no response", isRefused: false)))
        }
        #expect(node.dials.contains("d:1") && node.dials.contains(stored) == isIPAddress)
        guard isIPAddress else { return }
        node.take(.network(.greeted(ConnectionID(99), Greeting(hello: hello, dialled: former, host: "10.0.0.4"))))
        #expect(node.dials.contains(stored) && !node.dials.contains("d:1"))
    }

    @Test(arguments: [true, false]) func aStoredIPAddressIsLeftAloneOnlyIfAnotherMemberHasIt(isMember: Bool) throws {
        var node: TestedNode = try follower(provesNames: true, storing: "10.0.0.4:1")
        var hello: Hello = Guests.hello("d", incarnation: 9, clusterID: TestedNode.clusterID)
        (hello.listenAddress, hello.isAddressGuessed) = ("d:1", true)
        node.take(.network(.greeted(ConnectionID(97), Guests.inbound(hello))))
        let guess: PeerEndpoint = PeerEndpoint(id: NodeID(9), name: "d", address: "d:1")
        node.take(.network(.greeted(ConnectionID(98), Greeting(hello: hello, dialled: guess, host: "10.0.0.5"))))
        let occupant: Hello = Guests.hello(isMember ? "b" : "stranger", incarnation: isMember ? 2 : 77, clusterID: TestedNode.clusterID)
        let former: PeerEndpoint = PeerEndpoint(id: NodeID(9), name: "d", address: "10.0.0.4:1")
        node.take(.network(.greeted(ConnectionID(99), Greeting(hello: occupant, dialled: former, host: "10.0.0.4"))))
        #expect(node.dials.contains("d:1") && node.dials.contains(former.address) == !isMember)
        #expect(node.node.missesStoredAddress(of: NodeID(9)) == isMember)
    }

    @Test(arguments: [true, false]) func aTakenAddressIsDialledAgainOnlyIfItsOccupantHasRestarted(hasRestarted: Bool) throws {
        var node: TestedNode = try follower(provesNames: true, storing: "10.0.0.4:1")
        var hello: Hello = Guests.hello("d", incarnation: 9, clusterID: TestedNode.clusterID)
        (hello.listenAddress, hello.isAddressGuessed) = ("d:1", true)
        node.take(.network(.greeted(ConnectionID(96), Guests.inbound(hello))))
        let guess: PeerEndpoint = PeerEndpoint(id: NodeID(9), name: "d", address: "d:1")
        node.take(.network(.greeted(ConnectionID(97), Greeting(hello: hello, dialled: guess, host: "10.0.0.5"))))
        var occupant: Hello = Guests.hello("b", incarnation: 2, clusterID: TestedNode.clusterID)
        let former: PeerEndpoint = PeerEndpoint(id: NodeID(9), name: "d", address: "10.0.0.4:1")
        node.take(.network(.greeted(ConnectionID(98), Greeting(hello: occupant, dialled: former, host: "10.0.0.4"))))
        if hasRestarted { occupant.boot = BootID(55) }
        let own: PeerEndpoint = PeerEndpoint(id: NodeID(2), name: "b", address: "b:1")
        node.take(.network(.greeted(ConnectionID(99), Greeting(hello: occupant, dialled: own, host: "10.0.0.6"))))
        #expect(node.dials.contains(former.address) == hasRestarted)
        #expect(node.node.missesStoredAddress(of: NodeID(9)))
    }

    /// What d knows, when these of the members a and b report its stored address as stale.
    private func snapshot(reporters: [String], down: [String] = [], storedURL: String = "http://d.example:80") throws -> ReplicaSnapshot {
        let members: [Membership.Member] = [
            Membership.Member(id: NodeID(1), name: "a", role: .voter, address: "a:1", webURL: ""),
            Membership.Member(id: NodeID(2), name: "b", role: .voter, address: "b:1", webURL: ""),
            Membership.Member(id: TestedNode.own.id, name: "d", role: .voter, address: "d.example:1", webURL: storedURL),
        ]
        let membership: Membership = Membership(clusterID: TestedNode.clusterID, members: members)
        var snapshot: ReplicaSnapshot = try TestedNode(stored: [membership]).node.published
        snapshot.caughtUp = true
        snapshot.status.leader = NodeID(1)
        snapshot.view.apply(membership)
        let stale = ReportedFinding(kind: ReportedFinding.staleAddress, subject: "d", count: 1, position: "", names: ["d.example:1"])
        snapshot.view.rows.updateEach { _, row in
            row.isUp = !down.contains(row.name)
            row.sample = HealthSample(measuredAt: WallTime(milliseconds: 1), version: "test")
            row.sample?.findings = reporters.contains(row.name) ? [stale] : []
        }
        return snapshot
    }

    @Test(
        arguments: [
            ([], [], "d.example"), (["a"], [], "d.example"), (["a", "b"], [], "d"), (["a"], ["b"], "d.example"),
            (["b"], ["b"], "d.example"), (["a", "b"], ["a", "b"], "d.example"),
        ] as [([String], [String], String)])
    func aURLLeavesAStoredHostThatNoRunningMemberCanUse(reporters: [String], down: [String], host: String) throws {
        let seen: ReplicaSnapshot = try snapshot(reporters: reporters, down: down)
        var url: OwnURL = OwnURL(configured: "http://d:80", status: seen.status, at: MonotonicInstant(nanoseconds: 0))
        #expect(url.follow(seen, at: MonotonicInstant(nanoseconds: 0)) == "http://d.example:80")
        #expect(url.follow(seen, at: MonotonicInstant(nanoseconds: 0) + .seconds(120)) == "http://\(host):80")
    }

    @Test func aURLKeepsAStoredNameWhoseRecordIsOftenMissingBriefly() throws {
        let start: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
        let (missing, found): (ReplicaSnapshot, ReplicaSnapshot) = (try snapshot(reporters: ["a", "b"]), try snapshot(reporters: []))
        var url: OwnURL = OwnURL(configured: "http://d:80", status: found.status, at: start)
        for second in 0..<5_000 {
            #expect(url.follow(second % 100 < 90 ? missing : found, at: start + .seconds(second)) == "http://d.example:80")
        }
    }

    @Test func aURLThatHasLeftTheStoredHostStaysWhileAnotherMemberIsDown() throws {
        let start: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
        let whole: ReplicaSnapshot = try snapshot(reporters: ["a", "b"])
        var url: OwnURL = OwnURL(configured: "http://d:80", status: whole.status, at: start)
        _ = url.follow(whole, at: start)
        #expect(url.follow(whole, at: start + .seconds(120)) == "http://d:80")
        #expect(url.follow(try snapshot(reporters: ["a"], down: ["b"]), at: start + .seconds(600)) == "http://d:80")
    }

    @Test func aRestartedNodeKeepsItsHostNameUntilTheStoredHostHasWorkedForAMinute() throws {
        let start: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
        let seen: ReplicaSnapshot = try snapshot(reporters: [], storedURL: "http://d:80")
        var leaderless: ReplicaSnapshot = seen
        leaderless.status.leader = nil
        var url: OwnURL = OwnURL(configured: "http://d:80", status: seen.status, at: start)
        #expect(url.follow(leaderless, at: start + .seconds(600)) == "http://d:80")
        #expect(url.follow(seen, at: start + .seconds(660)) == "http://d:80")
        #expect(url.follow(seen, at: start + .seconds(661)) == "http://d.example:80")
    }

    @Test func aURLTakesTheStoredHostUnlessThatIsLoopback() {
        for host in ["d.example", "10.0.0.4", "[fd00::4]", "127.example"] {
            #expect(AddressRule.url("http://d:80", withHostOf: "\(host):1") == "http://\(host):80")
        }
        for host in ["localhost", "d.localhost", "127.0.1.1", "[::1]", "d"] {
            #expect(AddressRule.url("http://D:80", withHostOf: "\(host):1") == "http://D:80")
        }
    }
}
