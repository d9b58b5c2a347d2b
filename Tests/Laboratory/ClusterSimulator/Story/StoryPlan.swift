import ClusterHealth
import RaftCore

extension RunPlan {
    /// The plan of a story: production's times, steady links and disks, and only the faults that the story tells.
    ///
    /// - Parameters:
    ///   - spares: machines that are not started yet.
    ///   - provesNames: whether certificates prove the names of all nodes.
    init(voters: Int, spares: Int, provesNames: Bool, limits: RaftConfiguration.Limits) {
        let heartbeat = 100 * RunPlan.millisecond
        self.voters = voters
        self.spares = spares
        self.provesNames = provesNames
        self.limits = limits
        seed = 1
        eventBudget = .max
        learners = 0
        timing = Timing(
            heartbeat: heartbeat, electionTimeout: 10 * heartbeat, healthInterval: 10 * heartbeat, roundSpacing: heartbeat / 2,
            downAfter: 30 * heartbeat, pingInterval: 2 * heartbeat, scrapeInterval: 10 * heartbeat)
        transport = TransportPlan(asFastAs: nil)
        network = NetworkPlan(isStream: true, latency: 200_000, jitter: 0, lossRate: 0, duplicateRate: 0, reorderRate: 0)
        disk = DiskPlan(latency: RunPlan.millisecond, jitter: 0)
        faults = []
        hasSmallBytes = false
        largestRound = 0
        encodesFrames = true
        isMixed = false
        calmEvery = 1
        isHasty = false
        isFoundingTroubled = false
        scenario = nil
    }
}

extension TargetPlan {
    /// A story's servers, in racks of the same size.
    init(count: Int, racks: Int) throws {
        self.count = count
        self.racks = racks
        hasFiles = false
        timing = try TargetSetTiming(interval: .milliseconds(2_500))
        faults = []
    }
}
