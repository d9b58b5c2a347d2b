/// A case that random faults seldom bring about. Certain seeds begin with one: the run sets up its premise in a new cluster, and fails if
/// it never reaches the assertion. Random faults follow.
enum Scenario: CaseIterable, Sendable {
    /// One replica's view is changed by hand. It must notice and stop, and no other may. Nothing follows.
    case divergence
    /// The founder's hello has named the cluster, and it stops before its first write is durable. The cluster must still form.
    case lostBootstrap
    /// The same, while all initial members have `--cluster.join` too.
    case lostBootstrapWithJoin
    /// A rack dies, and must not be split.
    case rack
    /// The same at an interval so long that a verdict waits for no other target.
    case slowRack
    /// Most probers lose their uplinks. No target may go down.
    case lostUplinks
    /// Disks become slower than an election timeout. The view is late, and there is no needless election.
    case slowDisks
    /// A follower starts on a copy of its store that is more than 30 entries old. It must exit, and the leader stays.
    case oldStore
    /// A follower starts on a store that has lost only its last entries. It must heal, at the price of one election.
    case lostWrites
    /// A majority of the voters starts on older copies, beside the others or after all have lost power. The cluster returns with its data.
    case restoredMajority
    /// All machines are restored, from backups of different ages. The cluster returns with the data of the newest.
    case restoredCluster
    /// Private targets are up, and do not hide that most probers lose their uplinks. Then a prober dies, and only its targets are unknown.
    case privateNetworks
    /// A list takes longer than `down-after` to cross a link. It is sent once, and costs no election. Nothing follows.
    case narrowLinks
    /// The same on the leader's links alone. The others go on without it. Nothing follows.
    case narrowLeader
    /// Disks hang or are slow. Then as many voters die as the leader says may fail, and the view returns.
    case tolerance
    /// The same while some followers cannot reach each other.
    case brokenLinks
    /// A learner's disk hangs. It gets no vote, and replaces no voter.
    case hungLearner
    /// A follower's file changes, and its offer to the leader is lost with the connection. The follower must offer the list again.
    case lostList

    /// A prime, so that each scenario meets all settings that follow from a seed's remainders.
    private static let period: UInt64 = 23
    /// The last seeds of each period. Those that depend on the timing of probes have more variants, and come twice.
    private static let schedule: [Scenario] = allCases + [.rack, .lostUplinks]

    static func scheduled(for seed: UInt64) -> Scenario? {
        let position: Int = Int(period - 1 - seed % period)
        return position < schedule.count ? schedule[position] : nil
    }

    var losesBootstrap: Bool { self == .lostBootstrap || self == .lostBootstrapWithJoin }
    var killsRack: Bool { self == .rack || self == .slowRack }
    var losesUplinks: Bool { self == .lostUplinks || self == .privateNetworks }
    var needsTargets: Bool { killsRack || losesUplinks || narrowsLinks || self == .lostList }
    var narrowsLinks: Bool { self == .narrowLinks || self == .narrowLeader }
    /// A real store cannot be copied, and cannot be made to lose a certain write.
    var needsModelledStores: Bool { losesBootstrap || [.oldStore, .lostWrites, .restoredMajority, .restoredCluster].contains(self) }
}
