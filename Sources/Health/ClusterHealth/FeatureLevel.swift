import RaftCore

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

    /// From this level on, operators may add notices.
    public static let notices: UInt32 = probers

    /// From this level on, probers apply labels such as `quorum_status`. Below it, they are ordinary labels.
    public static let checks: UInt32 = 6

    /// From this level on, probers know `Target.dnsLookup`, and the checks that shape a request, such as `quorum_headers`.
    public static let requests: UInt32 = 13

    /// The level of version 2.1.0. Nodes below it are refused.
    public static let oldestPeer: UInt32 = 13

    /// From this level on, replicas read `TargetSetChange.isPaired` and `OutageRound.keepsMembers`. No log entry requires this level.
    public static let lineage: UInt32 = 14

    /// The level of this program.
    public static let own: UInt32 = 14
}

extension TargetSetCommand {
    /// The least `FeatureLevel` that understands the command and the change that it makes.
    public var requiredLevel: UInt32 {
        switch self {
        case .file(let list, _, _), .apply(let list, _): list.requiredLevel
        // This command only ends maintenance that the view already has, so every member understands the change.
        case .end: 0
        case .maintain, .offer: FeatureLevel.targets
        case .edit(let edit): edit.list?.requiredLevel ?? FeatureLevel.targets
        // Imported targets with check labels (`Target.Check`) do not need `FeatureLevel.checks`. `dueLevel` raises the level for them.
        case .poll(let report): report.listed.targets.contains { $0.proberNames != nil } ? FeatureLevel.probers : FeatureLevel.modules
        case .dropSource: FeatureLevel.modules
        case .plan, .windows: FeatureLevel.plans
        case .notice: FeatureLevel.notices
        }
    }

    /// The `FeatureLevel` that all members need before the leader accepts the command. Unlike `requiredLevel`, it is not stored.
    public var awaitedLevel: UInt32 {
        switch self {
        case .file(let list, _, _), .apply(let list, _): list.awaitedLevel
        case .edit(let edit): edit.list?.awaitedLevel ?? requiredLevel
        // A source's other changes must not wait for an old member, which has no result for a module that it does not know.
        case .poll, .end, .maintain, .offer, .dropSource, .plan, .windows, .notice: requiredLevel
        }
    }
}

extension ClusterHealthView {
    /// The name of a member whose program is too old for `level`, or nil if there is none.
    ///
    /// Members that have never sent a sample are ignored, because such a member is refused when it connects if its program is too old. The
    /// result is also nil for a level that is already in use, and up to `FeatureLevel.oldestPeer`, because all programs below such a level
    /// are refused. A member that is down can still have a lower level in its last sample.
    public func member(below level: UInt32) -> String? {
        guard level > max(targetSet.requiredLevel, FeatureLevel.oldestPeer) else { return nil }
        return rows.values.first { ($0.sample?.featureLevel ?? level) < level }?.name
    }

    /// The level to which the leader should raise `TargetSet.requiredLevel`, so that labels which targets already have take effect. These
    /// are the labels of `Target.Check`, and `quorum_probers`. Nil if no such label is inactive, or if a member's program is still too old.
    public var dueLevel: UInt32? {
        let wanted: [UInt32] = [targetSet.levelOfChecks] + (targetSet.hasWaitingProbers ? [FeatureLevel.probers] : [])
        return wanted.first { $0 > targetSet.requiredLevel && member(below: $0) == nil }
    }

    /// The refusal for a command that some member's program would not understand. Nil if all members would understand it.
    public func levelRefusal(of command: TargetSetCommand) -> TargetSetRefusal? {
        member(below: command.awaitedLevel).map(TargetSetRefusal.memberTooOld)
    }
}
