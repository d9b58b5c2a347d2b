/// What `GET /api/v1/targets` answers: watched servers as the asked node has them, worst first.
public struct TargetsDocument: Codable, Equatable, Sendable {
    /// Time since the last round arrived at the node; absent before the first one.
    public var ageSeconds: Double?
    /// Whether that is too old to be taken for the present.
    public var isStale: Bool
    /// Whether too few members can judge, so that no state is known.
    public var isBlind: Bool
    /// How many match the question. The lists below may be shorter.
    public var total: Int
    /// Present when groups are asked for, worst first.
    public var groups: [TargetGroupDocument]?
    public var targets: [TargetDocument]

    /// What a question may give as `state`.
    public static let stateFilters: [String] = ["down", "unknown", "flapping", "warning", "maintenance", "up"]

    /// The keys as written.
    enum CodingKeys: String, CodingKey {
        case total, groups, targets
        case ageSeconds = "age_seconds"
        case isStale = "stale"
        case isBlind = "blind"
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

/// One watched server.
public struct TargetDocument: Codable, Equatable, Sendable {
    /// As in the metric label `member`.
    public var name: String
    /// What people call it; absent when that is its name.
    public var title: String?
    public var address: String
    /// The kind of probe, such as `tcp` or `dns`; `unknown` when the asked node lacks the module.
    public var probe: String
    public var module: String?
    /// Why it is down or unknown, as the asked node sees it. It may hold text from the target.
    public var detail: String?
    /// Of the probe that `detail` is about.
    public var phases: [PhaseDocument]?
    public var labels: LabelsDocument
    /// `up`, `down`, `maintenance` or `unknown`.
    public var state: String
    /// The truth underneath, which maintenance does not hide; absent while unknown.
    public var isUp: Bool?
    /// When `up` last changed, or when its outage began; absent while unknown.
    public var since: Timestamp?
    /// Why it went down, such as `refused` or `status 503`.
    public var reason: String?
    /// Why it fails now, as `PresentCause.text`; absent when `reason` says it all.
    public var cause: String?
    /// Present during an outage.
    public var page: PageDocument?
    public var isFlapping: Bool
    /// Of `unreliable`, `slow`, `partial`, `certificate` and `fallback`; absent when it has none.
    public var warnings: [String]?
    /// Those warnings in the words of their alerts, with the figures of the asked node.
    public var warningText: String?
    /// Only on request, and once the history has started.
    public var lastDay: LastDayDocument?
    /// How often it went up and down.
    public var transitions: [TransitionCountDocument]
    /// Present while an operator has put it aside.
    public var maintenance: MaintenanceDocument?
    /// The IDs of those in the status that cover its alerts; absent when there is none.
    public var silences: [String]?

    /// The keys as written.
    enum CodingKeys: String, CodingKey {
        case name, title, address, probe, module, detail, phases, labels, state, since, reason, warnings, transitions, maintenance
        case silences, cause, page
        case warningText = "warning_text"
        case lastDay = "last_day"
        case isUp = "up"
        case isFlapping = "flapping"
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

/// How many watched servers are in each state.
public struct TargetCountsDocument: Codable, Equatable, Sendable {
    public var total: Int
    /// With those that keep going up and down.
    public var up: Int
    public var down: Int
    public var unknown: Int
    public var maintenance: Int
    /// Of those that are up: how many keep going up and down.
    public var flapping: Int
    /// In any state: how many have a warning. Only in the summary, and absent for none.
    public var warning: Int?

    /// The keys as written.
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

/// The watched servers with the same value of a label.
public struct TargetGroupDocument: Codable, Equatable, Sendable {
    public var label: String
    public var value: String
    public var counts: TargetCountsDocument
    /// When those that are down went down, most of them.
    public var since: Timestamp?
    /// Why they are down, most of them.
    public var reason: String?
    /// Only with `fold=true`, and when it stands for targets with several reasons. The most frequent is first.
    public var reasons: [String]?
    /// Only with `fold=true`: why most of them fail now, as in `TargetDocument`.
    public var cause: String?
    /// Only with `fold=true`, and when the pages of all of them wait for one reason.
    public var page: PageDocument?
    /// Only with `fold=true`, and when it stands for fewer than `counts.down`: for how many.
    public var together: Int?
    /// Only with `fold=true`, and when all of them are in the same maintenance.
    public var maintenance: MaintenanceDocument?

    /// Whether it stands for servers in maintenance, and not for some that are down.
    public var isPutAside: Bool { counts.down == 0 && counts.maintenance > 0 }

    /// For how many servers it stands in an answer with `fold=true`. The others are listed.
    public var folded: Int { isPutAside ? counts.maintenance : together ?? counts.down }

    /// The keys as written.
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

/// The watched servers as a whole, as a part of `StatusDocument`.
public struct TargetsSummaryDocument: Codable, Equatable, Sendable {
    /// The labels of the targets that it is about, such as `env=prod, team=db`; absent when it is about all.
    public var scope: String?
    public var counts: TargetCountsDocument
    /// Whether too few members can judge, so that no state is known.
    public var isBlind: Bool
    /// Why the node that answers cannot probe some of those that are unknown; absent when it knows no reason.
    public var obstacle: String?
    /// The first ones that are down.
    public var down: [String]
    /// One for each of those; absent when they say the same.
    public var downTitles: [String]?
    /// True while so many are down that a common cause is likely; otherwise absent.
    public var isMostDown: Bool?
    /// One for each kind that a target has.
    public var warnings: [WarningDocument]?
    /// Absent while no target has the label `quorum_probers`.
    public var namedProbers: NamedProbersDocument?
    /// True while labels such as `quorum_status` have no effect, because a member runs an older version; otherwise absent.
    public var hasWaitingChecks: Bool?
    /// What those that are down have in common, such as a rack; worst first.
    public var groups: [TargetGroupDocument]
    public var list: TargetListMarkDocument?
    /// Rises with every change of a server or its state.
    public var revision: UInt64

    /// The keys as written.
    enum CodingKeys: String, CodingKey {
        case scope, counts, obstacle, down, warnings, groups, list, revision
        case downTitles = "down_titles"
        case isMostDown = "most_down"
        case namedProbers = "named_probers"
        case hasWaitingChecks = "checks_waiting"
        case isBlind = "blind"
    }

    /// How many names and groups it has at most.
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

/// The list of watched servers that is in force.
public struct TargetListMarkDocument: Codable, Equatable, Sendable {
    /// 16 hexadecimal digits. Lists with the same servers have the same ones.
    public var digest: String
    /// The member whose file it was, or to which an operator gave it.
    public var source: String
    /// Whether an operator applied it, and no file.
    public var isByHand: Bool
    /// When it came into force.
    public var at: Timestamp

    /// The keys as written.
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
