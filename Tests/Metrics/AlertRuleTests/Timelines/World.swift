import ClusterHealth
import Findings

/// A cluster as Prometheus sees it, changed by hand as time goes by.
///
/// A timeline changes it step by step, and each scrape reads it. It decides nothing: the timeline says what a real cluster would do.
struct World {
    struct Member: Equatable {
        var name: String
        var role = "voter"
    }

    /// One scrape target.
    struct Node {
        let name: String
        /// Another member's name, for the new machine of that member.
        var replaces: String?
        /// Whether discovery lists it.
        var isTarget = true
        /// Whether Prometheus reaches it.
        var answers = true
        /// Whether it receives what the leader commits.
        var follows = true
        var hasLeader = true
        var isLeader = false
        var servesView = false
        var term = 1
        var applied = 0
        /// The wall time of the last round it applied, in seconds.
        var roundAt = 0
        var knows: [Member] = []
        var view: View?
        /// Further series without labels of their own, by their names.
        var further = ["quorum_log_dropped_lines_total": 0]
        /// Its probes of targets that had no result.
        var probesWithoutResult = 0
    }

    struct View {
        var term: Int
        var states: [String: Standing]
        var failureTolerance: Int
        var unwatched: Int
        var unplannedElections: Int
        var servers: Servers
        var wall: Int
        /// How far the cluster time is ahead of `wall`.
        var clusterAhead: Int
        var waits: [String: String]
        /// The view of the moment before.
        var former: ClusterHealthView?
    }

    struct State: Equatable {
        var name: String
        /// Nil while unknown.
        var up: Int?
        /// Why it is down.
        var reason: String?

        static let up = State(name: "up", up: 1)
        static let down = State(name: "down", up: 0, reason: "refused")
        static let unknown = State(name: "unknown", up: nil)

        static func maintenance(up: Int?) -> State { State(name: "maintenance", up: up) }
    }

    struct Findings {
        /// What every node shows.
        var shown: [Finding] = []
        /// What has lasted long enough for an alert, by the leader's count.
        var due: [Finding] = []
    }

    /// A state that was committed, and since when it holds by the leader's clock.
    struct Standing: Equatable {
        var state: State
        var since: Int
    }

    /// The target label; nil for a configuration without it.
    var cluster: String? = "demo"
    var job = "quorum"
    var id = "1f"
    var nodes: [Node]
    var members: [Member]
    var states: [String: State]
    var standings: [String: Standing] = [:]
    var isCommitting = true
    /// How far the leader's clock is ahead, in seconds.
    var clockAhead = 0
    /// How far the cluster time is ahead of the timeline, in seconds.
    var clusterAhead: Int = 0
    /// Added to the log index, so that of two clusters one is further.
    var indexAhead = 0
    /// Every how many scrapes each node's fails; 0 for never.
    var failsEvery = 0
    /// Seconds without a view that the cluster has recorded.
    var unwatched = 0
    var unplannedElections = 0
    var findings = Findings()
    var servers = Servers()
    /// Labels that Prometheus gives to the nodes, each with a value of its own on every node.
    var nodeLabels: [String] = []
    /// Those that have one value on all nodes.
    var sharedLabels: [String: String] = [:]
    var honorsLabels: Bool = false
    /// The label that tells two Prometheus servers apart, which write into one store.
    var replicaLabel: String?
    /// Whether the replicas keep the outages' details, and so decide about pages as those of real nodes do.
    var keepsDetails = false
    /// The latest view, whose history goes on.
    var history: ClusterHealthView?
    /// Metrics that the scrape lacks.
    var lacks: Set<String> = []
    /// Why the cluster lets a page wait beyond its hold, by member or target.
    var waits: [String: String] = [:]
    /// False behind federation, where a series that has ended stays visible for five minutes.
    var marksStaleness: Bool = true
    /// False while Prometheus is stopped, or remote write stalls.
    var storesSamples: Bool = true
    /// By how many seconds the series of `quorum_alert_due` arrive after the rest of their scrape.
    var decisionDelay: Int = 0

    /// Voters that are nodes and targets, the first of them leading, and members without an endpoint of their own.
    init(voters: [String], others: [String] = [], cluster: String? = "demo", job: String = "quorum", id: String = "1f", term: Int = 1) {
        self.cluster = cluster
        self.job = job
        self.id = id
        nodes = voters.map { Node(name: $0) }
        members = voters.map { Member(name: $0) } + others.map { Member(name: $0, role: "learner") }
        states = [:]
        for member in members { states[member.name] = .up }
        if let first = voters.first { elect(first, term: term) }
    }

    /// One node leads all that follow.
    mutating func elect(_ leader: String, term: Int) {
        change({ $0.follows }) { node in
            node.hasLeader = true
            node.isLeader = node.name == leader
            node.servesView = node.isLeader
            node.term = term
        }
        isCommitting = true
    }

    /// None of those that follow leads, and nothing is committed.
    mutating func loseLeader() {
        change({ $0.follows }) { node in
            node.hasLeader = false
            node.isLeader = false
            node.servesView = false
        }
        isCommitting = false
    }

    /// The process ends: no answer, no part in anything.
    mutating func kill(_ names: String...) {
        change({ names.contains($0.name) }) { node in
            node.answers = false
            node.follows = false
            node.isLeader = false
            node.servesView = false
        }
    }

    /// The process is back and follows the leader, if there is one.
    mutating func revive(_ names: String...) {
        let leads = nodes.contains { $0.isLeader }
        change({ names.contains($0.name) }) { node in
            node.answers = true
            node.follows = true
            node.hasLeader = leads
        }
    }

    /// It answers Prometheus, hears no other node, and knows it.
    mutating func cutOff(_ name: String) {
        change({ $0.name == name }) { node in
            node.follows = false
            node.hasLeader = false
            node.isLeader = false
            node.servesView = false
        }
    }

    mutating func set(_ state: State, _ names: String...) { for name in names { states[name] = state } }

    mutating func change(_ choice: (Node) -> Bool = { _ in true }, _ body: (inout Node) -> Void) {
        for at in nodes.indices where choice(nodes[at]) { body(&nodes[at]) }
    }

    mutating func remove(_ name: String) {
        members.removeAll { $0.name == name }
        states[name] = nil
    }
}
