import ClusterHealth
import RaftCore

/// The probers that a run's lists name, and the private networks of its servers.
struct ProberLabels {
    /// Its own, so that lists and faults are the same with and without the label.
    private var random: RandomSource
    private let machines: Int
    /// The machines of each site. A server's site is its number modulo their count, and nil means all voters. Empty without the label.
    private var sites: [[Int]?] = []
    /// Only a site's own machines reach the servers of these sites.
    private var privateSites: [Int] = []

    init(_ plan: TargetPlan, machines: Int, seed: UInt64) {
        random = RandomSource(seed: seed &* 0x7FEB_352D &+ 0x0517E5)
        self.machines = machines
        switch plan.probers {
        case .all: break
        case .sites: (sites, privateSites) = ([nil, [0, 1], [2]], [1, 2])
        case .drawn:
            for site in 0...Int(random.number(below: 3)) {
                let probers: [Int]? = site == 1 ? nil : drawSet()
                sites.append(probers)
                if random.number(below: 2) == 0 { privateSites.append(site) }
            }
        }
    }

    /// Whether a machine has no way to a server at any time.
    func isOutside(_ slot: Int, of server: Int) -> Bool {
        !sites.isEmpty && privateSites.contains(server % sites.count) && sites[server % sites.count]?.contains(slot) == false
    }

    /// The label of a server in the first list.
    func first(of server: Int) -> Target.Label? { sites.isEmpty ? nil : label(sites[server % sites.count]) }

    /// The labels of all servers in a later list. Whole sites get other probers, and now and then a single server does.
    mutating func edited(count: Int) -> [Target.Label?] {
        guard !sites.isEmpty else { return Array(repeating: nil, count: count) }
        var edited: [[Int]?] = sites
        for site in edited.indices where random.number(below: 3) == 0 { edited[site] = random.number(below: 4) == 0 ? nil : drawSet() }
        return (0..<count).map { server in
            let probers: [Int]? = random.number(below: 12) == 0 ? drawSet() : edited[server % edited.count]
            return label(probers)
        }
    }

    /// Of any size. It may have learners, machines outside the cluster, and one that does not exist.
    private mutating func drawSet() -> [Int] {
        let order: [Int] = random.shuffled(machines + (random.number(below: 4) == 0 ? 1 : 0))
        return Array(order.prefix(1 + Int(random.number(below: UInt64(order.count)))))
    }

    private func label(_ slots: [Int]?) -> Target.Label? {
        slots.map { Target.Label(name: Target.probersLabel, value: $0.map { "m\($0)" }.joined(separator: ",")) }
    }
}
