public import ClusterHealth
import RaftCore

/// The watched servers and their states written a second time, from the descriptions of their fields.
///
/// It keeps all that is known of a server in one place, and believes the verdicts: the reports behind them are not in the log.
public struct RosterTwin {
    /// Ascending by number.
    private var servers: [Server] = []
    private var lastNumber: UInt32 = 0
    private var list: RosterChange.ListMark?
    private var files = NodeMap<UInt64>()
    /// By slot.
    private var sources = [TargetSource?](repeating: nil, count: 8)
    private var members: [NodeID] = []
    private var isBlind = false
    /// As the last round with warnings had them, less those of servers that have left since.
    private var warnings: [ClusterWarnings.Item] = []
    private var events: [RosterEvent] = []
    private var spread: UInt64 = 0
    /// The events of the last round, before any are joined.
    public private(set) var news: [RosterEvent] = []
    /// Rises with every change.
    public private(set) var revision: UInt64 = 0

    private struct Server {
        let number: UInt32
        var target: Target
        var isUp: Bool?
        var problem: TargetProblem?
        /// When the state last changed, or when the server was added.
        var since: (ClusterTime, WallTime)
        var incident: WallTime?
        var counts = Counts()
        var maintenance: Membership.Maintenance?
        var listing = TargetListing()
    }

    /// Numbers that a server keeps when its address changes, as it keeps its maintenance.
    private struct Counts: Equatable {
        var timesUp: UInt32 = 0
        var timesDown: UInt32 = 0
        /// Changes between up and down, in thousandths. One fades in two minutes.
        var changes: UInt64 = 0
        var changedAt: UInt64?
    }

    public init() {}

    /// Forgets the files of nodes that are gone.
    mutating func apply(_ membership: Membership) {
        members = membership.members.map(\.id)
        for node in files.nodes where !members.contains(node) { files[node] = nil }
    }

    // MARK: Rounds

    mutating func apply(_ round: RosterRound, at time: ClusterTime, _ wall: WallTime) {
        revision += 1
        news = []
        spread = UInt64(round.spreadMilliseconds)
        if let change = round.change { apply(change, at: time, wall) }
        warnings = (round.warnings?.targets ?? warnings).filter { item in servers.contains { $0.number == item.target.rawValue } }
        if let isBlind = round.isBlind, isBlind != self.isBlind {
            self.isBlind = isBlind
            happened(RosterEvent(kind: isBlind ? .blind : .sighted, count: UInt32(servers.count), clusterTime: time, wallTime: wall))
        }
        let recent = servers.filter { $0.isUp == false && time.milliseconds - $0.since.0.milliseconds <= 60_000 }
        let open = recent.max { $0.since.0 < $1.since.0 }?.incident.flatMap {
            abs(wall.milliseconds - $0.milliseconds) > 300_000 ? nil : $0
        }
        for isUp in [false, true] {
            let judged = servers.indices.filter { position in
                round.verdicts.contains { $0.target.rawValue == servers[position].number && $0.isUp == isUp }
            }
            let told = judged.filter { !isUp || servers[$0].isUp != nil || servers[$0].target.source.isEmpty }
            for position in judged {
                let verdict = round.verdicts.first { $0.target.rawValue == servers[position].number }
                judge(position, verdict?.problem, at: time, wall)
                servers[position].incident = isUp ? nil : open ?? wall
            }
            guard let first = told.first else { continue }
            let targets = told.map { servers[$0].target }
            happened(
                RosterEvent(
                    kind: isUp ? .up : .down, count: UInt32(targets.count), names: Array(targets.map(\.name).prefix(32)),
                    labels: targets[0].labels.filter { label in
                        targets.allSatisfy { $0.labels.contains(label) } && servers.contains { !$0.target.labels.contains(label) }
                    },
                    problem: servers[first].problem, clusterTime: time, wallTime: wall))
        }
    }

    private mutating func judge(_ position: Int, _ problem: TargetProblem?, at time: ClusterTime, _ wall: WallTime) {
        let isUp = problem == nil
        let isAside: Bool = servers[position].maintenance.map { $0.endMilliseconds > time.milliseconds } ?? false
        if let former = servers[position].isUp, former != isUp, !isAside {
            let counts = servers[position].counts
            let faded = (time.milliseconds - (counts.changedAt ?? time.milliseconds)) / 120
            servers[position].counts.changes = counts.changes - min(counts.changes, faded) + 1_000
            servers[position].counts.changedAt = time.milliseconds
        }
        (servers[position].isUp, servers[position].problem, servers[position].since) = (isUp, problem, (time, wall))
        if isUp { servers[position].counts.timesUp += 1 } else { servers[position].counts.timesDown += 1 }
    }

    private mutating func apply(_ change: RosterChange, at time: ClusterTime, _ wall: WallTime) {
        let gone = servers.filter { change.removed.contains(TargetID($0.number)) }
        servers.removeAll { change.removed.contains(TargetID($0.number)) }
        for item in change.relabelled {
            for position in servers.indices where servers[position].number == item.target.rawValue {
                servers[position].target.labels = item.labels
            }
        }
        for position in servers.indices {
            let id = TargetID(servers[position].number)
            if let item = change.updated.first(where: { $0.id == id }) { servers[position].target = item.target }
            if let item = change.listings.first(where: { $0.target == id }) { servers[position].listing = item.listing }
        }
        sources = sources.map { $0?.name == change.droppedSource ? nil : $0 }
        if let source = change.source { sources[Int(source.slot)] = source }
        for target in change.added {
            lastNumber += 1
            var server = Server(number: lastNumber, target: target, since: (time, wall))
            if let former = gone.first(where: { $0.target.name == target.name }) {
                (server.counts, server.maintenance) = (former.counts, former.maintenance)
            }
            if let source = change.source { server.listing.sources = 1 << source.slot }
            servers.append(server)
        }
        for item in change.maintained {
            for position in servers.indices where servers[position].number == item.target.rawValue {
                servers[position].maintenance = item.maintenance
            }
        }
        if let file = change.file, members.contains(file.node) { files[file.node] = file.digest }
        guard let list = change.list else { return }
        self.list = list
        happened(RosterEvent(kind: .list, count: UInt32(servers.count { $0.target.source.isEmpty }), clusterTime: time, wallTime: wall))
    }

    /// Servers that come back within ten seconds after others are one event with them.
    /// So are those that go down within the round's spread after the first.
    private mutating func happened(_ event: RosterEvent) {
        news.append(event)
        guard let last = events.last, last.kind == event.kind, [.up, .down].contains(event.kind),
            event.clusterTime.milliseconds - last.clusterTime.milliseconds < (event.kind == .up ? 10_000 : spread)
        else { return events = (events + [event]).suffix(256) }
        var both = event.kind == .up ? event : last
        both.count = last.count + event.count
        both.names = Array((last.names + event.names).prefix(32))
        both.labels = event.labels.filter(last.labels.contains)
        events[events.count - 1] = both
    }

    // MARK: Comparing

    /// The first difference between this twin and the program's roster, in words; nil when there is none.
    ///
    /// - Parameter time: of the last round.
    public func difference(from roster: Roster, at time: ClusterTime) -> String? {
        if roster.targets != servers.map(\.target) { return "other servers, or their labels" }
        if roster.lastID.rawValue != lastNumber { return "\(roster.lastID) as the last one, the twin has \(lastNumber)" }
        for (row, server) in zip(roster.rows, servers) {
            if let words = RosterTwin.difference(row, server) { return "\(server.target.name): " + words }
            let maintenance = server.maintenance.flatMap { $0.endMilliseconds > time.milliseconds ? $0 : nil }
            if roster.maintenance(of: row.id, at: time) != maintenance { return "\(server.target.name): another maintenance" }
        }
        if roster.warnings.targets != warnings { return "other warnings" }
        if roster.isBlind != isBlind { return "places that \(isBlind ? "can" : "cannot") judge, the twin says otherwise" }
        if roster.list != list || roster.files != files { return "another list, or another file of a node" }
        if roster.sources != sources.compactMap({ $0 }) { return "other sources" }
        if roster.events != events { return "the last event \(words(roster.events.last)), the twin has \(words(events.last))" }
        return roster.revision == revision ? nil : "revision \(roster.revision), the twin has \(revision)"
    }

    private func words(_ event: RosterEvent?) -> String { event.map { "\($0)" } ?? "none" }

    private static func difference(_ row: TargetRow, _ server: Server) -> String? {
        let counts = server.counts
        if row.id.rawValue != server.number { return "\(row.id), the twin has \(server.number)" }
        if row.isUp != server.isUp || row.problem != server.problem {
            return "\(String(describing: row.isUp)) and \(String(describing: row.problem)), the twin has \(String(describing: server.isUp))"
        }
        if (row.since, row.sinceWall) != server.since { return "since \(row.since), the twin has \(server.since)" }
        if row.listing != server.listing { return "\(row.listing), the twin has \(server.listing)" }
        if row.incident != server.incident { return "another incident" }
        if (row.timesUp, row.timesDown) != (counts.timesUp, counts.timesDown) {
            return "up \(row.timesUp) and down \(row.timesDown) times, the twin has \(counts.timesUp) and \(counts.timesDown)"
        }
        let weight = UInt64(row.storedChanges.weight)
        return weight == counts.changes ? nil : "\(weight) thousandths of a change, the twin has \(counts.changes)"
    }
}
