import ClusterHealth
import RaftCore

/// The summary that people read of the watched servers, counted again one by one.
enum OverviewTruth {
    static func check(_ roster: Roster, at time: ClusterTime) throws(Violation) {
        let overview = RosterOverview(roster, at: time)
        let states = roster.rows.map { row in state(of: row, in: roster, at: time) }
        guard overview.states == states else { throw Violation("overview", "states \(overview.states), they are \(states)") }
        for state in TargetState.allCases where overview.count(state) != states.count(where: { $0 == state }) {
            throw Violation("overview", "counts \(overview.count(state)) servers as \(state) among \(states)")
        }
        for group in overview.explanation + overview.putAside {
            let members = roster.targets.indices.filter { roster.targets[$0].labels.contains(group.label) }
            for state in TargetState.allCases where group.count(state) != members.count(where: { states[$0] == state }) {
                let label = "\(group.label.name)=\(group.label.value)"
                throw Violation(
                    "overview", "counts \(group.count(state)) servers with \(label) as \(state) among \(members.map { states[$0] })")
            }
        }
        let listed = overview.positions(matching: TargetFilter())
        let warnings: [TargetWarnings] = roster.rows.map { roster.warnings(of: $0.id, at: time) }
        guard overview.warnings == warnings else { throw Violation("overview", "warnings \(overview.warnings), they are \(warnings)") }
        // Those that are up with a warning follow those that flap.
        let ranks: [Double] = zip(states, warnings).map {
            $0 == .up && !$1.isEmpty ? Double(TargetState.flapping.rawValue) + 0.5 : Double($0.rawValue)
        }
        let isWorstFirst = zip(listed, listed.dropFirst()).allSatisfy { ranks[$0] <= ranks[$1] }
        guard isWorstFirst, listed.sorted() == Array(states.indices) else { throw Violation("overview", "lists \(listed) of \(states)") }
    }

    private static func state(of row: TargetRow, in roster: Roster, at time: ClusterTime) -> TargetState {
        let maintenance = roster.maintained.last { $0.target == row.id }?.maintenance
        if let maintenance, maintenance.endMilliseconds > time.milliseconds { return .maintenance }
        guard !roster.isBlind, !row.hasNoData, let isUp = row.isUp else { return .unknown }
        return isUp ? row.isFlapping(at: time) ? .flapping : .up : .down
    }
}
