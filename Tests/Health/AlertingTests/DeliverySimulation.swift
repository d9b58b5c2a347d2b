import Alerting
import ClusterHealth
import Findings
import RaftCore

/// Three nodes with production's `Delivery` and `AlertRules`, two Alertmanagers with their receivers, and all that can happen between
/// them.
///
/// Times are milliseconds since the start. Consensus is not simulated: the leader has the true view.
struct DeliverySimulation {
    static let step: Int64 = 250
    static let hold: Int64 = 10_000
    static let epoch: Int64 = 1_800_000_000_000

    private var random: RandomSource
    private(set) var now: Int64 = 0
    var servers: [Server] = []
    var nodes: [Node] = []
    var targets = (0..<9).map { Subject(name: "t\($0)", isCritical: $0 % 3 != 2) }
    /// Learners, so that their deaths cost no quorum.
    var members = (0..<2).map { Subject(name: "m\($0)", isCritical: true) }
    /// Set in place of `targets`, in the world whose verdicts come from probes.
    var site: Site?
    var probers: SiteProbers = SiteProbers()
    var holds: PageHolds = PageHolds(usual: .milliseconds(Self.hold))
    var sendsWarnings = false
    /// The receivers that fail, and since when.
    var broken: [String: Int64] = [:]
    var receiversChangedAt: Int64 = 0
    private let isCalm: Bool
    /// The view after the latest entry.
    var recorder = ClusterHealthView()
    private(set) var view: ClusterHealthView?
    private(set) var leader: Int? = 0
    private(set) var term: UInt64 = 1
    /// Also when there has been no leader since.
    private(set) var leaderSince: Int64 = 0
    private var electionAt: Int64?
    /// It does not know yet that it has been replaced.
    private var deposed: (node: Int, until: Int64)?
    private var flights: [Flight] = []
    var checks = DeliveryChecks()
    var receipts = ReceiptChecks()
    private(set) var resolves: ResolveChecks = ResolveChecks()
    private(set) var rebootedAt: Int64?
    var story = StoryChecks()
    var records = RecordChecks()
    private var owners: OwnerChecks = OwnerChecks()
    private var unwatched: [Unwatched] = []

    /// - Parameter seed: nil for a world in which only the test changes anything.
    init(seed: UInt64?, bug: NotifierModel.PlantedBug? = nil) {
        (random, isCalm) = (RandomSource(seed: seed ?? 0), seed == nil)
        servers = (0..<2).map { _ in
            Server(clockAhead: pick([0, 0, -7_200_000, 7_200_000]), dateAhead: isCalm ? 0 : pick([0, 0, 2_000, 90_000]))
        }
        for position in servers.indices { servers[position].model.notifier.bug = bug }
        nodes = (0..<3).map { _ in Node(delivery: Delivery(alertmanagers: 2, at: instant)) }
        // A chain, and a parent that is only a warning.
        if !isCalm { (targets[7].parent, targets[6].parent, targets[3].parent) = ("t6", "t4", "t5") }
    }

    var violations: [String] {
        checks.violations + receipts.violations + resolves.violations + story.violations + records.violations + owners.violations
    }

    var instant: MonotonicInstant { MonotonicInstant(nanoseconds: now * 1_000_000) }

    func clock(of server: Int) -> Int64 { Self.epoch + now + servers[server].clockAhead }

    /// The second in which an alert's outage began, which identifies it.
    func outage(of alert: Alert) -> Int64? { time(in: alert.annotations["down_since"]) }

    func time(in label: String) -> Int64? {
        let parts = label.dropFirst(11).prefix(8).split(separator: ":").compactMap { Int64($0) }
        return parts.count == 3 ? (parts[0] * 3_600 + parts[1] * 60 + parts[2]) * 1_000 - Self.epoch % 86_400_000 : nil
    }

    mutating func wait(_ seconds: Int64) {
        let end = now + seconds * 1_000
        while now < end, violations.isEmpty {
            now += Self.step
            if now % 1_000 == 0 { commitRound() }
            moveFlights()
            for position in servers.indices where servers[position].condition != .stopped {
                let clock = clock(of: position)
                servers[position].model.notifier.flush(at: clock)
            }
            for node in nodes.indices {
                if now % 500 == 0 { inform(node) }
                for request in nodes[node].delivery.requests(at: instant) { start(request, from: node) }
            }
            guard now % 1_000 == 0 else { continue }
            check { $0.look(at: $1) }
            var looked = receipts
            looked.look(at: self)
            receipts = looked
            var judged = resolves
            judged.look(at: self)
            resolves = judged
            guard let site else { continue }
            var told: OwnerChecks = owners
            told.look(at: site, in: self)
            owners = told
        }
    }

    // MARK: The world

    mutating func set(_ name: String, isDown: Bool) {
        if let position = targets.firstIndex(where: { $0.name == name }) {
            (targets[position].downSince, targets[position].changedAt) = (isDown ? now : nil, now)
            targets[position].decidedAt = min(now, targets[position].decidedAt)
        } else if let position = members.firstIndex(where: { $0.name == name }) {
            (members[position].downSince, members[position].changedAt) = (isDown ? now : nil, now)
            if !isDown { members[position].isStopped = false }
        }
        // A story makes its changes between two rounds.
        if isCalm, site == nil { record() }
    }

    /// Takes a target that is up off the list.
    mutating func remove(_ name: String) {
        for position in targets.indices where targets[position].name == name { targets[position].isListed = false }
    }

    /// It is up for so short a time that only the history shows it.
    mutating func crash(_ name: String) {
        for isDown in [false, true] {
            if !isCalm { now += isDown ? 200 : -200 }
            set(name, isDown: isDown)
            record()
        }
        for position in targets.indices where targets[position].name == name { targets[position].crashedAt = now }
        for position in members.indices where members[position].name == name { members[position].crashedAt = now }
    }

    /// All nodes and Alertmanagers lose their memory at once, as on a single machine.
    mutating func reboot(recovering names: [String]) {
        for node in nodes.indices { restart(node) }
        for position in servers.indices {
            servers[position].model.restart()
            servers[position].changedAt = now
        }
        for name in names { set(name, isDown: false) }
        (rebootedAt, flights) = (now, [])
    }

    mutating func restart(_ node: Int) {
        (nodes[node].delivery, nodes[node].changedAt) = (Delivery(alertmanagers: 2, at: instant), now)
        nodes[node].boot += 1
        checks.restarted(node)
        records.restart(node)
        if leader == node { loseLeader(for: 2_000) }
    }

    func sender(_ node: Int) -> AlertSender {
        var sender = AlertSender(clusterName: "c", clusterID: "1f", member: "n\(node)", url: "http://n\(node)")
        sender.alertmanagers = ["one", "two"]
        (sender.hold, sender.sendsWarnings) = (.milliseconds(holds.usualMilliseconds), sendsWarnings)
        return sender
    }

    private mutating func commitRound() {
        if site != nil {
            if !isCalm { disturbSite() }
            runSite()
        } else if !isCalm {
            disturb()
            disturbList()
            disturbPeople()
        }
        if let electionAt, electionAt <= now { elect(pick([0, 1, 2])) }
        record()
        if leader != nil { view = currentView }
    }

    private mutating func disturb() {
        let down: [Subject] = (targets + members).filter { $0.downSince != nil && now - max($0.changedAt, $0.editedAt) > 2_000 }
        if chance(once: 900) { return reboot(recovering: down.map(\.name).filter { _ in chance(once: 2) }) }
        for subject in down where !subject.isInMaintenance {
            let isLooping: Bool = subject.crashedAt == subject.changedAt
            guard chance(once: isLooping ? 5 : 400) else { continue }
            if isLooping, chance(once: 2) { set(subject.name, isDown: false) } else { crash(subject.name) }
            // A crash reaches back in time, so nothing else may come before it in this second.
            break
        }
        for member in members where now - member.changedAt > 5_000 && chance(once: 120) {
            set(member.name, isDown: member.downSince == nil)
        }
        for position in targets.indices where isSettled(targets[position]) {
            if chance(once: 30) { targets[position].reason = pick(["refused", "silent", "closed"]) }
            // Slowly enough not to count as flapping.
            guard chance(once: targets[position].downSince == nil ? 200 : 120) else { continue }
            let ends = targets[position].downSince != nil
            guard ends || !targets[position].isInMaintenance else {
                targets[position].isDownUnseen.toggle()
                continue
            }
            set(targets[position].name, isDown: !ends)
            targets[position].isListed = !ends || targets[position].isInMaintenance || !chance(once: 5)
        }
        for position in servers.indices {
            let changes = chance(once: 150)
            guard changes || chance(once: 500) else { continue }
            if !changes || servers[position].condition == .stopped { servers[position].model.restart() }
            if changes { servers[position].condition = chance(once: 4) ? .healthy : pick(Condition.allCases) }
            servers[position].model.limit = servers[position].condition == .dropsBeyondLimit ? 2 : nil
            servers[position].changedAt = now
        }
        for node in nodes.indices {
            if chance(once: nodes[node].isCutOff ? 90 : 900) {
                (nodes[node].isCutOff, nodes[node].changedAt) = (!nodes[node].isCutOff, now)
                nodes[node].isRefused = nodes[node].isCutOff && chance(once: 2)
            }
            if chance(once: 1_200) { restart(node) }
        }
        if let former = leader, chance(once: 250) {
            let isQuorumLost = chance(once: 4)
            loseLeader(for: isQuorumLost ? 130_000 : 1_000)
            deposed = (former, now + 3_000)
        }
    }

    mutating func loseLeader(for span: Int64) { (leader, leaderSince, electionAt) = (nil, now, now + span) }

    private mutating func elect(_ node: Int) {
        if leader == nil, let gap = Unwatched(from: wall(leaderSince), to: wall(now)) { unwatched.append(gap) }
        (leader, leaderSince, electionAt, term) = (node, now, nil, term + 1)
        probers.planner = TargetVerdictPlanner(leadingSince: instant)
        check { $0.elected(in: $1) }
    }

    private mutating func inform(_ node: Int) {
        let sender = sender(node)
        let without = leader == nil ? now - leaderSince : 0
        let isLeader = leader == node || deposed.map { $0.node == node && now < $0.until } ?? false
        nodes[node].delivery.observe(
            Delivery.Standing(
                sender: sender, isLeader: isLeader, hasView: without < 3_000, unreachedWithoutView: without < 20_000 ? nil : [],
                lastView: view ?? ClusterHealthView()),
            at: instant)
        guard leader == node, let view else { return }
        let instant = instant
        let passed = LeadershipCheck(term: Term(term), index: LogIndex(UInt64(now / 1_000)), startedAt: instant)
        nodes[node].delivery.lead(passed, at: instant) { $0.evaluate(ViewReading(view)) }
        guard let successor = nodes[node].delivery.successor(of: NodeID(UInt64(node + 1)), in: view, at: instant) else { return }
        check { $0.handedOver(by: node, in: $1) }
        elect(Int(successor.rawValue) - 1)
    }

    func time(_ at: Int64) -> ClusterTime { ClusterTime(milliseconds: UInt64(at)) }

    func wall(_ at: Int64) -> WallTime { WallTime(milliseconds: Self.epoch + at) }

    var memberRows: NodeMap<MemberRow> {
        var rows = NodeMap<MemberRow>()
        for (number, one) in (nodes.indices.map { Subject(name: "n\($0)", isCritical: true) } + members).enumerated() {
            var row = MemberRow(name: one.name, role: number < nodes.count ? .voter : .learner, address: "", webURL: "")
            var sample = HealthSample(measuredAt: wall(now), version: "")
            if number < nodes.count {
                nodes[number].delivery.describe(in: &sample, at: instant)
                if sendsWarnings {
                    sample.findings = Finding.report(nodes[number].delivery.findings(of: one.name, urls: ["one", "two"], at: instant))
                }
            }
            (row.state, row.isUp, row.sample) = (one.downSince == nil ? .up : .down, one.downSince == nil, sample)
            row.downReason = one.downSince == nil ? nil : one.isStopped ? .stopped : .refused
            (row.since, row.sinceWall) = (time(one.changedAt), wall(one.changedAt))
            rows[NodeID(UInt64(number + 1))] = row
        }
        return rows
    }

    func membership(of rows: NodeMap<MemberRow>) -> Membership {
        let listed = rows.map { Membership.Member(id: $0, name: $1.name, role: $1.role, address: "", webURL: "") }
        return Membership(clusterID: ClusterID(high: 1, low: 1), members: listed)
    }

    private var currentView: ClusterHealthView {
        ClusterHealthView(
            membership: recorder.membership, rows: memberRows, clusterTime: time(now), wallTime: wall(now), transitions: [],
            unwatched: unwatched, targetSet: recorder.targetSet, uptime: recorder.uptime)
    }

    // MARK: The network

    private mutating func start(_ request: DeliveryRequest, from node: Int) {
        check { $0.started(request, by: node, in: $1) }
        if site == nil, case .post(let postings) = request.action { checkStory { $0.posted(postings.map(\.alert), in: $1) } }
        let condition = servers[request.alertmanager].condition
        var flight = Flight(request: request, node: node, boot: nodes[node].boot, term: leader == node ? term : 0, timesOutAt: now + 10_000)
        let isLost = nodes[node].isCutOff && !nodes[node].isRefused || condition == .loses && chance(once: 4)
        flight.arrivesAt = isLost ? nil : now + (condition == .delays ? Int64(random.number(below: 13_000)) : 0)
        if case .post = request.action { flight.arrivesAt? += servers[request.alertmanager].postDelay }
        flights.append(flight)
    }

    private mutating func moveFlights() {
        for position in flights.indices {
            var flight = flights[position]
            if let arrivesAt = flight.arrivesAt, arrivesAt <= now {
                (flight.arrivesAt, flight.response) = (nil, respond(to: flight))
            }
            if let timesOutAt = flight.timesOutAt, min(timesOutAt, flight.response?.at ?? .max) <= now {
                let outcome = flight.response.flatMap { $0.at <= timesOutAt ? $0.outcome : nil } ?? .failed(.init(text: "timed out"))
                if flight.boot == nodes[flight.node].boot {
                    nodes[flight.node].delivery.finish(flight.request, outcome, at: instant, wall: WallTime(milliseconds: 0))
                }
                flight.timesOutAt = nil
            }
            flights[position] = flight
        }
        flights.removeAll { $0.arrivesAt == nil && $0.timesOutAt == nil }
    }

    private mutating func respond(to flight: Flight) -> (at: Int64, outcome: DeliveryOutcome)? {
        let position = flight.request.alertmanager
        let (condition, clock) = (servers[position].condition, clock(of: position))
        let date = WallTime(milliseconds: (clock + servers[position].dateAhead) / 1_000 * 1_000)
        func status(_ code: Int) -> (Int64, DeliveryOutcome) {
            (now, code == 200 ? .accepted(date: date) : .failed(.init(text: "status \(code)", isAboutContent: code < 500, date: date)))
        }
        if nodes[flight.node].isRefused { return status(400) }
        guard condition != .stopped else { return (now, .failed(.init(text: "connection refused"))) }
        switch flight.request.action {
        case .inspect: return condition.isReadable ? (now, .inspected(servers[position].model.notifier.inspection)) : status(503)
        case .read(_, let name):
            if condition == .refusesReads || condition == .redirectsAndRefusesReads { return status(503) }
            return (
                now + (condition == .hasSlowReads ? 34_000 : 0),
                .listed(servers[position].model.list(only: name, at: clock).map(servers[position].model.notifier.routed))
            )
        case .post(let postings):
            if condition == .redirects || condition == .redirectsAndRefusesReads { return status(200) }
            if condition == .refusesLargePosts, postings.count > 2 { return status(413) }
            if condition == .refusesOneTarget, postings.contains(where: { $0.alert.who == "t0" }) { return status(422) }
            let code = servers[position].model.post(postings, at: clock)
            check { $0.arrived(postings, at: position, term: flight.term, in: $1) }
            return condition == .loses && chance(once: 4) ? nil : status(code)
        }
    }

    private mutating func check(_ body: (inout DeliveryChecks, DeliverySimulation) -> Void) {
        var changed = checks
        body(&changed, self)
        checks = changed
    }

    mutating func chance(once bound: UInt64) -> Bool { random.number(below: bound) == 0 }

    mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(random.number(below: UInt64(values.count)))] }
}
