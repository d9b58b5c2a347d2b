import ClusterHealth
import NodeReplica
import RaftCore
import WireFormat

/// One machine of the simulated cluster: its process, its disk and its clocks.
struct Machine {
    let slot: Int
    let name: String
    /// Of the store it holds.
    var identity: Identity
    var state: State = .down(answersDials: true)
    /// Of its process; nil without one.
    var node: SimulatedNode?
    /// Present while the process's inputs are recorded.
    var recorder: RecordingEncoder?
    /// Counts the processes that ran here, so that what was meant for an earlier one is known.
    var boot: UInt32 = 0
    var store: any SimulatedStore
    var clock: VirtualClock
    /// The deadline the replica asked for, by its own clock; and the earliest timer event that is on its way.
    var deadline: MonotonicInstant = .never
    var armedAt: Int64?
    /// Events that arrived while it was frozen.
    var backlog: [NodeInput] = []
    /// Where it is dialled, `host:port`.
    var address: String
    /// Of its status page, when that has moved.
    var movedWebURL: String?
    /// The endpoints that its process wants connections with.
    var endpoints: [PeerEndpoint] = []
    /// The hello that its process greets others with.
    var hello: Hello?
    /// It is started with an empty store, to join.
    var isJoining = false
    /// Where the replica stood after its last input.
    var standing = Standing()
    /// The state that its readers have.
    var published: ReplicaSnapshot?
    var writeStartedAt: Int64 = 0
    /// The same by its own clock.
    var writeStartedLocal = MonotonicInstant(nanoseconds: 0)
    /// What its clock showed when it was frozen.
    var frozenSince = MonotonicInstant(nanoseconds: 0)
    /// When its process started, in true time.
    var startedAt: Int64 = 0
    /// When its process was last frozen and ran on, in true time.
    var thawedAt: Int64 = -1
    /// Until then, a connection of a process that is gone may stand at this end.
    var halfOpenUntil: Int64 = 0
    var rollback: Rollback?
    /// Older copies of its store, oldest first.
    var copies: [Copy] = []
    /// It runs a later version, whose messages say more.
    var isLater = false
    /// The process ends after so many more effects.
    var effectsUntilCrash: Int?
    /// Writes begun do not finish before; writes fail while the disk is full; the next write fails.
    var diskStalledUntil: Int64 = 0
    /// About how long each write takes, in nanoseconds; 0 for a healthy disk.
    var diskSlowness: Int64 = 0
    var diskIsFull = false
    var nextSyncFails = false
    /// Its process stays away, or frozen, until every fault is healed.
    var isAway = false
    /// The next transaction of entries is torn.
    var nextWriteTears = false
    /// What it says of itself changes with it, so that samples differ.
    var sampleCount: UInt64 = 0

    enum State: Equatable {
        case running
        /// Stopped without its knowledge; the machine's network stack lives.
        case frozen
        /// No process runs; a machine that lives refuses dials.
        case down(answersDials: Bool)
        /// Its store was refused: down until an operator repairs it.
        case lost
        /// It belongs to no cluster, and nobody has started it.
        case outside
    }

    struct Copy {
        var store: any SimulatedStore
        var disk: Ledger.TrueDisk
    }

    /// What the checkers compare from input to input.
    struct Standing: Equatable {
        var term = Term.zero
        var votedFor: NodeID?
        var isLeader = false
        var leader: NodeID?
        var commit = LogIndex.zero
        var applied = LogIndex.zero
        var first = LogIndex(1)
        var last = LogIndex.zero
        var durable = LogIndex.zero

        init() {}

        init(_ node: SimulatedNode) {
            let inspection = node.inspection
            term = inspection.hardState.term
            votedFor = inspection.hardState.votedFor
            isLeader = inspection.isLeader
            leader = inspection.leader
            commit = inspection.commitIndex
            applied = node.inspectedAppliedIndex
            first = inspection.firstLogIndex
            last = inspection.lastLogIndex
            durable = inspection.durableIndex
        }
    }

    var isRunning: Bool { state == .running }

    /// Whether its disk takes nothing at the moment.
    func hasSickDisk(at now: Int64) -> Bool { diskIsFull || diskStalledUntil > now }

    var hasProcess: Bool { state == .running || state == .frozen }

    /// The next sample. Its numbers are as large as real ones, and differ enough to be replicated.
    mutating func measure(at now: Int64) -> HealthSample {
        sampleCount += 1
        var resources: HealthSample.Resources = HealthSample.Resources()
        resources.cpuUsageMillionths = UInt32((sampleCount * 37 + UInt64(slot) * 11) % 100) * 10_000
        resources.load1Thousandths = sampleCount % 50 * 100
        resources.memoryTotalBytes = 1 << 34
        // The lowest bits carry the sample's number.
        resources.memoryAvailableBytes = (8 + sampleCount % 7) << 30 | sampleCount
        resources.bootTime = WallTime(milliseconds: 1_600_000_000_000 + Int64(slot))
        resources.filesystems = [HealthSample.Filesystem(mountpoint: "/", sizeBytes: 1 << 40, availableBytes: sampleCount % 5 << 36)]
        return HealthSample(measuredAt: clock.moment(at: now).wall, version: "simulated", resources: resources)
    }

    /// How many measurements it has made since a sample.
    func age(of sample: HealthSample) -> Int { Int(sampleCount) - Int((sample.resources.memoryAvailableBytes ?? 0) & (1 << 30 - 1)) }
}
