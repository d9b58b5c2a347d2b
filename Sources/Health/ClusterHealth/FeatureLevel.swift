public import RaftCore

/// The kinds of log entries that a program understands, as one number.
///
/// A node that does not know the content of an entry would end up with another view than the others. So a leader writes new content only
/// once all members have told a level that includes it, and nodes of lower levels are refused from then on.
public enum FeatureLevel {
    /// Rounds may be about watched servers.
    public static let watchedServers: UInt32 = 1

    /// Targets may have modules, timing and sources, problems may have open reasons, and lists may be larger.
    public static let modules: UInt32 = 2

    /// Maintenance may be planned.
    public static let plans: UInt32 = 3

    /// Targets may name their probers. Below this level, their label is an ordinary one.
    public static let probers: UInt32 = 4

    /// The same level: a leader continues the warnings that another has posted to Alertmanager. No entry needs it for that.
    public static let warningAlerts: UInt32 = probers

    /// The same level: a leader compares lists by their SHA-256, takes offers of them, and decides what `maintenance off` ends.
    public static let decisions: UInt32 = warningAlerts

    /// The same level: operators may add notices. The first one prevents a downgrade.
    public static let notices: UInt32 = warningAlerts

    /// A leader continues alerts about members that have the label `since`, and those about receivers. No entry needs it.
    public static let outageIdentity: UInt32 = 5

    /// Probers apply the labels of `Target.Check`. Below this level none does, because their results would differ.
    public static let checks: UInt32 = 6

    /// A leader continues the alerts of all findings. No entry needs it.
    public static let findings: UInt32 = 7

    /// Replicas take the `OutageRound` of a round. No entry needs it, so a downgrade stays possible.
    public static let outages: UInt32 = 8

    /// The same level: replicas keep the warning `fallback`. No entry needs it.
    public static let fallbacks: UInt32 = outages

    /// Pages wait for probes of dependencies, and a long wait is a warning. No entry needs it, so a downgrade stays possible.
    public static let waits: UInt32 = 9

    /// The level of this program. Those before the first level tell 0.
    public static let own: UInt32 = waits
}

extension RosterCommand {
    /// The least `FeatureLevel` that understands the command and the change that it makes.
    public var requiredLevel: UInt32 {
        switch self {
        case .file(let list, _, _), .apply(let list, _): list.requiredLevel
        // It only ends what the view has already.
        case .end: 0
        case .maintain, .offer: FeatureLevel.watchedServers
        // Imported checks wait in the roster, so that they hold up none of a source's other changes.
        case .poll(let report): report.listed.targets.contains { $0.proberNames != nil } ? FeatureLevel.probers : FeatureLevel.modules
        case .dropSource: FeatureLevel.modules
        case .plan, .cancel, .windows: FeatureLevel.plans
        case .notice: FeatureLevel.notices
        }
    }
}

extension ClusterHealthView {
    /// The name of a member whose program keeps the cluster from using a level; nil when there is none.
    ///
    /// Members that have never reported do not count, because they are refused once they appear. Nor does anyone count for a level that is
    /// in use, because all programs below it are refused already.
    public func member(below level: UInt32) -> String? {
        guard level > roster.requiredLevel else { return nil }
        return rows.values.first { ($0.sample?.featureLevel ?? level) < level }?.name
    }

    /// Whether a member has told this level or a higher one.
    public func member(_ id: NodeID, hasLevel level: UInt32) -> Bool { rows[id]?.sample?.featureLevel ?? 0 >= level }

    /// The level that gives effect to labels which the roster has already, once all members have it.
    public var dueLevel: UInt32? {
        [(roster.hasWaitingChecks, FeatureLevel.checks), (roster.hasWaitingProbers, FeatureLevel.probers)]
            .first { $0.0 && member(below: $0.1) == nil }?.1
    }

    /// The refusal of a command that some member's program would not understand; nil when all would.
    public func levelRefusal(of command: RosterCommand) -> RosterRefusal? {
        member(below: command.requiredLevel).map {
            if case .notice = command { return .notice(.memberTooOld($0)) }
            return switch command.requiredLevel {
            case FeatureLevel.watchedServers: .memberTooOld($0)
            case FeatureLevel.modules: .memberLacksModules($0)
            case FeatureLevel.plans: .memberLacksPlans($0)
            case FeatureLevel.checks: .memberLacksChecks($0)
            default: .memberLacksProbers($0)
            }
        }
    }
}
