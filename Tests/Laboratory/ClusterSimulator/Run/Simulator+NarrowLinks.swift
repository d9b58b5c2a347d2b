import ClusterHealth
import NodeReplica
import RaftCore

/// All links become narrow, and an operator applies a long list at any node. It becomes active, crosses no link twice, and causes no
/// election. The detector's oracle sees to it that no member goes down.
struct NarrowLinkDrill: Equatable {
    let list: TargetList
    /// How long the list takes on one link, in nanoseconds.
    let crossing: Int64
    let term: Term
}

/// Only the leader's links become narrow, and an operator applies a long list. The view pauses for no longer than promised.
struct NarrowLeaderDrill: Equatable {
    let leader: Int
    /// The node at which the list was applied, and the end of its log at the last scrape.
    let asked: Int
    var askedLog: LogIndex = .zero
    /// In nanoseconds.
    let duration: Int64
    var servedAt: Int64
}

extension Simulator {
    /// - Returns: the leader, who must stay.
    mutating func narrowLinks(askingAt asked: Int, leading: Int) throws(Violation) -> NodeID {
        let list: TargetList = try longList()
        let crossing: Int64 = random.number(from: plan.timing.downAfter * 5 / 4, to: plan.timing.downAfter * 2)
        for at in links.indices { (links[at].byteTime, links[at].bytesOfLargeFrames) = (crossing / Int64(list.size), 0) }
        drill = .narrowLinks(NarrowLinkDrill(list: list, crossing: crossing, term: machines[leading].standing.term))
        targets.lists.append(list)
        try applyList(targets.lists.count - 1, at: asked)
        return machines[leading].identity.id
    }

    /// - Returns: nil, because the leader makes way.
    mutating func narrowLeader(_ leading: Int, askingAt asked: Int) throws(Violation) -> NodeID? {
        let list: TargetList = try longList()
        let crossing: Int64 = random.number(from: plan.narrowLeaderBound * 3 / 2, to: plan.narrowLeaderBound * 3)
        for other in machines.indices {
            for at in [position(leading, other), position(other, leading)] { links[at].byteTime = crossing / Int64(list.size) }
        }
        // A follower must send the list to the leader first.
        drill = .narrowLeader(
            NarrowLeaderDrill(leader: leading, asked: asked, duration: (asked == leading ? 1 : 2) * crossing, servedAt: now))
        targets.lists.append(list)
        try applyList(targets.lists.count - 1, at: asked)
        return nil
    }

    /// A node has answered a scrape.
    mutating func timeViewsBesideNarrowLeader(isServed: Bool) throws(Violation) {
        guard case .narrowLeader(var state) = drill else { return }
        guard now - state.servedAt <= plan.narrowLeaderBound else {
            throw fail("there was no view for \((now - state.servedAt) / RunPlan.millisecond) ms, and only one node's links are narrow")
        }
        if isServed || electionAwaitsSender(state) { state.servedAt = now }
        state.askedLog = machines[state.asked].standing.last
        drill = .narrowLeader(state)
    }

    /// The follower that has sent the list catches up on what was committed meanwhile. It hears its leader then, and so refuses
    /// pre-votes. The manual allows that time, if the other voters are no majority without this follower.
    private func electionAwaitsSender(_ drill: NarrowLeaderDrill) -> Bool {
        let leader: Machine = machines[drill.leader]
        let sender: Machine.Standing = machines[drill.asked].standing
        guard drill.asked != drill.leader, sender.leader == leader.identity.id, let voters = leader.published?.view.membership?.voters
        else { return false }
        let catchesUp: Bool = sender.last > drill.askedLog && sender.last <= leader.standing.commit
        let others: Int = voters.compactMap(slot(of:)).count { $0 != drill.leader && $0 != drill.asked && machines[$0].isRunning }
        return catchesUp && others < Quorum.majority(of: voters.count)
    }

    func check(_ drill: NarrowLeaderDrill) throws(Violation) {
        guard leadingSlot != drill.leader else { throw unmet("the leader on narrow links has sent no list") }
    }

    private func longList() throws(Violation) -> TargetList {
        let shown: [Target] = targets.shown.targets.filter(\.source.isEmpty)
        guard !shown.isEmpty else { throw unmet("there is no list") }
        return TargetList(shown.map { padded($0, labels: min(60, 100 / shown.count)) })
    }

    /// The values differ, because the wire format stores equal ones once.
    private func padded(_ target: Target, labels count: Int) -> Target {
        var padded: Target = target
        for number in 10..<10 + count {
            let value: String = "\(target.name) \(number) " + String(repeating: "x", count: 4_000)
            padded.labels.append(Target.Label(name: "zz\(number)", value: value))
        }
        return padded
    }

    func check(_ drill: NarrowLinkDrill) throws(Violation) {
        let narrow: String = "with \(drill.crossing / RunPlan.millisecond) ms for a list on each link"
        guard let leading = leadingSlot, machines[leading].standing.term == drill.term else {
            throw fail("there was an election, \(narrow)")
        }
        guard targets.shown.list?.digest == drill.list.digest else { throw fail("the list is not active, \(narrow)") }
        let most: Int = links.map(\.bytesOfLargeFrames).max() ?? 0
        guard most > drill.list.size / 2 else { throw unmet("only \(most) bytes of the list have crossed a link") }
        guard most < drill.list.size * 3 / 2 else { throw fail("a link has carried \(most) bytes for \(drill.list.size), \(narrow)") }
    }
}
