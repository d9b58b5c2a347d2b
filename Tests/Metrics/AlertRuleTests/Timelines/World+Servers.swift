extension World {
    /// The targets. The name of each begins with its rack: `r7-1`.
    struct Servers {
        var states: [String: State] = [:]
        /// Too few probers can judge them.
        var isBlind = false
        var flapping: Set<String> = []
        /// The kinds of warning, and the titles, by target.
        var warnings: [String: [String]] = [:]
        var titles: [String: String] = [:]
        /// The trouble of probers, by member.
        var probers: [String: String] = [:]
        /// When certificates end, in seconds since 1970.
        var certificates: [String: Int] = [:]
        /// For how many seconds before that the probers warn, where it is not two weeks. Far below zero for `off`.
        var certificatesWithin: [String: Int] = [:]
        /// Where it is not the name with port 22.
        var addresses: [String: String] = [:]
        /// Labels of the list besides `rack`, by target.
        var labels: [String: [String: String]] = [:]
        /// The start of a target's incident, where that is before it went down.
        var incidents: [String: Int] = [:]
        private(set) var standings: [String: Standing] = [:]
        private var expiring: Set<String> = []

        mutating func set(_ state: State, _ names: [String]) { for name in names { states[name] = state } }

        /// - Parameter wall: the time by the leader's clock.
        mutating func advance(to wall: Int) {
            for (name, state) in states where standings[name]?.state != state {
                // Maintenance does not interrupt the verdict.
                let isMaintenance: Bool = [state.name, standings[name]?.state.name].contains("maintenance")
                let since: Int? = isMaintenance && standings[name]?.state.up == state.up ? standings[name]?.since : nil
                standings[name] = Standing(state: state, since: since ?? wall)
            }
            expiring = Set(certificates.filter { $0.value - wall < certificatesWithin[$0.key] ?? 14 * 86_400 }.keys)
            standings = standings.filter { states[$0.key] != nil }
        }

        func committedWarnings(of name: String) -> [String] { (warnings[name] ?? []) + (expiring.contains(name) ? ["certificate"] : []) }

        func address(of name: String) -> String { addresses[name] ?? name + ":22" }
    }

    /// Racks of three servers each.
    func watching(_ racks: String...) -> World {
        var world = self
        world.servers.set(.up, racks.flatMap(World.rack))
        return world
    }

    static func rack(_ name: String) -> [String] { (1...3).map { "\(name)-\($0)" } }
}
