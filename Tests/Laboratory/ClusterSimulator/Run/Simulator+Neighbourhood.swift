import NodeReplica
import RaftCore
import WireFormat

// Faults of the neighbourhood: names that do not lead where they should, copies of members, strangers, and connections that overlap.

extension Simulator {
    mutating func troubleNeighbourhood(_ kind: FaultKind, _ slot: Int, for duration: Int64) throws(Violation) {
        let others = machines.indices.filter { $0 != slot }
        guard !others.isEmpty else { return }
        switch kind {
        case .lookupHangs, .lookupFails, .lookupElsewhere:
            // One machine finds one of the others no more, or none of them.
            let lost = random.number(below: 2) == 0 ? [random.element(of: others)] : others
            let fault = ActiveFault(kind: kind, pairs: lost.map { (from: slot, to: $0) }, slots: [slot] + lost)
            begin(fault, for: duration)
            // A name is looked up only to dial.
            for other in lost where random.number(below: 2) == 0 { breakBothWays(slot, other) }
        case .lateClose: closeLate(slot, random.element(of: others), for: duration)
        case .clone:
            guard machines[slot].isRunning else { return }
            begin(ActiveFault(kind: kind, slots: Array(machines.indices)), for: duration)
            hasClones = true
            heap.push(.cloneDials(fault: lastFault, of: slot, boot: random.next()), at: now)
        default: try trial(slot, for: duration)
        }
    }

    private mutating func breakBothWays(_ slot: Int, _ other: Int) {
        breakLink(slot, other, dialerAfter: 0, acceptorAfter: plan.network.latency)
        breakLink(other, slot, dialerAfter: plan.network.latency, acceptorAfter: 0)
    }

    /// The dialer loses its connection at once and dials again, while the other side still believes in the old one.
    private mutating func closeLate(_ slot: Int, _ other: Int, for duration: Int64) {
        guard links[position(slot, other)].isAlive else { return }
        report.faults.count(.lateClose)
        for slot in [slot, other] { checkers.detector.disturbed(slot, now + duration) }
        breakLink(slot, other, dialerAfter: 0, acceptorAfter: duration)
    }

    // MARK: Names

    /// Another machine answers where a peer was dialled. It takes the dialer for what it is, and the dialer must notice.
    mutating func dialElsewhere(_ from: Int, _ to: Int) throws(Violation) {
        let others = machines.indices.filter { $0 != from && $0 != to && machines[$0].isRunning }
        guard !others.isEmpty, let dialled = endpoint(to, of: from), let first = machines[from].hello else { return }
        let other = random.element(of: others)
        guard let answer = machines[other].hello else { return }
        for slot in [from, other] { checkers.detector.disturbed(slot, now + plan.transport.connectTimeout) }
        let (inbound, outbound) = (strangeConnection(), strangeConnection())
        if try greet(other, Greeting(hello: first, host: machines[from].name), on: inbound) == .accepted {
            heap.push(.strangeCloses(slot: other, boot: machines[other].boot, inbound), at: now + plan.network.latency * 2)
        }
        guard machines[from].isRunning else { return }
        let greeting = Greeting(hello: answer, dialled: dialled, host: machines[other].name)
        guard try greet(from, greeting, on: outbound) == .accepted else { return }
        heap.push(.strangeCloses(slot: from, boot: machines[from].boot, outbound), at: now + plan.network.latency * 2)
        guard dialled.name != nil, dialled.name != machines[other].name else { return }
        throw Violation("greeting", "\(machines[from].name) takes \(machines[other].name) for \(dialled.name ?? "")")
    }

    mutating func strangeCloses(_ slot: Int, _ boot: UInt32, _ connection: ConnectionID) throws(Violation) {
        guard machines[slot].boot == boot else { return }
        try feed(.network(.closed(connection)), to: slot)
    }

    // MARK: Copies

    /// A process that was started on a copy of a machine's store dials the others, again and again. It never comes far enough to vote.
    mutating func cloneDials(_ fault: Int, of slot: Int, boot: UInt64) throws(Violation) {
        guard activeFaults[fault] != nil else { return }
        heap.push(.cloneDials(fault: fault, of: slot, boot: boot), at: now + random.around(plan.timing.heartbeat * 4))
        guard var hello = machines[slot].hello else { return }
        hello.boot = BootID(boot)
        for other in machines.indices where other != slot && machines[other].isRunning {
            let connection = strangeConnection()
            guard try greet(other, Greeting(hello: hello, host: "copy"), on: connection) == .accepted else { continue }
            heap.push(
                .strangeCloses(slot: other, boot: machines[other].boot, connection), at: now + random.around(plan.timing.electionTimeout))
        }
    }

    // MARK: Strangers

    /// A node with a valid certificate, and no member, greets a machine and says what only members may say.
    private mutating func trial(_ slot: Int, for duration: Int64) throws(Violation) {
        guard machines[slot].isRunning else { return }
        report.faults.count(.stranger)
        // Where no leader is known, it can bring a later term.
        for slot in machines.indices { checkers.detector.disturbed(slot, now + duration) }
        let hello = strangerHello(number: random.number(below: 1 << 40))
        let connection = strangeConnection()
        let boot = machines[slot].boot
        guard try greet(slot, Greeting(hello: hello, host: "guest"), on: connection) == .accepted else { return }
        heap.push(.strangeCloses(slot: slot, boot: boot, connection), at: now + duration)
        for frame in provocations(at: slot, as: hello) where machines[slot].boot == boot {
            try feed(.network(.frame(frame, on: connection)), to: slot)
        }
    }

    // MARK: Before the cluster is founded

    /// Now and then, an initial member comes last, and another one loses its store while the others wait.
    ///
    /// - Returns: the late one.
    mutating func expectLateFounder() -> Int? {
        guard plan.voters > 2, random.number(below: 2) == 0 else { return nil }
        // The first by name founds the cluster, and must not be one of the two.
        let order = random.shuffled(plan.voters).filter { $0 > 0 }
        heap.push(.founderWiped(slot: order[1]), at: random.around(plan.timing.electionTimeout / 2))
        return order[0]
    }

    /// An initial member loses its store before anything is in it. Its successor is an initial member as well.
    mutating func wipeFounder(_ slot: Int, for duration: Int64) throws(Violation) {
        let identity = machines[slot].identity
        let disk = checkers.ledger.disks[identity.number]
        guard slot < plan.voters, machines[slot].hasProcess, machines[slot].store.writing == nil, !machines[slot].isJoining else { return }
        guard disk.lastIndex == 0, disk.hardState == HardState() else { return }
        guard tolerates(losing: identity.id) else { return }
        try endProcess(slot, nil)
        report.faults.count(.wipe)
        tell(slot, "is wiped before it belongs to a cluster")
        renew(slot)
        heap.push(.start(slot: slot), at: now + duration)
    }
}
