import ClusterHealth
import HealthTwin
import RaftCore

/// A view and its twin apply the same made-up rounds, in which far more happens than in a run.
///
/// In a run, the histories of a view are hardly ever full.
enum ViewRehearsal {
    private static let rounds = 1_200

    /// - Returns: how many changes of state there were.
    @discardableResult
    static func check(_ random: inout RandomSource) throws(Violation) -> Int {
        var changes = 0
        var (view, twin) = (ClusterHealthView(), ViewTwin())
        var membership = members(&random)
        let settings = VerdictSettings(
            upAfterMilliseconds: random.element(of: [0, 500, 2_000]), flapLimit: random.element(of: [1, 5, 50]),
            flapWindowMilliseconds: random.element(of: [10_000, 600_000]))
        // The members that cannot be reached, with the observation of the others.
        var lost = NodeMap<Observation>()
        var time: UInt64 = 1 << 40
        for step in 0..<rounds {
            if step == 0 || random.number(below: 50) == 0 {
                membership = step == 0 ? membership : changed(membership, at: time, &random)
                view.apply(membership)
                twin.apply(membership)
            }
            time += random.number(below: 6_000)
            if random.number(below: 4) > 0 {
                let member = random.element(of: membership.members).id
                lost[member] = lost[member] == nil ? random.element(of: [.lostBySilence, .lostByRefusal, .lostByClosing]) : nil
            }
            let round = round(of: view, at: time, settings, lost, &random)
            let (told, expected) = (view.apply(round).transitions, twin.apply(round))
            if told != expected { throw Violation("view-twin", "in step \(step) of a rehearsal, \(told) came about, and not \(expected)") }
            if let difference = twin.difference(from: view) {
                throw Violation("view-twin", "after step \(step) of a rehearsal, the view has \(difference)")
            }
            changes += told.count
        }
        return changes
    }

    private static func members(_ random: inout RandomSource) -> Membership {
        let count = random.number(below: 4) + 3
        let members = (1...count).map {
            Membership.Member(id: NodeID($0), name: "r\($0)", role: $0 > 5 ? .learner : .voter, address: "r\($0):1", webURL: "")
        }
        return Membership(clusterID: ClusterID(high: 1, low: 1), members: members)
    }

    /// A member is put aside for a while, or replaced.
    private static func changed(_ membership: Membership, at time: UInt64, _ random: inout RandomSource) -> Membership {
        let chosen = random.element(of: membership.members)
        let isReplaced = random.number(below: 3) == 0
        let maintenance = Membership.Maintenance(endMilliseconds: time + random.number(below: 60_000), reason: "work")
        let member = Membership.Member(
            id: isReplaced ? NodeID(chosen.id.rawValue + 10) : chosen.id, name: chosen.name, role: chosen.role, address: chosen.address,
            webURL: "", maintenance: isReplaced ? nil : maintenance)
        return Membership(
            clusterID: membership.clusterID, members: membership.members.map { $0.id == chosen.id ? member : $0 })
    }

    /// A round as a leader would write it, with the evidence as it is.
    private static func round(
        of view: ClusterHealthView, at time: UInt64, _ settings: VerdictSettings, _ lost: NodeMap<Observation>,
        _ random: inout RandomSource
    ) -> HealthRound {
        let wall = WallTime(milliseconds: Int64(time) + Int64(random.number(below: 1_000)))
        var round = HealthRound(
            clusterTime: ClusterTime(milliseconds: time), wallTime: wall, ruleVersion: VerdictRule.version, settings: settings)
        for (observer, _) in view.rows where lost[observer] == nil && random.number(below: 20) > 0 {
            var report = ObserverReport(observer: observer)
            for (member, _) in view.rows where member != observer {
                report.observations[member] = random.number(below: 30) == 0 ? .noOpinion : lost[member] ?? .reaching
            }
            round.reports[observer] = report
            if random.number(below: 4) == 0 {
                var sample = HealthSample(measuredAt: wall, version: "rehearsed")
                sample.stopping = random.number(below: 10) == 0
                round.samples[observer] = sample
            }
            round.floors[observer] = StoreFloor(index: LogIndex(random.number(below: 1_000)), term: Term(1 + random.number(below: 3)))
        }
        if random.number(below: 8) == 0 {
            round.unwatched = Unwatched(from: WallTime(milliseconds: wall.milliseconds - 5_000), to: wall)
        }
        round.decisions = VerdictRule.decide(
            view: view, clusterTime: round.clusterTime, settings: round.settings, reports: round.reports, samples: round.samples)
        return round
    }
}
