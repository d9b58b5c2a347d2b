import ClusterHealth
import RaftCore
import WireFormat

// Watched servers. Each voter probes them and reports to the leader, which puts verdicts and changes of the list into its rounds.

/// Wishes to change the roster that have not gone into a round yet, in the order in which they came.
struct RosterWishes: Equatable, Sendable {
    private var waiting: [Wish] = []
    /// The last round went to a wish, so that verdicts come first in the next one.
    var hadTurn = false

    struct Wish: Equatable, Sendable {
        let ticket: UInt64
        let command: RosterCommand
        /// Of `RosterCommand.end`, once it has its turn.
        var ending: MaintenanceEnding?
    }

    /// Lists are long, so that few may wait.
    static let maximum = 16

    var first: Wish? { waiting.first }

    /// - Returns: false when too many wait already.
    mutating func add(_ wish: Wish) -> Bool {
        guard waiting.count < RosterWishes.maximum else { return false }
        waiting.append(wish)
        return true
    }

    mutating func removeFirst() { waiting.removeFirst() }

    mutating func abandon(_ ticket: UInt64) { waiting.removeAll { $0.ticket == ticket } }

    mutating func takeAll() -> [UInt64] {
        defer { waiting = [] }
        return waiting.map(\.ticket)
    }
}

extension Replica {
    /// This node has probed the watched servers.
    mutating func observed(_ report: TargetReport) {
        targetReport = report
        targetReportSentTo = nil
        let instant = now
        rosterPlanner?.received(report, at: instant)
    }

    mutating func changeRoster(_ command: RosterCommand, ticket: UInt64) {
        guard raft.isLeader else { return effects.append(.answerRequest(ticket: ticket, .rosterRefused(.notLeader))) }
        guard wishes.add(RosterWishes.Wish(ticket: ticket, command: command)) else {
            return effects.append(.answerRequest(ticket: ticket, .rosterRefused(.tooMany)))
        }
    }

    /// The report to attach to a reply to the leader; nil when the leader has the newest one.
    mutating func targetReport(for message: OutboundMessage) -> TargetReport? {
        guard let targetReport, raft.membership?.member(id)?.role == .voter else { return nil }
        if let sent = targetReportSentTo, sent == LeaderTerm(leader: message.to, term: message.message.term) { return nil }
        // A narrow link carries fewer large reports than a prober makes. They would pile up in front of the replies to heartbeats.
        if let sentAt = largeReportSentAt, !hasDelivered(to: message.to, sentAt: sentAt) { return nil }
        largeReportSentAt = targetReport.isLarge ? now : nil
        targetReportSentTo = LeaderTerm(leader: message.to, term: message.message.term)
        return targetReport
    }

    /// The part of the next round about watched servers, and the wish that it fulfils; nil when there is none.
    mutating func planRoster(at time: ClusterTime) -> (part: RosterRound, wish: RosterWishes.Wish?)? {
        let verdictsFirst = wishes.hadTurn
        wishes.hadTurn = false
        if verdictsFirst, let verdicts = planVerdicts(at: time) { return (verdicts, nil) }
        while var wish = wishes.first {
            switch change(for: &wish, at: time) {
            case .success(let change?):
                wishes.hadTurn = true
                return (round(with: change, level: wish.command.requiredLevel), wish)
            case .success(nil):
                if let member = wish.ending?.member {
                    changeMembership(.maintain(member, nil), ticket: wish.ticket, ended: wish.ending?.summary)
                } else {
                    effects.append(.answerRequest(ticket: wish.ticket, .unchanged))
                }
            case .failure(let refusal): effects.append(.answerRequest(ticket: wish.ticket, .rosterRefused(refusal)))
            }
            wishes.removeFirst()
            guard mayPlan else { return nil }
        }
        if !verdictsFirst, let verdicts = planVerdicts(at: time) { return (verdicts, nil) }
        if view.roster.hasWaitingProbers, view.member(below: FeatureLevel.probers) == nil {
            return (round(with: RosterChange(), level: FeatureLevel.probers), nil)
        }
        return sourcePlanner?.plan(view.roster, at: now, wallTime: moment.wall).map { (round(with: $0, level: FeatureLevel.modules), nil) }
    }

    /// The part of the next round that begins or ends planned maintenance. That of a member is proposed at once, as a configuration.
    mutating func planMaintenance(at time: ClusterTime) -> RosterRound? {
        let (instant, view, wall): (MonotonicInstant, ClusterHealthView, WallTime) = (now, view, moment.wall)
        switch maintenancePlanner?.plan(view, time: time, wall: wall) {
        case .roster(let change): return round(with: change, level: FeatureLevel.plans)
        case .membership(let change):
            do {
                _ = try raft.proposeMembership(change, now: instant)
            } catch {
                // Such as during a hand-over. The step stays due.
            }
            return nil
        case nil: return nil
        }
    }

    private mutating func planVerdicts(at time: ClusterTime) -> RosterRound? {
        let (instant, view) = (now, view)
        return rosterPlanner?.plan(view, time: time, at: instant)
    }

    private func round(with change: RosterChange, level: UInt32) -> RosterRound {
        var round = RosterRound(change: change)
        round.requiredLevel = max(level, view.roster.requiredLevel)
        return round
    }

    private mutating func change(for wish: inout RosterWishes.Wish, at time: ClusterTime) -> Result<RosterChange?, RosterRefusal> {
        let (view, instant, command) = (view, now, wish.command)
        if let refusal = view.levelRefusal(of: command) { return .failure(refusal) }
        if case .poll(let report) = command, sourcePlanner?.admits(report, view: view, at: instant) != true { return .success(nil) }
        if case .windows(_, let node) = command, node ?? id != view.windowsOwner(leader: id) { return .success(nil) }
        return Result { () throws(RosterRefusal) in
            if case .end(let subject, let onlyPlans) = command {
                wish.ending = try MaintenanceEnding(of: subject, onlyPlans: onlyPlans, in: view.roster, members: raft.membership, at: time)
            }
            guard var change = try view.roster.change(for: command, members: raft.membership, at: time, wallTime: moment.wall) else {
                return nil
            }
            view.handOnMaintenance(in: &change, at: time)
            return change
        }
    }

    /// The round with a part about the roster could not be proposed.
    mutating func rosterNotProposed(_ refusal: ProposalRefusal, _ wish: RosterWishes.Wish?) {
        if refusal == .tooLarge, let wish { return refuse(wish, .tooLarge) }
        let instant = now
        rosterPlanner?.rosterChanged(at: instant)
    }

    /// Takes out the first wish, because no round can fulfil it.
    mutating func refuse(_ wish: RosterWishes.Wish, _ refusal: RosterRefusal) {
        let instant = now
        rosterPlanner?.rosterChanged(at: instant)
        wishes.removeFirst()
        effects.append(.answerRequest(ticket: wish.ticket, .rosterRefused(refusal)))
    }

    /// Why no member could read a round; nil when all can.
    ///
    /// A node's own list has not passed through the wire format yet. An entry that cannot be read would end every member, so the leader
    /// reads it before it proposes it.
    func flaw(in command: [UInt8]) -> String? {
        do {
            _ = try HealthRoundCoding.decode(command)
            return nil
        } catch {
            return "\(error)"
        }
    }
}

extension TargetReport {
    /// Whether it takes more than a few packets.
    var isLarge: Bool { exceptions.count + (opinions?.runs.count ?? 0) + skipped.count / 8 >= 256 }
}

/// A leadership: reports go to each leader anew.
struct LeaderTerm: Equatable, Sendable {
    let leader: NodeID
    let term: Term
}
