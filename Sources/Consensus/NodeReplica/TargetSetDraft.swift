import ClusterHealth
import RaftCore
import WireFormat

/// The result of evaluating a `TargetSetCommand` against one view: a change to propose, no change, or a refusal.
///
/// The `MaintenanceEnding` is set only for `TargetSetCommand.end`.
enum TargetSetDraft: Equatable, Sendable {
    case change(TargetSetRound, HealthRoundCoding.EncodedTargetSet, MaintenanceEnding?)
    case unchanged(MaintenanceEnding?)
    case refused(TargetSetRefusal)

    struct Request: Equatable, Sendable {
        let command: TargetSetCommand
        let view: ClusterHealthView
        let members: Membership?
        let time: ClusterTime
        let wall: WallTime
    }

    /// - Complexity: O(n log n) in the targets of the view and the command.
    init(_ request: Request) {
        do {
            self = try TargetSetDraft.draft(of: request)
        } catch {
            self = .refused(error)
        }
    }

    private static func draft(of request: Request) throws(TargetSetRefusal) -> TargetSetDraft {
        let targetSet: TargetSet = request.view.targetSet
        let members: Membership? = request.members
        let time: ClusterTime = request.time
        var ending: MaintenanceEnding?
        if case .end(let subject, let onlyPlans) = request.command {
            ending = try MaintenanceEnding(of: subject, onlyPlans: onlyPlans, in: targetSet, members: members, at: time)
        }
        guard let change = try request.view.change(for: request.command, members: members, at: time, wallTime: request.wall) else {
            return .unchanged(ending)
        }
        let part: TargetSetRound = targetSet.round(with: change, level: request.command.requiredLevel)
        do {
            return .change(part, try HealthRoundCoding.EncodedTargetSet(part), ending)
        } catch {
            throw .unreadable("\(error)")
        }
    }
}

extension TargetSet {
    func round(with change: TargetSetChange, level: UInt32) -> TargetSetRound {
        var round = TargetSetRound(change: change)
        round.requiredLevel = max(level, requiredLevel)
        return round
    }
}
