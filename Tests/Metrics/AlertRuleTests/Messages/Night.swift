import Alerting
import ClusterHealth
import RaftCore
import Testing

/// Targets to which things happen, a leader that alerts about them, and Alertmanager's groups under the bundled routes.
///
/// Targets `t00` to `t29` stand in five racks, and all but the last rack hang on one switch.
struct Night {
    struct Server {
        let name: String
        var labels: [String: String]
        /// Nil while it is up.
        var reason: String?
        var since: Int = 0
        var incident: Int?
        var isInMaintenance: Bool = false
        var isListed: Bool = true
        var isSlow: Bool = false
        var port: Int = 22
        /// Those that have ended.
        var outages: [(start: Int, end: Int, reason: String)] = []

        var isDown: Bool { reason != nil && isListed && !isInMaintenance }
    }

    var servers: [Server] = (0..<30).map { number in
        Server(name: (number < 10 ? "t0" : "t") + "\(number)", labels: ["rack": "r\(number / 6)", "switch": number < 24 ? "sw1" : "sw2"])
    }
    /// The state of the member `b` and its start, if there are members.
    var member: (state: MemberState, since: Int)?
    /// Of every target, as the leader's own probes see it, in seconds since 1970.
    var certificateExpiry: Int?
    /// Seconds since 1970, within its first hour.
    private(set) var now: Int = 0
    private(set) var rules: AlertRules = AlertRules(Night.sender)
    private(set) var wasMostDown: Bool = false
    private var groups: [String: [ChatMessage.Item]] = [:]
    private var changed: Set<String> = []

    private static var sender: AlertSender {
        var sender: AlertSender = AlertSender(clusterName: "c", clusterID: "1f", member: "a", url: "http://a:10310")
        sender.sendsWarnings = true
        return sender
    }

    static func time(_ seconds: Int) -> String {
        "1970-01-01 00:" + [seconds / 60, seconds % 60].map { ($0 < 10 ? "0" : "") + "\($0)" }.joined(separator: ":") + " UTC"
    }

    mutating func fail(_ numbers: some Sequence<Int>, _ reason: String) {
        let latest: Server? = servers.filter { $0.reason != nil }.max { $0.since < $1.since }
        let incident: Int = latest.flatMap { now - $0.since <= 60 ? $0.incident : nil }.flatMap { now - $0 <= 300 ? $0 : nil } ?? now
        for number in numbers where servers[number].reason == nil {
            (servers[number].reason, servers[number].since, servers[number].incident) = (reason, now, incident)
        }
    }

    mutating func repair(_ numbers: some Sequence<Int>) {
        for number in numbers {
            guard let reason = servers[number].reason else { continue }
            servers[number].outages.append((servers[number].since, now, reason))
            (servers[number].reason, servers[number].since, servers[number].incident) = (nil, now, nil)
        }
    }

    /// The next leader has only what Alertmanager lists.
    mutating func changeLeader() {
        let left: [Alert] = rules.firing
        rules = AlertRules(Self.sender)
        rules.adopt(left)
    }

    mutating func wait(_ seconds: Int) throws {
        now += seconds
        let (former, view): ([Alert], ClusterHealthView) = (rules.firing, try view())
        let titles: [String] = view.targetSet.targets.map { target in target.labels.first(where: \.isSetting)?.value ?? target.name }
        let probes: OwnProbes = OwnProbes(
            recent: RecentProbes(), certificates: certificateExpiry.map { ShownCertificates(expiry: Int64($0)) },
            thresholds: WarningThresholds())
        rules.evaluate(ViewReading(view, titles: titles)) { _, _ in probes }
        wasMostDown = wasMostDown || rules.firing.contains { $0.name == .mostServersDown }
        for alert in rules.firing { post(ChatMessage.Item(alert, isFiring: true)) }
        for alert in former where !rules.firing.contains(where: { $0.labels == alert.labels }) {
            post(ChatMessage.Item(rules.resolved(alert), isFiring: false))
        }
    }

    /// The groups that have news.
    mutating func notify() -> [[ChatMessage.Item]] {
        defer { (groups, changed) = (groups.mapValues { $0.filter(\.isFiring) }, []) }
        return changed.sorted().compactMap { groups[$0] }
    }

    private mutating func post(_ item: ChatMessage.Item) {
        let key: String = "\(item.labels["incident"] ?? "") \(["silent", "refused", nil].contains(item.labels["reason"]))"
        if groups[key]?.first(where: { $0.labels == item.labels })?.isFiring != item.isFiring { changed.insert(key) }
        groups[key] = groups[key, default: []].filter { $0.labels != item.labels } + [item]
    }

    private func view() throws -> ClusterHealthView {
        func time(_ seconds: Int) -> ClusterTime { ClusterTime(milliseconds: UInt64(seconds) * 1_000) }
        func wall(_ seconds: Int) -> WallTime { WallTime(milliseconds: Int64(seconds) * 1_000) }
        let listed: [(id: TargetID, server: Server)] = servers.indices.filter { servers[$0].isListed }.map {
            (TargetID(UInt32($0 + 1)), servers[$0])
        }
        let rows: [TargetRow] = listed.map { id, server in
            TargetRow(
                id: id, isUp: server.reason == nil, problem: server.reason.map { TargetProblem(reason: $0) }, since: time(server.since),
                sinceWall: wall(server.since), timesUp: 0, timesDown: 0, changeWeight: 0, changedAt: time(0),
                incident: server.incident.map(wall))
        }
        let targets: [Target] = listed.map { _, server in
            let labels: [Target.Label] = server.labels.sorted { $0.key < $1.key }.map { Target.Label(name: $0, value: $1) }
            return Target(name: server.name, address: "\(server.name):\(server.port)", labels: labels)
        }
        let maintained: [TargetSetChange.Maintained] = listed.filter(\.server.isInMaintenance).map {
            TargetSetChange.Maintained(target: $0.id, maintenance: Membership.Maintenance(endMilliseconds: 1 << 40, reason: ""))
        }
        var warnings: ClusterWarnings = ClusterWarnings()
        warnings.targets = listed.filter(\.server.isSlow).map { ClusterWarnings.Item(target: $0.id, kinds: .slow, raisedAt: time(0)) }
        var (members, membership): (NodeMap<MemberRow>, Membership?) = (NodeMap(), nil)
        if let member {
            var row: MemberRow = MemberRow(name: "b", role: .voter, address: "b:10311", webURL: "")
            (row.state, row.isUp, row.since, row.sinceWall) = (member.state, member.state != .down, time(member.since), wall(member.since))
            members[NodeID(1)] = row
            membership = Membership(
                clusterID: ClusterID(high: 1, low: 1),
                members: [Membership.Member(id: NodeID(1), name: row.name, role: row.role, address: row.address, webURL: "")])
        }
        let targetSet: TargetSet? = TargetSet(
            rows: rows, targets: targets, lastID: TargetID(UInt32(servers.count)), list: nil, files: NodeMap(), maintained: maintained,
            isBlind: false, events: [], revision: 0, chain: 0, warnings: warnings)
        return ClusterHealthView(
            membership: membership, rows: members, clusterTime: time(now), wallTime: wall(now), transitions: [],
            targetSet: try #require(targetSet))
    }
}
