import RaftCore
import Testing

@testable import NodeReplica

/// A node that joins takes in configurations of before its peer belonged, while the two are connected already.
@Suite struct LinkTableTests {
    @Test func aConnectionOutlastsConfigurationsWithoutItsPeer() {
        var links = LinkTable()
        let peer = NodeID(2)
        _ = links.opened(peer, boot: BootID(7), direction: .outbound)
        links.keep([NodeID(3)])
        links.keep([peer, NodeID(3)])
        #expect(links.peerLinks[peer]?.isUp == true)
        #expect(links.closed(peer, boot: BootID(7), direction: .outbound) == .disconnected)
        links.keep([NodeID(3)])
        #expect(links.peerLinks[peer] == nil)
    }

    @Test func aPeerIsForgottenOnceItIsNotConnected() {
        var links = LinkTable()
        let peer = NodeID(2)
        links.measured(peer, roundTrip: .milliseconds(1), at: MonotonicInstant(nanoseconds: 0))
        #expect(links.peerLinks.isEmpty, "nothing is kept of a peer that was never connected")
        _ = links.opened(peer, boot: BootID(7), direction: .inbound)
        links.forget(peer)
        #expect(links.peerLinks[peer] != nil)
        _ = links.closed(peer, boot: BootID(7), direction: .inbound)
        links.forget(peer)
        #expect(links.peerLinks[peer] == nil)
    }

    @Test func theRoundTripOfWhoIsGoneNoLongerCounts() {
        var links = LinkTable()
        for (peer, time) in [(1, 2), (2, 500)] as [(UInt64, Int)] {
            _ = links.opened(NodeID(peer), boot: BootID(peer), direction: .outbound)
            links.measured(NodeID(peer), roundTrip: .milliseconds(time), at: MonotonicInstant(nanoseconds: 0))
        }
        #expect(links.slowestRoundTrip == .milliseconds(500))
        _ = links.closed(NodeID(2), boot: BootID(2), direction: .outbound)
        #expect(links.slowestRoundTrip == .milliseconds(2))
    }

    /// The connection to the first process stays open meanwhile, and nobody opens it again.
    @Test func aPeerIsReachedAgainAfterACopyOfItHasSpoken() {
        var links = LinkTable()
        let peer = NodeID(2)
        let (own, copy) = (BootID(7), BootID(8))
        _ = links.opened(peer, boot: own, direction: .outbound)
        _ = links.opened(peer, boot: own, direction: .inbound)
        _ = links.closed(peer, boot: own, direction: .inbound)
        #expect(links.opened(peer, boot: copy, direction: .inbound) == .processGone)
        #expect(links.peerLinks[peer]?.isUp == false)
        _ = links.closed(peer, boot: copy, direction: .inbound)
        #expect(links.opened(peer, boot: own, direction: .inbound) == .processGone)
        #expect(links.peerLinks[peer]?.isUp == true)
    }

    /// The kernel of a machine that lost its power closes nothing. The connection to its old process does not hide the end of the new one.
    @Test func aHalfOpenConnectionDoesNotStandForTheNextProcess() {
        var links = LinkTable()
        let peer = NodeID(2)
        _ = links.opened(peer, boot: BootID(7), direction: .outbound)
        _ = links.opened(peer, boot: BootID(8), direction: .inbound)
        #expect(links.closed(peer, boot: BootID(8), direction: .inbound) == .disconnected)
        #expect(links.closed(peer, boot: BootID(7), direction: .outbound) == .nothing)
        links.forget(peer)
        #expect(links.peerLinks[peer] == nil)
    }
}
