/// What happens to one or more clusters, and which alerts that must raise: no other, and none twice.
struct Timeline {
    let name: String
    /// One sentence.
    let title: String
    let minutes: Int
    var worlds: [World]
    var steps: [(seconds: Int, world: Int, change: @Sendable (inout World) -> Void)] = []
    /// How often each alert starts to fire from the beginning to the end.
    var starts: [Alert: Int] = [:]
    /// What fires at a given second, and nothing else. The rules may resolve an alert later.
    var moments: [(seconds: Int, alerts: [Alert])] = []
    /// What fires, and nothing else, soon after an event.
    var notifications: [(event: Int, alerts: [Alert])] = []

    /// An alert as its labels tell it.
    struct Alert: Hashable {
        var name: String
        var member: String?
        var instance: String?
        var cluster: String?
        var job: String?

        /// - Parameter node: for an alert about one target, which carries the address and the member.
        init(_ name: String, member: String? = nil, node: String? = nil, cluster: String? = "demo", job: String? = "quorum") {
            self.name = name
            self.member = member ?? node
            self.instance = node.map { $0 + ":10310" }
            self.cluster = cluster
            self.job = job
        }

        /// The labels that are compared.
        var matchers: String {
            let pairs = [("alertname", name), ("cluster", cluster), ("instance", instance), ("job", job), ("member", member)]
            return "{" + pairs.compactMap { key, value in value.map { "\(key)=\"\($0)\"" } }.joined(separator: ", ") + "}"
        }
    }

    init(_ name: String, _ title: String, minutes: Int = 20, _ worlds: World..., story: (inout Timeline) -> Void = { _ in }) {
        self.name = name
        self.title = title
        self.minutes = minutes
        self.worlds = worlds
        story(&self)
    }

    /// At this second and from then on.
    mutating func at(_ seconds: Int, world: Int = 0, _ change: @escaping @Sendable (inout World) -> Void) {
        steps.append((seconds, world, change))
    }

    /// Each of these starts to fire once.
    mutating func fires(_ alerts: Alert...) { for alert in alerts { starts[alert, default: 0] += 1 } }

    /// Exactly these fire at this second.
    mutating func firing(at seconds: Int, _ alerts: Alert...) { moments.append((seconds, alerts)) }

    /// Exactly these fire when a notification about an event has to leave.
    mutating func notifies(of event: Int, _ alerts: Alert...) { notifications.append((event, alerts)) }

    /// Whether it can share one Prometheus with others: every alert names a cluster of its own.
    var isShared: Bool {
        minutes <= 20 && !worlds.isEmpty && worlds.allSatisfy { $0.cluster != nil } && starts.keys.allSatisfy { $0.cluster != nil }
    }

    /// The same with clusters that no other timeline has.
    var withOwnClusters: Timeline {
        func own(_ cluster: String?) -> String? { cluster.map { $0 == "demo" ? name : name + "-" + $0 } }
        func own(_ alerts: [Alert]) -> [Alert] {
            alerts.map { alert in
                var alert = alert
                alert.cluster = own(alert.cluster)
                return alert
            }
        }
        var copy = self
        for at in copy.worlds.indices {
            copy.worlds[at].cluster = own(copy.worlds[at].cluster)
            copy.worlds[at].id += name
        }
        copy.starts = Dictionary(uniqueKeysWithValues: zip(own(Array(starts.keys)), starts.values))
        copy.moments = moments.map { ($0.seconds, own($0.alerts)) }
        copy.notifications = notifications.map { ($0.event, own($0.alerts)) }
        return copy
    }
}
