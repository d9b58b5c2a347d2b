import ClusterHealth
import RaftCore
import WireFormat

/// The result of evaluating a `RosterCommand` against one view: a change to propose, no change, or a refusal.
///
/// The `MaintenanceEnding` is set only for `RosterCommand.end`.
enum RosterDraft: Equatable, Sendable {
    case change(RosterRound, HealthRoundCoding.EncodedRoster, MaintenanceEnding?)
    case unchanged(MaintenanceEnding?)
    case refused(RosterRefusal)

    struct Request: Equatable, Sendable {
        let command: RosterCommand
        let view: ClusterHealthView
        let members: Membership?
        let time: ClusterTime
        let wall: WallTime
    }

    /// - Complexity: O(n log n) in the targets of the view and the command.
    init(_ request: Request) {
        do {
            self = try RosterDraft.draft(of: request)
        } catch {
            self = .refused(error)
        }
    }

    private static func draft(of request: Request) throws(RosterRefusal) -> RosterDraft {
        let (roster, members, time): (Roster, Membership?, ClusterTime) = (request.view.roster, request.members, request.time)
        var ending: MaintenanceEnding?
        if case .end(let subject, let onlyPlans) = request.command {
            ending = try MaintenanceEnding(of: subject, onlyPlans: onlyPlans, in: roster, members: members, at: time)
        }
        guard var change = try roster.change(for: request.command, members: members, at: time, wallTime: request.wall) else {
            return .unchanged(ending)
        }
        request.view.handOnMaintenance(in: &change, at: time)
        let part: RosterRound = roster.round(with: change, level: request.command.requiredLevel)
        do {
            return .change(part, try HealthRoundCoding.EncodedRoster(part), ending)
        } catch {
            throw .unreadable("\(error)")
        }
    }
}

extension Roster {
    func round(with change: RosterChange, level: UInt32) -> RosterRound {
        var round = RosterRound(change: change)
        round.requiredLevel = max(level, requiredLevel)
        return round
    }
}
