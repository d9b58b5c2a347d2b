import NodeReplica
import RaftCore
import TestSupport
import Testing
import WireFormat

@testable import ExporterNode
@testable import MetricsServer

/// `members add` for a node that also asks to join.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct AddingTests {
    @Test func aNodeThatJoinsWhileItIsLookedUpCountsAsAdded() async throws {
        let answer = try await add(at: "d:1")
        #expect(answer.status == 200)
        #expect(answer.text == #"{"message":"d is a learner"}"#, "the command has made no entry of its own")
    }

    @Test func aNodeThatJoinsWithAnotherAddressIsRefused() async throws {
        let answer = try await add(at: "alias:1")
        #expect(answer.status == 409 && answer.text.contains("d is a member already"), "\(answer.text)")
    }

    private func add(at address: String) async throws -> (status: Int, text: String) {
        var result = (status: 0, text: "")
        // The command waits two election timeouts for the join, which a busy disk may need.
        try await withLonePages(electionTimeout: .seconds(15)) { pages in
            async let joining: Void = pages.driver.joinDuringLookup(at: address)
            let answer = try await pages.answer("/api/v1/members?member=d&address=\(address)", method: .post)
            try await joining
            result = (answer.status, answer.text)
        }
        return result
    }
}

extension NodeDriver {
    /// Once a command waits, node d answers at the address and asks to join, before the command can go on.
    fileprivate func joinDuringLookup(at address: String) async throws {
        for _ in 0..<60_000 where askers.isEmpty { try await Task.sleep(for: .milliseconds(1)) }
        let hello = Hello(
            protocolVersion: 1, clusterName: "test", clusterID: nil, memberName: "d", incarnation: NodeID(9), boot: BootID(2),
            programVersion: "1", listenAddress: "d:1", webURL: "", kind: .node, bootstrapped: false)
        let (outbound, inbound) = (ConnectionID(1_001), ConnectionID(1_002))
        perform(.network(.greeted(outbound, Greeting(hello: hello, dialled: PeerEndpoint(name: nil, address: address), host: "10.0.0.9"))))
        perform(.network(.greeted(inbound, Greeting(hello: hello, host: "10.0.0.9"))))
        let request = JoinRequest(sequence: 1, incarnation: hello.incarnation, name: "d", address: "d:1", webURL: "")
        perform(.network(.frame(.joinRequest(request), on: inbound)))
    }
}
