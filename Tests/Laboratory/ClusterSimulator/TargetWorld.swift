import ClusterHealth
import NodeReplica
import ProbeScheduling
import RaftCore

/// The targets, the ways to them, and the probers that probe them.
struct TargetWorld {
    let plan: TargetPlan
    /// Its own, so that the cluster's run does not depend on the probes.
    var random: RandomSource
    var servers: [Server]
    var labels: ProberLabels
    /// By machine. Nil before its process has had something to watch.
    var probers: [SimulatedProber?]
    /// How many faults or private networks cut the way from a prober to a server, by prober × servers + server.
    var cuts: [Int]
    /// How many faults leave such probes without a result, in the same order.
    var obstacles: [Int]
    /// Faults that lose or delay answers to all probers.
    var losing = 0
    var delaying = 0
    /// Without routers that say so, a lost way shows only by timeouts.
    var hasRouters = true
    var activeFaults: [Int: ActiveTargetFault] = [:]
    var lastFault = 0

    /// All lists that were ever written. The first one has all servers.
    var lists: [TargetList] = []
    /// The position of the list in each machine's file; nil without a file.
    var files: [Int?]
    var records: [SimulatedRecords]
    /// Tickets of commands that apply a list. Other commands have smaller ones.
    var lastTicket = TargetWorld.firstTicket
    static let firstTicket: UInt64 = 1 << 40

    /// The target set at the newest index that any node has applied.
    var shown = TargetSet()
    /// When its targets last changed, in a run with named probers.
    var probersChangedAt: Int64?
    var trial: TargetTrial?
    /// Set while probers lose their uplinks and all servers work: until when that is watched.
    var uplinkTrialEnds: Int64?
    /// How far the trials of the present phase have come.
    var stage: (phase: Int, next: Int) = (0, 0)
    /// Until when the cluster must have heard of all files, in a phase of calm.
    var filesDue: (phase: Int, at: Int64) = (0, 0)
    /// Whether the scenario `lostList` has lost its offer.
    var hasLostList: Bool = false

    /// A server that nobody has installed anything on.
    struct Server {
        var rack: Int
        /// How many faults keep it from answering.
        var faults = 0
        /// The answer of a dead one, such as a refused connection; nil when it says nothing.
        var lastWords: TargetProblem?

        var isUp: Bool { faults == 0 }
    }

    init(_ plan: TargetPlan, machines: Int, seed: UInt64) {
        self.plan = plan
        random = RandomSource(seed: seed &* 0x6C62_272E &+ 0x07BB_0142)
        servers = (0..<plan.count).map { Server(rack: plan.rack(of: $0)) }
        labels = ProberLabels(plan, machines: machines, seed: seed)
        probers = Array(repeating: nil, count: machines)
        cuts = Array(repeating: 0, count: machines * plan.count)
        obstacles = cuts
        files = Array(repeating: nil, count: machines)
        records = Array(repeating: SimulatedRecords(), count: machines)
        guard plan.isOn else { return }
        for way in cuts.indices where labels.isOutside(way / plan.count, of: way % plan.count) { cuts[way] = 1 }
        lists = [TargetList(servers.indices.map { target($0, port: 80, isRelabelled: false, probers: labels.first(of: $0)) })]
        if plan.hasFiles { for slot in files.indices where random.number(below: 4) > 0 { files[slot] = 0 } }
    }

    // MARK: Lists

    private func target(_ server: Int, port: Int, isRelabelled: Bool, probers: Target.Label? = nil) -> Target {
        let name = TargetWorld.name(of: server)
        let rack = Target.Label(name: "rack", value: "r\(servers[server].rack)")
        let hold: Target.Label? = plan.hasOwnHolds ? HoldTruth.label(server + (isRelabelled ? lists.count : 0)) : nil
        let label = [isRelabelled ? Target.Label(name: "job", value: "web") : nil, hold, probers, rack].compactMap { $0 }
        var target = Target(name: name, address: "\(name):\(port)", labels: label)
        let kind = plan.kinds.isEmpty ? TargetPlan.Kind() : plan.kinds[server]
        (target.module, target.intervalMilliseconds) = (kind.module, kind.intervalMilliseconds)
        target.timeoutMilliseconds = kind.timeoutMilliseconds
        return target
    }

    /// In the order of the servers.
    static func name(of server: Int) -> String { server < 10 ? "s0\(server)" : "s\(server)" }

    static func server(named name: String) -> Int { Int(name.dropFirst().prefix { $0 != "@" }) ?? 0 }

    /// Somebody edits the list: servers go, come back, move to another port or get another label.
    ///
    /// - Returns: the position of the new list.
    mutating func writeList() -> Int {
        lists.append(TargetList(drawTargets()))
        return lists.count - 1
    }

    mutating func drawTargets() -> [Target] {
        var targets: [Target] = []
        let probers: [Target.Label?] = labels.edited(count: servers.count)
        for server in servers.indices where random.number(below: 6) > 0 || (targets.isEmpty && server == servers.count - 1) {
            let port: Int = random.number(below: 8) == 0 ? 81 : 80
            targets.append(target(server, port: port, isRelabelled: random.number(below: 4) == 0, probers: probers[server]))
        }
        return targets
    }

    /// Somebody writes a list of servers. The list may name servers that do not exist.
    ///
    /// - Returns: the position of the new list.
    mutating func writeList(of names: [String]) -> Int {
        lists.append(TargetList(targets(named: names)))
        return lists.count - 1
    }

    func targets(named names: [String]) -> [Target] {
        let known = servers.indices.map { target($0, port: 80, isRelabelled: false) }
        return names.map { name in known.first { $0.name == name } ?? Target(name: name, address: "\(name):80", labels: []) }
    }

    // MARK: Probes

    /// Whether a prober that got this outcome has heard of the server's machine.
    func sees(_ problem: TargetProblem?) -> Bool {
        guard let problem else { return true }
        return [.refused, .closed, .status, .certificate, .malformed].contains(problem.kind)
    }

    /// Whether a probe that begins now has no result.
    func isObstructed(_ server: Int, from slot: Int) -> Bool { obstacles[slot * servers.count + server] > 0 }

    /// How a probe that begins now will end, and after how many nanoseconds.
    mutating func outcome(of server: Int, _ timing: TargetTiming, from slot: Int, latency: Int64) -> (problem: TargetProblem?, after: Int64)
    {
        let timeout = timing.connectTimeout.wholeNanoseconds
        guard cuts[slot * servers.count + server] == 0 else {
            // Some machines learn from a router that there is no way.
            return hasRouters && slot.isMultiple(of: 2) ? (TargetProblem(.unreachable), latency) : (.silent, timeout)
        }
        if losing > 0, random.number(below: 3) == 0 { return (.silent, timeout) }
        let wait = latency + (delaying > 0 ? random.logarithmic(from: timeout / 50, to: timeout * 2) : 0)
        guard servers[server].isUp || servers[server].lastWords != nil, wait < timeout else { return (.silent, timeout) }
        return (servers[server].isUp ? nil : servers[server].lastWords, wait)
    }
}

/// One machine's prober, with its probes under way.
struct SimulatedProber {
    /// Of the process that it belongs to.
    let boot: UInt32
    var core: Prober
    /// The servers behind the targets, ascending by target.
    var servers: [(target: TargetID, server: Int, timing: TargetTiming)] = []
    /// The other targets of its node's view, ascending.
    var skipped: [TargetID] = []
    /// In the order in which they end, by true time.
    var underWay: [(began: Int64, ends: Int64, target: TargetID, problem: TargetProblem?, hasResult: Bool)] = []
    /// The earliest event that is on its way.
    var armedAt: Int64?
    var reportedAt: Int64
    var reportedRevision: UInt64 = 0

    mutating func begin(_ target: TargetID, at now: Int64, ends: Int64, _ problem: TargetProblem?, hasResult: Bool) {
        let position = underWay.lastIndex { $0.ends <= ends }.map { $0 + 1 } ?? 0
        underWay.insert((now, ends, target, problem, hasResult), at: position)
    }
}

/// A fault of servers that is on, with what must be undone.
struct ActiveTargetFault {
    var kind: FaultKind
    var servers: [Int] = []
    var prober: Int?
}

/// Servers that have died, and must be shown down in time.
struct TargetTrial {
    var victims: [Int]
    var since: Int64
    var deadline: Int64
    /// The targets then. A late poll or command may change them, and ends the trial.
    var targets: [Target]
    var ids: [TargetID]
}
