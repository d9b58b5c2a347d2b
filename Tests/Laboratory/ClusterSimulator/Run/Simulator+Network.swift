import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

// The network: connections as the transport keeps them, and what becomes of the frames on them.

extension Simulator {
    func position(_ from: Int, _ to: Int) -> Int { from * machines.count + to }

    // MARK: Dialling

    /// Whether a node wants a connection with a machine.
    func isPeer(_ to: Int, of from: Int) -> Bool { endpoint(to, of: from) != nil }

    func endpoint(_ to: Int, of from: Int) -> PeerEndpoint? { machines[from].endpoints.first { $0.address == machines[to].address } }

    /// A node wants connections with other endpoints: those with others end.
    mutating func connect(_ endpoints: [PeerEndpoint], of slot: Int) throws(Violation) {
        machines[slot].endpoints = endpoints
        tell(slot, "wants connections with \(endpoints.map { "\($0.name ?? "")@\($0.address)" }.joined(separator: ", "))")
        for other in machines.indices where other != slot {
            let at = position(slot, other)
            if isPeer(other, of: slot) {
                redial(slot, other, after: 0)
            } else if links[at].dialerSees != nil {
                hangUp(slot, other)
            }
        }
    }

    /// A node ends a connection that it has dialled. Its frames on the way still arrive, unless the path is cut or stalled.
    private mutating func hangUp(_ from: Int, _ to: Int) {
        let at = position(from, to)
        guard links[at].isAlive, links[at].cuts == 0, links[at].stalls == 0 else {
            return breakLink(from, to, dialerAfter: 0, acceptorAfter: plan.network.latency)
        }
        let connection = links[at].connection
        heap.push(.closed(from: from, to: to, connection: connection, atDialer: true), at: now)
        let last = max(now + plan.network.latency, links[at].lastArrival + 1)
        heap.push(.closed(from: from, to: to, connection: connection, atDialer: false), at: last)
    }

    /// Dials a peer after a wait, unless it is connected; a dial on its way is replaced.
    mutating func redial(_ from: Int, _ to: Int, after wait: Int64) {
        let at = position(from, to)
        guard links[at].dialerSees == nil, isPeer(to, of: from) else { return }
        links[at].attempt &+= 1
        heap.push(.dial(from: from, to: to, attempt: links[at].attempt), at: now + wait)
    }

    mutating func dial(_ from: Int, _ to: Int, _ attempt: UInt32) throws(Violation) {
        let at = position(from, to)
        guard links[at].attempt == attempt, links[at].dialerSees == nil, machines[from].hasProcess, isPeer(to, of: from) else { return }
        guard machines[from].isRunning else { return redial(from, to, after: plan.timing.heartbeat) }
        guard links[at].cuts == 0, links[position(to, from)].cuts == 0 else {
            return failed(from, to, after: plan.transport.connectTimeout)
        }
        if links[at].hangingLookups > 0 { return failed(from, to, after: plan.transport.connectTimeout) }
        if links[at].failingLookups > 0 {
            failed(from, to, after: 0)
            guard let endpoint = endpoint(to, of: from) else { return }
            return try feed(.network(.dialFailed(endpoint, problem: "no such host", isRefused: false)), to: from)
        }
        if links[at].wrongLookups > 0 {
            failed(from, to, after: plan.network.latency * 2)
            return try dialElsewhere(from, to)
        }
        if links[at].refusals > 0 { return try refused(from, to) }
        switch machines[to].state {
        case .running: try connect(from, to)
        case .frozen: failed(from, to, after: plan.transport.connectTimeout)
        case .down(let answersDials):
            if answersDials { try refused(from, to) } else { failed(from, to, after: plan.transport.connectTimeout) }
        case .lost, .outside: try refused(from, to)
        }
    }

    private mutating func failed(_ from: Int, _ to: Int, after wait: Int64) {
        redial(from, to, after: wait + links[position(from, to)].nextBackoff(plan.transport, jitter: random.next()))
    }

    private mutating func refused(_ from: Int, _ to: Int) throws(Violation) {
        failed(from, to, after: plan.network.latency * 2)
        guard var endpoint = endpoint(to, of: from) else { return }
        endpoint.id = endpoint.id ?? links[position(from, to)].learned
        try feed(.network(.dialFailed(endpoint, problem: "connection refused", isRefused: true)), to: from)
    }

    /// The hellos are exchanged, and each side says whether it accepts the other.
    private mutating func connect(_ from: Int, _ to: Int) throws(Violation) {
        let at = position(from, to)
        guard let dialled = endpoint(to, of: from), let first = machines[from].hello, let answer = machines[to].hello else { return }
        links[at].begin()
        let connection = links[at].connection
        let atAcceptor = Simulator.connectionID(at, connection, atDialer: false)
        try feed(.network(.greeted(atAcceptor, Greeting(hello: first, host: machines[from].name))), to: to)
        guard links[at].connection == connection, machines[from].isRunning else { return }
        guard links[at].acceptorSees != nil else { return try refusedByPeer(from, to, dialled) }
        let atDialer = Simulator.connectionID(at, connection, atDialer: true)
        try feed(.network(.greeted(atDialer, Greeting(hello: answer, dialled: dialled, host: machines[to].name))), to: from)
        guard links[at].connection == connection, links[at].dialerSees == nil else { return }
        // Its own side has refused the other one.
        strangersRefused += 1
        links[at].isAlive = false
        heap.push(.closed(from: from, to: to, connection: connection, atDialer: false), at: now + plan.network.latency)
        failed(from, to, after: plan.network.latency * 2)
    }

    private mutating func refusedByPeer(_ from: Int, _ to: Int, _ endpoint: PeerEndpoint) throws(Violation) {
        let at = position(from, to)
        strangersRefused += 1
        links[at].isAlive = false
        failed(from, to, after: plan.network.latency * 2)
        guard let refusal = links[at].refusal else { return }
        links[at].refusal = nil
        try feed(.network(.refusedByPeer(endpoint, refusal.rejection)), to: from)
    }

    // MARK: Orders of the nodes

    /// One end of a connection as its node calls it.
    static func connectionID(_ at: Int, _ connection: UInt32, atDialer: Bool) -> ConnectionID {
        ConnectionID(UInt64(connection) << 17 | UInt64(at) << 1 | (atDialer ? 1 : 0))
    }

    /// The link of a connection, if it is the link's present one.
    private func place(_ id: ConnectionID) -> (at: Int, atDialer: Bool)? {
        let at = Int(id.rawValue >> 1 & 0xffff)
        guard at != Simulator.strangeLink else { return nil }
        return links[at].connection == UInt32(truncatingIfNeeded: id.rawValue >> 17) ? (at, id.rawValue & 1 == 1) : nil
    }

    mutating func accept(_ id: ConnectionID) {
        if Simulator.isStrange(id) { greetingVerdict = .accepted }
        guard let (at, atDialer) = place(id), links[at].isAlive else { return }
        let (from, to) = (at / machines.count, at % machines.count)
        if atDialer {
            links[at].dialerSees = seen(to)
            links[at].learned = machines[to].identity.id
            links[at].backoffStep = 0
        } else {
            links[at].acceptorSees = seen(from)
            // A node that dials can be dialled.
            redial(to, from, after: 0)
        }
    }

    /// A node ends a connection: the other end learns of it.
    mutating func end(_ id: ConnectionID, _ refusal: Refusal?) {
        if Simulator.isStrange(id), let refusal { greetingVerdict = .refused(refusal.cause) }
        guard let (at, atDialer) = place(id) else { return }
        let (from, to) = (at / machines.count, at % machines.count)
        if links[at].acceptorSees == nil, !atDialer { return links[at].refusal = refusal }
        guard links[at].isAlive else { return }
        if atDialer { links[at].dialerSees = nil } else { links[at].acceptorSees = nil }
        let latency = plan.network.latency
        breakLink(from, to, dialerAfter: atDialer ? nil : latency, acceptorAfter: atDialer ? latency : nil)
        if atDialer { failed(from, to, after: latency) }
    }

    private func seen(_ slot: Int) -> Link.Seen { Link.Seen(identity: machines[slot].identity, boot: machines[slot].boot) }

    // MARK: Breaking

    /// A connection is broken; its ends learn of it after the waits given, nil for not at all.
    mutating func breakLink(_ from: Int, _ to: Int, dialerAfter: Int64?, acceptorAfter: Int64?) {
        let at = position(from, to)
        guard links[at].isAlive else { return }
        links[at].isAlive = false
        links[at].held = []
        machines[to].halfOpenUntil = max(machines[to].halfOpenUntil, now + (acceptorAfter ?? 0))
        let connection = links[at].connection
        if let dialerAfter { heap.push(.closed(from: from, to: to, connection: connection, atDialer: true), at: now + dialerAfter) }
        if let acceptorAfter { heap.push(.closed(from: from, to: to, connection: connection, atDialer: false), at: now + acceptorAfter) }
    }

    mutating func closed(_ from: Int, _ to: Int, _ connection: UInt32, atDialer: Bool) throws(Violation) {
        let at = position(from, to)
        let id = Simulator.connectionID(at, connection, atDialer: atDialer)
        // The link has another connection by now. The old one may still stand at this end, if the new one was refused.
        guard links[at].connection == connection else { return try feed(.network(.closed(id)), to: atDialer ? from : to) }
        if atDialer {
            guard links[at].dialerSees != nil else { return }
            links[at].dialerSees = nil
            redial(from, to, after: links[at].nextBackoff(plan.transport, jitter: random.next()))
            try feed(.network(.closed(id)), to: from)
        } else {
            guard links[at].acceptorSees != nil else { return }
            links[at].acceptorSees = nil
            links[at].isAlive = false
            try feed(.network(.closed(id)), to: to)
        }
    }

    /// A process has ended: its kernel closes its connections when the machine lives, and nobody says anything when it does not.
    mutating func processGone(_ slot: Int, answersDials: Bool) {
        for peer in machines.indices where peer != slot {
            let out = position(slot, peer)
            let inward = position(peer, slot)
            links[out].dialerSees = nil
            links[inward].acceptorSees = nil
            let reaches = links[out].cuts == 0 && answersDials
            // Until it gives the connection up, nothing that it says arrives here, though a new process may run by then.
            if !reaches, links[inward].isAlive { checkers.detector.disturbed(peer, now + plan.transport.unacknowledgedTimeout) }
            breakLink(slot, peer, dialerAfter: nil, acceptorAfter: reaches ? plan.network.latency : plan.transport.inboundSilence)
            breakLink(peer, slot, dialerAfter: reaches ? plan.network.latency : plan.transport.unacknowledgedTimeout, acceptorAfter: nil)
        }
    }

    /// A path was cut or carries again: on connections, what was held leaves in a burst, or they are given up after a while.
    mutating func pathChanged(_ from: Int, _ to: Int) {
        for (one, two) in [(from, to), (to, from)] {
            let at = position(one, two)
            if links[at].cuts > 0 || links[position(two, one)].cuts > 0 {
                guard plan.network.isStream, links[at].isAlive else { continue }
                let event = SimulatedEvent.unacknowledged(from: one, to: two, connection: links[at].connection)
                heap.push(event, at: now + plan.transport.unacknowledgedTimeout)
            }
            if links[at].cuts == 0, links[at].stalls == 0 { flush(at) }
        }
    }

    mutating func unacknowledged(_ from: Int, _ to: Int, _ connection: UInt32) {
        let at = position(from, to)
        guard links[at].connection == connection, links[at].isAlive else { return }
        guard links[at].cuts > 0 || links[position(to, from)].cuts > 0 else { return }
        breakLink(from, to, dialerAfter: 0, acceptorAfter: plan.transport.inboundSilence)
    }

    private mutating func flush(_ at: Int) {
        let held = links[at].held
        links[at].held = []
        for delivery in held where delivery.connection == links[at].connection {
            schedule(delivery, at: at, delay: plan.network.latency)
        }
    }

    // MARK: Frames

    mutating func send(_ frame: Frame, from slot: Int, to peer: NodeID) throws(Violation) {
        guard let target = self.slot(of: peer), links[position(slot, target)].dialerSees?.identity.id == peer else { return }
        if case .raft = frame, links[position(slot, target)].raftLosses > 0 { return report.faults.count(.drop) }
        transmit(try content(frame, from: slot), from: slot, to: target)
    }

    private func content(_ frame: Frame, from slot: Int) throws(Violation) -> Delivery.Content {
        guard case .raft(let message, _) = frame else { return .bytes(FrameCoding.encode(frame)) }
        guard plan.encodesFrames || machines[slot].isLater else { return .frame(frame) }
        let bytes = FrameCoding.encode(frame)
        guard machines[slot].isLater else { return .bytes(bytes) }
        let saysMore = LaterVersion.frame(bytes, saying: UInt8(truncatingIfNeeded: report.events))
        do throws(WireFormatError) {
            let known = LaterVersion.known(of: try FrameCoding.decode(saysMore))
            guard known == LaterVersion.known(of: frame) else { throw .malformed(what: "it says something else") }
        } catch {
            throw Violation("later-version", "\(message.body) as a later version sends it: \(error)")
        }
        return .bytes(saysMore)
    }

    mutating func ping(_ slot: Int, _ boot: UInt32) {
        guard machines[slot].boot == boot, machines[slot].hasProcess else { return }
        heap.push(.ping(slot: slot, boot: boot), at: now + plan.timing.pingInterval)
        // A member that runs on an older copy of its store may be shown down until it has healed.
        if machines[slot].rollback != nil { checkers.detector.disturbed(slot, now) }
        guard machines[slot].isRunning else { return }
        let local = machines[slot].clock.monotonic(at: now)
        let ping: Delivery.Content = .ping(sentLocal: local, waitsToHeal: machines[slot].hello?.waitsToHeal ?? false)
        for peer in machines.indices where isPeer(peer, of: slot) { transmit(ping, from: slot, to: peer) }
    }

    private mutating func transmit(_ content: Delivery.Content, from: Int, to: Int) {
        let at = position(from, to)
        guard links[at].isAlive, links[at].dialerSees != nil else { return }
        let delivery = Delivery(
            from: from, sender: machines[from].identity.id, to: to, connection: links[at].connection, content: content)
        plan.network.isStream ? stream(delivery, at) : scatter(delivery, at)
    }

    /// As a connection does: in order, at the path's bandwidth, and late rather than lost.
    private mutating func stream(_ delivery: Delivery, _ at: Int) {
        if links[at].cuts > 0 || links[at].stalls > 0 {
            if links[at].held.count < Link.maximumHeld { links[at].held.append(delivery) }
            return
        }
        var delay = latency()
        if weather.isLossy, random.happens(inMillion: plan.network.lossRate) {
            report.faults.count(.drop)
            delay += plan.transport.retransmission
        }
        schedule(delivery, at: at, delay: delay)
    }

    /// - Parameter delay: from when a byte leaves until it arrives.
    private mutating func schedule(_ delivery: Delivery, at: Int, delay: Int64) {
        let size: Int = delivery.content.size
        let first: Int64 = max(now, links[at].busyUntil)
        links[at].busyUntil = first + Int64(size) * links[at].byteTime
        if size > Link.largeBytes { links[at].bytesOfLargeFrames += size }
        for left in stride(from: first + plan.timing.heartbeat, to: links[at].busyUntil, by: Int(plan.timing.heartbeat)) {
            var part: Delivery = delivery
            part.content = .progress(PartialFrame(received: Int((left - first) / links[at].byteTime), length: size))
            deliver(part, on: at, at: left + delay)
        }
        deliver(delivery, on: at, at: links[at].busyUntil + delay)
    }

    private mutating func deliver(_ delivery: Delivery, on at: Int, at arrival: Int64) {
        let ordered = max(arrival, links[at].lastArrival + 1)
        links[at].lastArrival = ordered
        heap.push(.deliver(delivery), at: ordered)
    }

    /// Harsher than a connection: each frame by itself, lost, doubled or overtaken.
    private mutating func scatter(_ delivery: Delivery, _ at: Int) {
        guard links[at].cuts == 0 else { return report.faults.count(.drop) }
        if links[at].stalls > 0 {
            if links[at].held.count < Link.maximumHeld { links[at].held.append(delivery) }
            return
        }
        if weather.isLossy, random.happens(inMillion: plan.network.lossRate) { return report.faults.count(.drop) }
        var wait = latency()
        if weather.isReordering, random.happens(inMillion: plan.network.reorderRate) {
            report.faults.count(.reorder)
            wait += random.number(from: 0, to: plan.timing.electionTimeout)
        } else {
            links[at].lastArrival = max(links[at].lastArrival + 1, now + wait)
            wait = links[at].lastArrival - now
        }
        heap.push(.deliver(delivery), at: now + wait)
        if weather.isDoubling, random.happens(inMillion: plan.network.duplicateRate) {
            report.faults.count(.duplicate)
            heap.push(.deliver(delivery), at: now + wait + random.number(from: 0, to: plan.timing.electionTimeout))
        }
    }

    private mutating func latency() -> Int64 {
        plan.network.latency + random.number(from: 0, to: plan.network.jitter + 1) + (weather.isSlow ? random.around(weather.slowness) : 0)
    }

    mutating func arrived(_ delivery: Delivery) throws(Violation) {
        let link = links[position(delivery.from, delivery.to)]
        guard link.connection == delivery.connection, link.isAlive, link.acceptorSees != nil else { return }
        let connection = Simulator.connectionID(position(delivery.from, delivery.to), delivery.connection, atDialer: false)
        switch delivery.content {
        case .frame(let frame): try arrived(frame, on: connection, delivery)
        case .bytes(let bytes):
            let frame: Frame
            do throws(WireFormatError) {
                frame = try FrameCoding.decode(bytes)
            } catch {
                throw Violation("wire-format", "a frame of \(delivery.sender) cannot be read: \(error)")
            }
            try arrived(frame, on: connection, delivery)
        case .progress(let part): try feed(.network(.progress(connection, part)), to: delivery.to)
        case .ping(let sent, let waitsToHeal):
            if machines[delivery.to].isRunning { transmit(.pong(echoedLocal: sent), from: delivery.to, to: delivery.from) }
            try feed(.network(.pinged(connection, waitsToHeal: waitsToHeal)), to: delivery.to)
        case .pong(let echoed):
            let elapsed = machines[delivery.to].clock.monotonic(at: now) - echoed
            try feed(.network(.contact(connection, roundTrip: .nanoseconds(max(0, elapsed)))), to: delivery.to)
        }
    }

    private mutating func arrived(_ frame: Frame, on connection: ConnectionID, _ delivery: Delivery) throws(Violation) {
        let input: NodeInput = .network(.frame(frame, on: connection))
        if mayArrive(input, at: delivery.to) { try feed(input, to: delivery.to) }
    }
}
