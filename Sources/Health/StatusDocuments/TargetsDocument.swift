/// The response to `GET /api/v1/targets`: the targets in the responding node's view, worst first.
public struct TargetsDocument: Codable, Equatable, Sendable {
    /// The estimated time since the leader proposed the last round that this node has applied. Absent before the first round.
    public var ageSeconds: Double?
    /// Whether the last round is too old to describe the present.
    public var isStale: Bool
    /// Whether too few probers can vote, so that the states of all targets are unknown.
    public var isBlind: Bool
    /// How many targets match the query. The lists below may be shorter.
    public var total: Int
    /// The groups of targets, worst first. Present only if the query has `group` or `fold=true`.
    public var groups: [TargetGroupDocument]?
    public var targets: [TargetDocument]

    /// The values that a query may give for `state`.
    public static let stateFilters: [String] = ["down", "unknown", "flapping", "warning", "maintenance", "up"]

    enum CodingKeys: String, CodingKey {
        case ageSeconds = "age_seconds"
        case isBlind = "blind"
        case groups
        case isStale = "stale"
        case targets, total
    }

    public init(
        ageSeconds: Double? = nil, isStale: Bool = false, isBlind: Bool = false, total: Int, groups: [TargetGroupDocument]? = nil,
        targets: [TargetDocument]
    ) {
        self.ageSeconds = ageSeconds
        self.isStale = isStale
        self.isBlind = isBlind
        self.total = total
        self.groups = groups
        self.targets = targets
    }
}

/// One target and its state.
public struct TargetDocument: Codable, Equatable, Sendable {
    /// The target's name, as in the metric label `member`.
    public var name: String
    /// The target's display title. Absent if it equals the name.
    public var title: String?
    public var address: String
    /// The kind of probe, such as `tcp` or `dns`. It is `unknown` if the responding node lacks the module.
    public var probe: String
    public var module: String?
    /// Why the target is down or unknown, as the responding node sees it. This may contain text from the target.
    public var detail: String?
    /// The phases of the probe that `detail` is about.
    public var phases: [PhaseDocument]?
    public var labels: LabelsDocument
    /// The target's state: `up`, `down`, `maintenance` or `unknown`. In the details of a node, it can also be `suspect` or `degraded`.
    public var state: String
    /// Whether the target is really up, also during maintenance. Absent while that is unknown.
    public var isUp: Bool?
    /// When `isUp` last changed, or when the target's outage began. For a target that is up, this restarts after a time without a view or
    /// with too few probers. Absent while the state is unknown.
    public var since: Timestamp?
    /// Why the target went down, such as `refused` or `status 503`.
    public var reason: String?
    /// Why the target fails now, as worded by `PresentCause.text`. Absent if that adds nothing to `reason`.
    public var cause: String?
    /// Whether the alert about the target's outage is due, and if not, why. Present only during an outage.
    public var page: PageDocument?
    public var isFlapping: Bool
    /// The target's warnings, out of `unreliable`, `slow`, `partial`, `certificate` and `fallback`. Absent if it has none.
    public var warnings: [String]?
    /// The target's warnings as text. It is worded like their alerts, and includes the figures that the responding node has measured.
    public var warningText: String?
    /// The target's last 24 hours. Present only on request, and once the history has started.
    public var lastDay: LastDayDocument?
    /// How often the target has gone up and down.
    public var transitions: [TransitionCountDocument]
    /// The target's current maintenance, if any.
    public var maintenance: MaintenanceDocument?
    /// The IDs of the silences in `StatusDocument.silences` that cover the target's alerts. Absent if there are none.
    public var silences: [String]?

    // In this order, `JSONText` need not sort the members.
    enum CodingKeys: String, CodingKey {
        case address, cause, detail
        case isFlapping = "flapping"
        case labels
        case lastDay = "last_day"
        case maintenance, module, name, page, phases, probe, reason, silences, since, state, title, transitions
        case isUp = "up"
        case warningText = "warning_text"
        case warnings
    }

    public init(
        name: String, address: String, probe: String = "tcp", labels: LabelsDocument = LabelsDocument([]), state: String,
        isUp: Bool? = nil, since: Timestamp? = nil, reason: String? = nil, isFlapping: Bool = false,
        transitions: [TransitionCountDocument] = [], maintenance: MaintenanceDocument? = nil
    ) {
        self.name = name
        self.address = address
        self.probe = probe
        self.labels = labels
        self.state = state
        self.isUp = isUp
        self.since = since
        self.reason = reason
        self.isFlapping = isFlapping
        self.transitions = transitions
        self.maintenance = maintenance
    }
}

/// How many targets are in each state.
public struct TargetCountsDocument: Codable, Equatable, Sendable {
    public var total: Int
    /// How many targets are up, including those that are flapping.
    public var up: Int
    public var down: Int
    public var unknown: Int
    public var maintenance: Int
    /// How many of the targets that are up are flapping.
    public var flapping: Int
    /// How many targets have a warning, whatever their state. Present only in the summary, and only if there are any.
    public var warning: Int?

    enum CodingKeys: String, CodingKey { case total, up, down, unknown, maintenance, flapping, warning }

    public init(up: Int = 0, down: Int = 0, unknown: Int = 0, maintenance: Int = 0, flapping: Int = 0) {
        total = up + down + unknown + maintenance
        self.up = up
        self.down = down
        self.unknown = unknown
        self.maintenance = maintenance
        self.flapping = flapping
    }
}

/// The targets that have the same value of a label.
public struct TargetGroupDocument: Codable, Equatable, Sendable {
    public var label: String
    public var value: String
    public var counts: TargetCountsDocument
    /// The typical time at which the group's down targets went down.
    public var since: Timestamp?
    /// The typical reason why the group's targets are down.
    public var reason: String?
    /// The reasons why the `folded` targets are down, most frequent first. Present only if the query has `fold=true` and there are several
    /// reasons.
    public var reasons: [String]?
    /// Why most of the group's targets fail now, as in `TargetDocument.cause`. Present only with `fold=true`.
    public var cause: String?
    /// Why the pages of the group's targets are not due yet. Present only if the query has `fold=true` and all these pages wait for the
    /// same reason.
    public var page: PageDocument?
    /// How many of the group's down targets failed together, and so are not listed individually. Present only if the query has `fold=true`
    /// and the number is less than `counts.down`.
    public var together: Int?
    /// The maintenance of the group's targets. Present only with `fold=true`, and if all of them are in the same maintenance.
    public var maintenance: MaintenanceDocument?

    /// Whether the group stands for targets in maintenance, rather than for targets that are down.
    public var isInMaintenance: Bool { counts.down == 0 && counts.maintenance > 0 }

    /// In a response to `fold=true`, how many targets are shown as this group instead of individually. Any other targets with the same
    /// label value are still listed individually.
    public var folded: Int { isInMaintenance ? counts.maintenance : together ?? counts.down }

    enum CodingKeys: String, CodingKey { case label, value, counts, since, reason, reasons, together, cause, page, maintenance }

    public init(
        label: String, value: String, counts: TargetCountsDocument, since: Timestamp? = nil, reason: String? = nil,
        maintenance: MaintenanceDocument? = nil
    ) {
        self.maintenance = maintenance
        self.label = label
        self.value = value
        self.counts = counts
        self.since = since
        self.reason = reason
    }
}

/// A summary of the targets, as a part of `StatusDocument`.
public struct TargetsSummaryDocument: Codable, Equatable, Sendable {
    /// The labels that select the summarised targets, such as `env=prod, team=db`. Absent if the summary covers all targets.
    public var scope: String?
    public var counts: TargetCountsDocument
    /// Whether too few probers can vote, so that the states of all targets are unknown.
    public var isBlind: Bool
    /// The reason why the responding node cannot probe some of the targets whose state is unknown. Absent if it knows no reason.
    public var obstacle: String?
    /// The names of the first few targets that are down.
    public var down: [String]
    /// The title for each name in `down`. Absent if the titles equal the names.
    public var downTitles: [String]?
    /// True while so many targets are down that a common cause is likely. Absent otherwise.
    public var isMostDown: Bool?
    /// One entry for each kind of warning that some target has.
    public var warnings: [WarningDocument]?
    /// The state of the targets with named probers. Absent if no target has the label `quorum_probers`.
    public var namedProbers: NamedProbersDocument?
    /// True while labels such as `quorum_status` have no effect yet; otherwise absent.
    public var hasWaitingChecks: Bool?
    /// The groups that the down targets have in common, such as a rack. The worst comes first.
    public var groups: [TargetGroupDocument]
    public var list: TargetListMarkDocument?
    /// A counter that increases with every change of a target or its state.
    public var revision: UInt64

    enum CodingKeys: String, CodingKey {
        case scope, counts, obstacle, down, warnings, groups, list, revision
        case downTitles = "down_titles"
        case isMostDown = "most_down"
        case namedProbers = "named_probers"
        case hasWaitingChecks = "checks_waiting"
        case isBlind = "blind"
    }

    /// The most names, and the most groups, that a summary lists.
    public static let maximumItems = 5

    public init(
        counts: TargetCountsDocument, isBlind: Bool = false, down: [String] = [], groups: [TargetGroupDocument] = [],
        list: TargetListMarkDocument? = nil, revision: UInt64 = 0
    ) {
        self.counts = counts
        self.isBlind = isBlind
        self.down = down
        self.groups = groups
        self.list = list
        self.revision = revision
    }

}

/// Identifies the active target list, and says where and when it was applied.
public struct TargetListMarkDocument: Codable, Equatable, Sendable {
    /// The list's checksum, as 16 hexadecimal digits. Lists with the same targets have the same checksum.
    public var digest: String
    /// The member that read the list from its files, or the member on which an operator ran `watch apply`.
    public var source: String
    /// Whether the list came from `watch apply` rather than from a file.
    public var isByHand: Bool
    /// When the list became active.
    public var at: Timestamp

    enum CodingKeys: String, CodingKey {
        case digest, source, at
        case isByHand = "by_hand"
    }

    public init(digest: String, source: String, isByHand: Bool, at: Timestamp) {
        self.digest = digest
        self.source = source
        self.isByHand = isByHand
        self.at = at
    }
}
