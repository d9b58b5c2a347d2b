public import RaftCore

/// The kinds of log entries that a program understands, as one number.
///
/// A node that does not understand a log entry would end up with a different view than the others. So a leader writes new content only once
/// all members have reported a level that includes it. From then on, nodes of lower levels are refused.
public enum FeatureLevel {
    /// From this level on, rounds may include targets.
    public static let targets: UInt32 = 1

    /// From this level on, targets may have modules, timing and sources, failure reasons may be free text, and lists may be larger.
    public static let modules: UInt32 = 2

    /// From this level on, maintenance may be planned.
    public static let plans: UInt32 = 3

    /// From this level on, targets may name their probers. Below it, `quorum_probers` is an ordinary label.
    public static let probers: UInt32 = 4

    /// From this level on, a leader takes over the warnings that a former leader posted to Alertmanager, and keeps them firing. No log
    /// entry requires this feature.
    public static let warningAlerts: UInt32 = probers

    /// From this level on, a leader compares target lists by their SHA-256, lets a node offer a list by sending only that digest, and
    /// decides which maintenance `maintenance off` ends.
    public static let decisions: UInt32 = warningAlerts

    /// From this level on, operators may add notices. The first notice prevents a downgrade.
    public static let notices: UInt32 = warningAlerts

    /// From this level on, a new leader takes over two more kinds of alert from a former leader: alerts about Alertmanager's receivers, and
    /// member alerts that have the label `since`. No log entry requires this level.
    public static let outageIdentity: UInt32 = 5

    /// From this level on, probers apply the labels of `Target.Check`. Below this level, all probers ignore those labels, because old and
    /// new probers would otherwise get different results.
    public static let checks: UInt32 = 6

    /// From this level on, a new leader takes over a former leader's alerts about findings of every kind. No log entry requires this level.
    public static let findings: UInt32 = 7

    /// From this level on, replicas apply the `OutageRound` of a round. No log entry requires this level, so a downgrade stays possible.
    public static let outages: UInt32 = 8

    /// From this level on, replicas keep the warning `fallback`. No log entry requires this feature.
    public static let fallbacks: UInt32 = outages

    /// From this level on, a target's page waits for new probes of the targets that it depends on, and a long wait raises a warning. No log
    /// entry requires this level, so a downgrade stays possible.
    public static let waits: UInt32 = 9

    /// From this level on, a target's label `quorum_alert_for` replaces `--alert.for`. No log entry requires this level, so a downgrade
    /// stays possible.
    public static let ownHolds: UInt32 = 10

    /// From this level on, a new leader takes over the alert about the finding `two_voters`. No log entry requires this level.
    public static let twoVoters: UInt32 = 11

    /// From this level on, probers know the modules of `Target.Database`. No log entry requires this feature, so a downgrade stays
    /// possible.
    public static let databases: UInt32 = twoVoters

    /// From this level on, a leader cancels a plan that has not begun only for `maintenance off --planned`. No log entry requires this
    /// level.
    public static let keptPlans: UInt32 = 12

    /// The level of this program. Programs that predate feature levels report 0.
    public static let own: UInt32 = keptPlans
}

extension TargetSetCommand {
    /// The least `FeatureLevel` that understands the command and the change that it makes.
    public var requiredLevel: UInt32 {
        switch self {
        case .file(let list, _, _), .apply(let list, _): list.requiredLevel
        // This command only ends maintenance that the view already has, so every member understands the change.
        case .end: 0
        case .maintain, .offer: FeatureLevel.targets
        // Imported targets with check labels (`Target.Check`) do not need `FeatureLevel.checks`. The labels stay inactive until all members
        // support them, so an old member does not block the other changes from the same source.
        case .poll(let report): report.listed.targets.contains { $0.proberNames != nil } ? FeatureLevel.probers : FeatureLevel.modules
        case .dropSource: FeatureLevel.modules
        case .plan, .cancel, .windows: FeatureLevel.plans
        case .notice: FeatureLevel.notices
        }
    }

    /// The `FeatureLevel` that all members need before the leader accepts the command. Unlike `requiredLevel`, it is not stored.
    var awaitedLevel: UInt32 {
        switch self {
        case .file(let list, _, _), .apply(let list, _): list.awaitedLevel
        // A source's other changes must not wait for an old member, which has no result for a module that it does not know.
        case .poll, .end, .maintain, .offer, .dropSource, .plan, .cancel, .windows, .notice: requiredLevel
        }
    }
}

extension ClusterHealthView {
    /// The name of a member whose program is too old for `level`, or nil if there is none.
    ///
    /// Members that have never sent a sample are ignored, because such a member is refused when it connects if its program is too old. The
    /// result is also nil for a level that is already in use, because all programs below that level are refused.
    public func member(below level: UInt32) -> String? {
        guard level > targetSet.requiredLevel else { return nil }
        return rows.values.first { ($0.sample?.featureLevel ?? level) < level }?.name
    }

    /// Whether the member has reported `level` or a higher one.
    public func member(_ id: NodeID, hasLevel level: UInt32) -> Bool { rows[id]?.sample?.featureLevel ?? 0 >= level }

    /// The level to which the leader should raise `TargetSet.requiredLevel`, so that labels which targets already have take effect. These
    /// are the labels of `Target.Check`, and `quorum_probers`. Nil if no such label is inactive, or if a member's program is still too old.
    public var dueLevel: UInt32? {
        [(targetSet.hasWaitingChecks, FeatureLevel.checks), (targetSet.hasWaitingProbers, FeatureLevel.probers)]
            .first { $0.0 && member(below: $0.1) == nil }?.1
    }

    /// The refusal for a command that some member's program would not understand. Nil if all members would understand it.
    public func levelRefusal(of command: TargetSetCommand) -> TargetSetRefusal? {
        member(below: command.awaitedLevel).map {
            if case .notice = command { return .notice(.memberTooOld($0)) }
            return switch command.awaitedLevel {
            case FeatureLevel.targets: .memberTooOld($0)
            case FeatureLevel.modules: .memberLacksModules($0)
            case FeatureLevel.plans: .memberLacksPlans($0)
            case FeatureLevel.checks: .memberLacksChecks($0)
            case FeatureLevel.databases: .memberLacksDatabases($0)
            default: .memberLacksProbers($0)
            }
        }
    }
}
