import ClusterHarness
import Foundation
import Glibc
import ScrapeHistory

/// Three nodes whose programs are replaced while all of them are scraped.
struct UpgradeRun {
    private let cluster: HarnessCluster
    private let watch: Watch
    /// When the outage of the target that is down began, by its history.
    private var outageStarts: [String]?
    /// What the former program has planned.
    private var plans: [PlannedWork.Plan] = []
    private var course: Course
    private var steps: [(what: String, began: ContinuousClock.Instant)] = []

    /// The next leader serves at once when one stops. The nodes are scraped every 0.2 s.
    private static let longestGap = Duration.seconds(1)

    /// - Throws: `HarnessError` when a step does not succeed, with all that the scrapes have shown.
    static func perform(former: String, new: String) async throws -> UpgradeRun {
        var settings = try HarnessCluster.Settings(count: 3, binary: former)
        // Snapshots follow each other within ten seconds.
        settings.flags = ["--health.interval=100ms", "--raft.snapshot-entries=100"]
        let planned: PlannedWork = try PlannedWork()
        defer { planned.tearDown() }
        let imported: ImportedTarget = try ImportedTarget()
        defer { imported.tearDown() }
        settings.flags += ["--maintenance.file=\(planned.file)", "--watch.prometheus=\(imported.url)"]
        let cluster = try HarnessCluster(settings)
        defer { cluster.tearDown() }
        try await cluster.startAll()
        var run = UpgradeRun(cluster)
        do {
            try await run.applyList(at: cluster.nodes[0])
            try await run.expectHistory()
            run.plans = try await planned.begin(at: cluster.nodes[0])
            try await run.roll(to: new, "from the former program to the new one")
            try await run.roll(to: former, "back")
            try await run.roll(to: new, "to the new one again")
        } catch {
            await run.watch.stop()
            throw HarnessError((["\(error)"] + run.broken.prefix(20) + [cluster.logs]).joined(separator: "\n"))
        }
        await run.watch.stop()
        try await MixedProbers.check(former: former, new: new)
        return run
    }

    private init(_ cluster: HarnessCluster) {
        self.cluster = cluster
        watch = cluster.watch(every: .milliseconds(200))
        course = Course(voters: cluster.nodes.map(\.name))
    }

    private mutating func begin(_ step: String) {
        report(step)
        steps.append((step, .now))
    }

    /// Replaces the program of one node after the other.
    ///
    /// Each program opens a snapshot that the other one has written. The first node also gets one from a leader of the other program.
    private mutating func roll(to program: String, _ what: String) async throws {
        begin(what)
        for (number, node) in cluster.nodes.enumerated() {
            try await untilSnapshot("taken", of: node)
            try await stop(node)
            if number == 0 { try await untilNextEntryIsGone() }
            node.install(program)
            try await start(node)
            try await cluster.settled()
            if number == 0 { try await untilSnapshot("received", of: node) }
            try await expectHistory()
            try await PlannedWork.expect(plans, in: cluster)
        }
    }

    private mutating func stop(_ node: HarnessNode) async throws {
        guard let process = node.current, process.ending == nil else { throw HarnessError("\(node.name) exited by itself") }
        let began = ContinuousClock.now
        node.signal(SIGTERM)
        let ending = try await process.waitForEnd(within: .seconds(20))
        course.add("stop \(node.name)", from: began, to: .now) { $0.gone.insert(node.name) }
        guard ending == .exited(0) else { throw HarnessError("\(node.name) was asked to stop and exited so: \(ending)") }
    }

    /// Starts it, and waits until it answers.
    private mutating func start(_ node: HarnessNode) async throws {
        let began = ContinuousClock.now
        try node.start()
        _ = try await eventually("a response from \(node.name)", within: .seconds(20)) {
            guard node.isRunning else { throw HarnessError("\(node.name) exited after its start") }
            return try await node.observe().picture
        }
        course.add("start \(node.name)", from: began, to: .now) { $0.gone.remove(node.name) }
    }

    private func samples(of node: HarnessNode) async throws -> Samples {
        guard node.isRunning else { throw HarnessError("\(node.name) exited by itself") }
        return try Samples(parsing: try await node.request("/metrics").body)
    }

    /// Waits until the running process of a node has taken or received a snapshot.
    private func untilSnapshot(_ what: String, of node: HarnessNode) async throws {
        try await eventually("a snapshot \(what) by \(node.name)", within: .seconds(60), every: .milliseconds(200)) {
            try await samples(of: node).value("quorum_snapshots_\(what)_total") ?? 0 >= 1 ? () : nil
        }
    }

    /// Waits until the running nodes no longer hold the next entry of a node that has just stopped. It then needs a snapshot.
    private func untilNextEntryIsGone() async throws {
        let leader = try await cluster.leader()
        let end = try await samples(of: leader).value("quorum_raft_last_log_index") ?? 0
        for node in cluster.nodes where node.isRunning {
            try await eventually("a log of \(node.name) that begins after \(end + 1)", within: .seconds(60), every: .milliseconds(200)) {
                try await samples(of: node).value("quorum_raft_first_log_index") ?? 0 > end + 1 ? () : nil
            }
        }
    }
}

// MARK: A list of servers

extension UpgradeRun {
    private struct Group: Encodable {
        let targets: [String]
        let labels: [String: String]
    }

    /// The nodes watch each other's web ports. One more target is down, because a web port does not speak TLS.
    private func applyList(at node: HarnessNode) async throws {
        let path = cluster.folder + "/servers.json"
        let ports = cluster.nodes.map { "\($0.host):\($0.webPort)" }
        let down: Group = Group(targets: [ports[0]], labels: ["module": "tls_connect", "member": "tls"])
        try JSONEncoder().encode([Group(targets: ports, labels: ["rack": "r1"]), down]).write(to: URL(filePath: path))
        let applied: HarnessNode.CommandResult = try await node.command(["watch", "apply", path], within: .seconds(60))
        guard applied.status == 0 else { throw HarnessError("watch apply: \(applied.text)") }
    }

    private func untilServersAreUp(_ up: Double, down: Double) async throws {
        try await eventually("\(Int(up)) targets up and \(Int(down)) down", within: .seconds(60), every: .milliseconds(200)) {
            let found = try await samples(of: try await cluster.leader())
            return ["up", "down"].map { found.value("quorum_targets", ["state": $0]) } == [up, down] ? () : nil
        }
    }

    private struct TargetPage: Decodable {
        struct History: Decodable { let outages: [Outage] }
        struct Outage: Decodable { let start: String }
        let history: History
    }

    /// Every node has the imported target, and the one outage that the first node had in the beginning.
    private mutating func expectHistory() async throws {
        try await untilServersAreUp(4, down: 1)
        for node in cluster.nodes {
            let known: [String]? = outageStarts
            outageStarts = try await eventually("the outage \(known ?? []) in the history of \(node.name)", within: .seconds(30)) {
                let body: Data = Data(try await node.request("/api/v1/target?name=tls").body)
                let starts: [String]? = (try? JSONDecoder().decode(TargetPage.self, from: body))?.history.outages.map(\.start)
                return starts?.count == 1 && starts == known ?? starts ? starts : nil
            }
        }
    }
}

// MARK: The result

extension UpgradeRun {
    /// One line for each step.
    var figures: [String] {
        let (observations, unanswered) = (watch.observations, self.unanswered)
        return steps.indices.map { at in
            let end = at + 1 < steps.count ? steps[at + 1].began : .now
            let isWithin = { (scrape: Observation) in scrape.began >= steps[at].began && scrape.began < end }
            let scrapes = observations.filter(isWithin)
            return "\(steps[at].what): \(scrapes.count) scrapes, \(unanswered.count(where: isWithin)) of running nodes failed, "
                + "at most \(longestGap(scrapes)) without a view"
        }
    }

    /// What must hold and did not.
    var broken: [String] {
        let observations = watch.observations
        let gap = longestGap(observations)
        return (gap > UpgradeRun.longestGap ? ["no node served the view for \(gap)"] : [])
            + unanswered.map { "\($0.node) ran and did not respond: \($0.outcome)" }
            + HistoryChecks.all(observations, course: course, timing: HistoryTiming())
    }

    /// The longest time from one scrape with a view to the next, on any node. It includes the pause between scrapes.
    private func longestGap(_ observations: [Observation]) -> Duration {
        let seen = observations.filter { $0.view != nil }.map(\.ended).sorted()
        return zip(seen, seen.dropFirst()).map { $0.duration(to: $1) }.max() ?? .zero
    }

    /// Scrapes of running nodes that failed.
    private var unanswered: [Observation] {
        let away = cluster.nodes.flatMap { node in course.spans { $0.gone.contains(node.name) }.map { (node.name, $0) } }
        return watch.observations.filter { scrape in
            scrape.picture == nil && !away.contains { $0 == scrape.node && $1.overlaps(scrape.began...scrape.ended) }
        }
    }
}
