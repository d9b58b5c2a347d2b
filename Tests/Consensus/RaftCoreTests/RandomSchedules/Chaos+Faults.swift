@testable import RaftCore

// What goes wrong with processes, links and disks.

extension Chaos {
    mutating func disturb() {
        if happens(plan.crash) { crash(anyone()) }
        if happens(plan.blackout) { for number in everyone { crash(number) } }
        if happens(plan.restart), case let number = anyone(), cluster.hosts[Int(number) - 1].node == nil { cluster.restart(number) }
        if happens(plan.cut) { cut(anyone()) }
        if happens(plan.hold) { held.append(Cluster.Link(from: node(anyone()), to: node(anyone()))) }
        if happens(plan.stall) { stalled.append(node(anyone())) }
        if happens(plan.repair) { cluster.cut = [] }
        if happens(plan.repair) { held = [] }
        if happens(plan.repair) { stalled = [] }
        if happens(plan.rumour) { rumour() }
        if happens(plan.replay) { replay() }
        if plan.restore > 0 { troubleStores() }
    }

    /// A leader gets entries that few others see, and then a rival. That makes logs diverge.
    mutating func ambush(_ leader: UInt64) {
        guard happens(plan.ambush) else { return }
        for _ in 0..<number(below: 4) { propose(at: leader) }
        if plan.change > 0, happens(300) { changeMembers(at: leader) }
        if happens(300) { stalled.append(node(leader)) }
        if happens(700) { cluster.cut = [] }
        cut(leader)
        if happens(500) { declareGone(leader) }
    }

    mutating func crash(_ number: UInt64) {
        guard cluster.hosts[Int(number) - 1].node != nil else { return }
        let outstanding = cluster.hosts[Int(number) - 1].writes.count
        let kept = happens(500) ? 0 : self.number(below: outstanding + 1)
        cluster.crash(number, keeping: kept)
        counts[.crashes] += 1
        counts[.lostWrites] += outstanding - kept
    }

    /// Cuts a node off, alone or with a friend, or breaks one of its links.
    private mutating func cut(_ number: UInt64) {
        counts[.cuts] += 1
        let side = happens(500) ? [number] : [number, anyone()]
        let others = happens(700) ? Array(everyone) : [anyone()]
        let isOneWay = happens(200)
        for one in side {
            for other in others where !side.contains(other) {
                cluster.cut.append(Cluster.Link(from: node(one), to: node(other)))
                if !isOneWay { cluster.cut.append(Cluster.Link(from: node(other), to: node(one))) }
            }
        }
    }

    /// Somebody gets news from the transport, which may be wrong.
    private mutating func rumour() {
        let peer = anyone()
        let observer = anyone()
        switch number(below: 8) {
        case 0..<4: declareGone(anyLeader())
        case _ where peer == observer: break
        case 4: _ = cluster.input(Int(observer) - 1) { $0.abandonLeader(now: $1) }
        case 5: _ = cluster.input(Int(observer) - 1) { $0.receiving(from: node(peer), now: $1) }
        default: cluster.peerConnected(peer, at: observer)
        }
    }

    /// Forces an election while the leader still leads.
    private mutating func declareGone(_ leader: UInt64) {
        for number in everyone where number != leader {
            cluster.processGone(leader, at: number, slot: happens(500) ? .zero : .milliseconds(20))
            if happens(500) { cluster.fireDeadline(number) }
        }
    }

    private mutating func replay() {
        let shelf = attic[number(below: attic.count)]
        guard !shelf.isEmpty else { return }
        counts[.replays] += 1
        cluster.messages.append(shelf[number(below: shelf.count)])
        cluster.deliver(at: cluster.messages.count - 1)
    }
}
