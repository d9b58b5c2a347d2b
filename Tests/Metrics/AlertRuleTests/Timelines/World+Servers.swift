extension World {
    /// The watched servers. The name of each begins with its rack: `r7-1`.
    struct Servers {
        var states: [String: State] = [:]
        /// Too few places can judge them.
        var isBlind = false
        var flapping: Set<String> = []
        /// The kinds of warning, and the titles, by target.
        var warnings: [String: [String]] = [:]
        var titles: [String: String] = [:]
        /// The trouble of probers, by member.
        var probers: [String: String] = [:]
        /// What the leader says of the probers that unknown targets name, by that label.
        var losses: [String: (missing: String, isPlanned: Bool)] = [:]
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
        /// Whether the leader's own probes have seen the certificates.
        var hasSeenCertificates = true
        /// Whether the leader runs a version that exports neither incidents nor checksums.
        var hasOlderLeader = false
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

        /// What the leader says of them; nothing when there is no list.
        func exposition(_ target: String, nodeLabels: [String]) -> [String: Int] {
            guard !states.isEmpty else { return [:] }
            var series = ["quorum_targets_blind{\(target)}": isBlind ? 1 : 0]
            for (name, kind) in probers { series["quorum_prober_warning{\(target),member=\"\(name)\",kind=\"\(kind)\"}"] = 1 }
            let named: Int = labels.values.count { $0["quorum_probers"] != nil }
            if named > 0 { series["quorum_targets_with_named_probers{\(target)}"] = named }
            for (probers, loss) in losses {
                let names: [String] = states.keys.filter { labels[$0]?["quorum_probers"] == probers }.sorted()
                let texts: String = #"missing="\#(loss.missing)",titles="\#(names.joined(separator: ", "))""#
                series[#"quorum_targets_without_probers{\#(target),probers="\#(probers)",\#(texts),planned="\#(loss.isPlanned)"}"#] =
                    names.count
            }
            var counts = ["up": 0, "down": 0, "unknown": 0, "maintenance": 0]
            for (name, standing) in standings {
                let own = target + ",member=\"" + name + "\",role=\"target\""
                let pairs = (labels[name] ?? [:]).merging(["rack": String(name.prefix { $0 != "-" })]) { $1 }.sorted { $0.key < $1.key }
                let listed = own + pairs.map { ",\(nodeLabels.contains($0) ? "exported_" : "")\($0)=\"\($1)\"" }.joined()
                let up = isBlind ? nil : standing.state.up
                let isAside = standing.state.name == "maintenance"
                let state = up == nil && !isAside ? "unknown" : standing.state.name
                counts[state, default: 0] += 1
                series["quorum_member_state{\(own),state=\"\(state)\"}"] = 1
                if let up { series["quorum_member_up{\(listed)}"] = up }
                let reason = standing.state.reason ?? "silent"
                if up == 0 { series["quorum_member_down_info{\(listed),reason=\"\(reason)\",address=\"\(address(of: name))\"}"] = 1 }
                if isAside { series["quorum_member_maintenance_info{\(own),reason=\"work\"}"] = 1 }
                if !isBlind, !isAside { series["quorum_member_state_since_timestamp_seconds{\(own)}"] = standing.since }
                if flapping.contains(name) { series["quorum_member_flapping{\(own)}"] = 1 }
                series["quorum_member_certificate_expiry_timestamp_seconds{\(own)}"] = hasSeenCertificates ? certificates[name] : nil
                if hasOlderLeader { continue }
                if up == 0 { series["quorum_target_incident_timestamp_seconds{\(own)}"] = incidents[name] ?? standing.since }
                for kind in committedWarnings(of: name) where !isAside { series["quorum_target_warning{\(own),kind=\"\(kind)\"}"] = 1 }
                if up == 0 || flapping.contains(name) || certificates[name] != nil || warnings[name] != nil {
                    let title = titles[name].map { ",quorum_display_name=\"\($0)\"" } ?? ""
                    let prefixed = pairs.map { ",label_\($0)=\"\($1)\"" }.joined() + title
                    series["quorum_target_labels_checksum{\(own)\(prefixed)}"] = prefixed.utf8.reduce(0) { $0 + Int($1) }
                }
            }
            for (state, count) in counts { series["quorum_targets{\(target),state=\"\(state)\"}"] = count }
            return series
        }
    }

    /// Racks of three servers each.
    func watching(_ racks: String...) -> World {
        var world = self
        world.servers.set(.up, racks.flatMap(World.rack))
        return world
    }

    static func rack(_ name: String) -> [String] { (1...3).map { "\(name)-\($0)" } }
}
