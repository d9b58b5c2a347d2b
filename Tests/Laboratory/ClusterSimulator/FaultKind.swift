/// Every kind of fault the simulator injects; the raw value is its place in counts.
public enum FaultKind: Int, CaseIterable, Sendable {
    // The network.
    case drop, duplicate, reorder, delay, stall, cutOneWay, isolate, bridge, swizzle, reset, falseRefusal, raftFramesLost
    // The disk.
    case powerLoss, tornTransaction, missingPart, bitRot, oldStore, diskStall, diskSlow, diskFull, failedSync
    // Processes.
    case crash, crashBetweenEffects, pause, cleanStop, move
    // Clocks.
    case drift, wallJump, wallFreeze, suspend
    // Members: changes that were committed, hand-overs that came about, disks wiped.
    case join, promote, demote, remove, replace, transfer, wipe
    // The neighbourhood: a name's lookup hangs, fails or leads to another machine; a connection is replaced before its old end notices; a
    // process runs on a copy of a member's store; a stranger has a valid certificate.
    case lookupHangs, lookupFails, lookupElsewhere, lateClose, clone, stranger
    // The operator asks for what makes no sense or would hurt, and puts members aside.
    case careless, inMaintenance
    // Processes of a later version, whose messages say more than this one knows.
    case laterVersion
    // What stays broken outside a connected majority while liveness is measured.
    case permanent
    // Of these: an outsider's process is gone or frozen, its disk full or stalled, its connections carry pings and no Raft frames; and
    // how often whoever led was the one hit.
    case deadForGood, frozenForGood, fullForGood, stalledForGood, framesLostForGood, leaderHitForGood
    // Faults of targets, of the routes to them and the lists; and how often a death was measured, alone or in a settled cluster.
    case serverDead, rackDead, halfDeafProber, answersLost, answersLate, listChanged, listApplied, oldList, listInPartition
    case serversDie, rackDiesAlone, deafProber, serversAside, sourcePolled, noResults
    // In a settled cluster: a prober has lost its uplink together with most others; any number of disks are slow.
    case uplinkLost, slowDisks
    // How often the faults led to a committed warning about a target.
    case warningRaised
    // An operator plans or cancels maintenance, or the windows change; and how often a plan began.
    case maintenancePlanned, planBegun
    // How often a target got other probers; and in a settled cluster, a named prober died.
    case probersEdited, proberLost
    // How many runs had a leader with a wrong clock, while such clocks were a minority.
    case wrongClockLed

    /// Drawn for a run, and then coming and going.
    static let passing: [FaultKind] = allCases.filter { $0.rawValue < laterVersion.rawValue }

    /// One word for reports.
    public var label: String { "\(self)" }

    /// Whether frames may arrive long after they were sent.
    var holdsFrames: Bool {
        switch self {
        case .delay, .stall, .cutOneWay, .isolate, .bridge, .swizzle, .permanent: true
        default: false
        }
    }

    /// Whether it may happen before the cluster is founded. Others need a cluster, or break what no founder can bear.
    var mayDisturbFounding: Bool {
        switch self {
        case .drop, .duplicate, .reorder, .delay, .stall, .cutOneWay, .isolate, .bridge, .swizzle, .reset, .falseRefusal, .raftFramesLost,
            .powerLoss, .crash, .crashBetweenEffects, .pause, .cleanStop, .wipe, .lookupHangs, .lookupFails, .lookupElsewhere, .lateClose,
            .stranger:
            true
        default: false
        }
    }
}

/// How often each kind of fault was injected.
public struct FaultCounts: Equatable, Sendable {
    public private(set) var counts: [Int] = FaultKind.allCases.map { _ in 0 }

    public init() {}

    public subscript(kind: FaultKind) -> Int { counts[kind.rawValue] }

    public mutating func count(_ kind: FaultKind, _ more: Int = 1) { counts[kind.rawValue] += more }

    public mutating func add(_ other: FaultCounts) {
        for position in counts.indices { counts[position] += other.counts[position] }
    }

    /// Counts as they stand in a worker's line; nil for another number of kinds.
    public init?(counts: [Int]) {
        guard counts.count == FaultKind.allCases.count else { return nil }
        self.counts = counts
    }
}
