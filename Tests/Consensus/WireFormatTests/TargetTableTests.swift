import ClusterHealth
import RaftCore
import Testing

@testable import WireFormat

/// The encodings of `FeatureLevel.modules`.
@Suite struct TargetTableTests {
    private static func target(_ number: Int) -> Target {
        let host = "app-\(number).production.eu-central-1.example.com"
        let names = ["application", "cluster", "datacenter", "environment", "instance", "job", "rack", "region", "service", "team"]
        let labels = names.map { Target.Label(name: $0, value: $0 == "instance" ? host : "\($0)-\(number % 40)") }
        var target = Target(name: "https://\(host)/health", address: "https://\(host)/health", labels: labels)
        (target.module, target.hostname, target.source) = ("http_2xx", host, "blackbox")
        (target.intervalMilliseconds, target.timeoutMilliseconds) = (15_000, 9_500)
        return target
    }

    private static func frame(_ command: TargetSetCommand) -> Frame {
        .operatorRequest(OperatorRequest(sequence: 1, command: .changeTargetSet(command)))
    }

    private static let frames: [Frame] = {
        var poll = SourceReport(source: "http://prometheus:9090", node: NodeID(3), intervalMilliseconds: 30_000)
        // Both spellings of é must keep their bytes, or the list's digest changes on its way.
        poll.listed = TargetList([target(1), target(2), Target(name: "\u{e9}", address: "e\u{301}", probe: .icmp)])
        (poll.missing, poll.missingWithJob, poll.skipped, poll.failure) = ([TargetID(1)], [TargetID(2)], 3, "")
        var (report, sample) = (Examples.targetReport, Examples.sample)
        report.exceptions[1].problem = TargetProblem(reason: "body mismatch")
        report.exceptions[2].isSlow = true
        report.exceptions[3].problem = TargetProblem(.silent, reason: "TLS timeout")
        sample.modulesDigest = 0
        let health = HealthAttachment(sample: sample, targets: report)
        let notices: [Notices.Command] = [
            .add(text: "a", target: "db", seconds: 60), .add(text: "a", target: "", seconds: nil), .end(id: 0, deletes: true),
            .end(id: nil, deletes: false),
        ]
        return [frame(.poll(poll)), frame(.dropSource(poll.source)), .raft(Message(term: Term(1), body: .timeoutNow), health)]
            + notices.map { frame(.notice($0)) }
    }()

    @Test func aSnapshotWithAListingWithoutASourceIsRefused() throws {
        var wire = wireTargetSet(Examples.view.targetSet)
        let target = try #require(Examples.view.targetSet.rows.first).id
        wire.listings = [wireListing(TargetListing(missingSince: ClusterTime(milliseconds: 1)), of: target)]
        #expect(throws: WireFormatError.missing(field: "roster.listings.sources")) { try readTargetSet(wire, "roster") }
    }

    @Test func aTableOfTargetsBelowItsLevelIsRefused() {
        var (snapshot, round) = (wireTargetSet(Examples.view.targetSet), WireRosterRound())
        (snapshot.targets, snapshot.table, snapshot.requiredLevel) = ([], wireTable((1...3).map(Self.target)), 0)
        #expect(throws: WireFormatError.outOfRange(field: "roster.required_level", value: 0)) { try readTargetSet(snapshot, "roster") }
        round.change.addedTable = snapshot.table
        #expect(throws: WireFormatError.outOfRange(field: "health_round.roster.required_level", value: 0)) { try readTargetSetRound(round) }
    }

    @Test(arguments: frames.indices)
    func aFrameKeepsItsContentAndADamagedOneIsRefusedOrWellFormed(number: Int) throws {
        let bytes = FrameCoding.encode(Self.frames[number])
        #expect(try FrameCoding.decode(bytes) == Self.frames[number])
        var random = RandomSource(seed: 1)
        for _ in 0..<1_000 {
            var damaged = bytes
            damaged[Int(random.number(below: UInt64(bytes.count)))] = UInt8(random.number(below: 128))
            guard case .success(let frame) = Result(catching: { try FrameCoding.decode(damaged) }) else { continue }
            #expect(try FrameCoding.decode(FrameCoding.encode(frame)) == frame)
        }
    }

    @Test func openReasonsSurviveRoundsAndSnapshots() throws {
        var (view, round) = (Examples.view, Examples.round)
        let problem = TargetProblem(reason: "a\n" + String(repeating: "b", count: 100))
        #expect(problem.label == "a?" + String(repeating: "b", count: 62))
        // After the view's incident has closed, so that the verdict is an event of its own.
        round.wallTime = WallTime(milliseconds: round.wallTime.milliseconds &+ 600_000)
        round.targetSet = TargetSetRound(fit: 1, verdicts: [TargetVerdict(target: TargetID(2), problem: problem, probers: 1)])
        round.targetSet?.requiredLevel = FeatureLevel.modules
        _ = view.apply(try HealthRoundCoding.decode(HealthRoundCoding.encode(round)))
        let targetSet = try SnapshotCoding.decode(SnapshotCoding.encode(view)).targetSet
        #expect(targetSet.rows[1].problem == problem && targetSet.events.last?.problem == problem)
    }

    @Test func twentyThousandTargetsWithTenLabelsFitIntoOneEntry() throws {
        let list = TargetList((0..<TargetList.maximumTargets).map(Self.target))
        var (change, round) = (TargetSetChange(), Examples.round)
        change.added = list.targets
        round.targetSet = TargetSetRound(change: change)
        round.targetSet?.requiredLevel = list.requiredLevel
        let bytes = HealthRoundCoding.encode(round)
        let isSame = try HealthRoundCoding.decode(bytes) == round
        #expect(isSame && list.isWithinLimits && bytes.count < 4 << 20)
    }

    @Test func aSmallTableThatExpandsBeyondTheLimitIsRefused() {
        var table = wireTable((0..<4_000).map { Target(name: "t\($0)", address: "short") })
        table.texts[4_000] = String(repeating: "a", count: WireLimits.textBytes)
        var wire = WireTargetList()
        wire.table = table
        #expect(throws: WireFormatError.self) { try readList(wire, "list").digest }
    }
}
