@testable import RaftCore

// Older copies of disks, and what hellos say about them.

extension Cluster {
    /// What a node has promised, by its disk and by what is really committed.
    func floor(of number: UInt64) -> StoreFloor {
        let host = hosts[position(number)]
        let last = host.disk.entries.last { checker.committed.holds($0) }
        let commitTerm = last.map { checker.commitTerms[Int($0.index.rawValue) - 1] } ?? .zero
        let term = hasLateFloors ? min(commitTerm, host.disk.hardState.term) : host.disk.hardState.term
        return StoreFloor(index: last?.index ?? .zero, term: term).raised(by: host.floor)
    }

    /// Ends a node, and puts an older copy of its disk back. Its next start hears of its floor.
    mutating func putBack(_ copy: Disk, at number: UInt64) {
        crash(number)
        trace("\(number) goes back to \(copy.end), \(copy.hardState)")
        let position = position(number)
        hosts[position].floor = floor(of: number)
        hosts[position].formerDisks.append(hosts[position].disk)
        hosts[position].disk = copy
        checker.forgetCampaigns(of: node(number))
        messages = messages.filter { outlivesRestore(of: number, $0) }
    }

    /// A new process has new connections. It gets nothing older than what its predecessor got, and no request of its predecessor
    /// arrives after its own. Votes and acknowledgements stay on their way, because healing has to withstand them.
    func outlivesRestore(of number: UInt64, _ envelope: Envelope) -> Bool {
        if envelope.from == node(number) { return envelope.message.body.isReply }
        return envelope.to != node(number) || envelope.number > hosts[position(number)].received[envelope.from] ?? 0
    }

    /// A node that heals votes only after every voter's disk has left the terms in which its forgotten promises count.
    mutating func checkHealingVotes(in write: StorageWrite, at position: Int) {
        guard case .catchingUp(let first) = hosts[position].node?.healing else { return }
        guard write.messages.bodies.contains(where: { $0.voteRequest != nil || $0.voteReply?.granted == true }) else { return }
        for voter in hosts[position].shadow.governing?.voters ?? [] where voter != hosts[position].id {
            let other = hosts[self.position(voter.rawValue)]
            guard (other.formerDisks + [other.disk]).allSatisfy({ $0.hardState.term < first }) else { continue }
            checker.fail("\(hosts[position].id) votes while it heals, and \(voter) may still follow a leader before term \(first)")
        }
    }

    /// Beside a leader, a store heals only after every voter has replied. It gives up only if it has lost 30 entries or two terms.
    mutating func checkHealing(_ facts: [RaftFact], at position: Int) {
        let host = hosts[position]
        if facts.contains(.healsBesideLeader) {
            for voter in host.shadow.governing?.voters ?? [] where voter != host.id && !host.replied.contains(voter) {
                checker.fail("\(host.id) heals beside a leader, and \(voter) may hold a vote that it has forgotten")
            }
        }
        guard facts.contains(.cannotHeal(.leaderWorks)) else { return }
        let hasLostMore = (host.formerDisks + [host.disk]).contains {
            $0.entries.count > host.disk.entries.count + 30 || $0.hardState.term >= host.disk.end.term.next.next
        }
        if !hasLostMore { checker.fail("\(host.id) gives up beside a leader, though it has lost only its last writes") }
    }

    /// A hello precedes the messages of a connection. Only a node that heals reads the voters in it.
    mutating func greet(before envelope: Envelope) {
        let receiver = position(envelope.to.rawValue)
        hosts[receiver].received[envelope.from] = max(envelope.number, hosts[receiver].received[envelope.from] ?? 0)
        guard hosts[receiver].node?.isHealing == true else { return }
        if case .preVoteReply = envelope.message.body { hosts[receiver].replied[envelope.from] = true }
        let voters = hosts[position(envelope.from.rawValue)].shadow.governing?.voters ?? []
        _ = input(receiver) { $0.greeted(by: envelope.from, floor: nil, voters: voters, now: $1) }
    }
}
