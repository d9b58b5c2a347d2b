import ClusterHealth
import RaftCore
import TestSupport
import Testing
import WireFormat

@testable import NodeReplica

/// A cluster of one, named `a`, that polls sources.
private struct Importer {
    var tested: TestedNode
    var targetSet: TargetSet { tested.node.published.view.targetSet }

    /// The names of all targets. A missing one has a question mark.
    var names: String { zip(targetSet.targets, targetSet.rows).map { $0.name + ($1.isMissing ? "?" : "") }.sorted().joined(separator: " ") }

    init() throws {
        tested = try TestedNode(stored: [Membership(clusterID: TestedNode.clusterID, members: [TestedNode.own])])
        tested.take(.sample(HealthSample(measuredAt: WallTime(milliseconds: 1), version: "test")))
        tested.pass(.seconds(3))
    }

    /// - Parameter words: names, each with an optional `/module`. The first letter of a name is its job.
    static func list(_ words: some Sequence<Substring>, isImported: Bool = true, label: String = "") -> TargetList {
        TargetList(
            words.map { word in
                let parts = word.split(separator: "/").map(String.init)
                var target = Target(name: parts[0], address: parts[0], labels: [Target.Label(name: "replica", value: label)])
                target.module = parts.dropFirst().first ?? "icmp"
                target.source = isImported ? String(word.prefix(1)) : ""
                return target
            })
    }

    /// - Parameter step: `file NAME…`, `drop SOURCE`, `wait SECONDS`, `SOURCE fails` or `SOURCE NAME…`.
    mutating func perform(_ step: String, thenWait seconds: Int = 30) {
        let words = step.split(separator: " ")
        let (verb, rest) = (String(words[0]), words.dropFirst())
        switch verb {
        case "file": tested.take(.ownList(Importer.list(rest, isImported: false)))
        case "drop": tested.take(.command(.changeTargetSet(.dropSource(String(words[1]))), ticket: 1, within: .seconds(5)))
        case "wait": tested.pass(.seconds(Int(words[1]) ?? 0))
        default:
            let result: SourcePoll.Result = rest == ["fails"] ? .failed("status 503") : .listed(Importer.list(rest, label: verb))
            tested.take(.polled(SourcePoll(source: verb, interval: .seconds(30), result: result)))
        }
        tested.pass(.seconds(seconds))
    }

    mutating func observe(lost: [UInt32]) {
        let problem = TargetProblem(reason: "body mismatch")
        let exceptions = lost.map { TargetException(target: TargetID($0), stage: .lost, problem: problem, silenceTenths: 200) }
        let report = TargetReport(observer: TestedNode.own.id, isFit: true, knownThrough: targetSet.lastID, exceptions: exceptions)
        tested.take(.targetsObserved(report))
        tested.pass(.seconds(2))
    }
}

@Suite(.slow) struct SourceTests {
    /// Each step with the targets after it.
    private static let courses: [KeyValuePairs<String, String>] = [
        ["P w1 w2": "w1 w2", "P w1": "w1 w2?", "P fails": "w1 w2?", "P": "w1 w2?", "P w1": "w1 w2?", "P w1": "w1"],
        ["P w1 w2": "w1 w2", "P w1": "w1 w2?", "P w1": "w1 w2?", "P w1 w2": "w1 w2", "P w1": "w1 w2?", "P w1": "w1 w2?"],
        ["P w1 w2": "w1 w2", "Q w2 w3": "w1 w2 w3", "P w1": "w1 w2 w3", "Q w3": "w1 w2? w3", "P w1": "w1 w2? w3", "P w1": "w1 w2? w3"],
        ["P w1 w2": "w1 w2", "Q w2 w3": "w1 w2 w3", "drop P": "w2 w3", "R w4": "w2 w3 w4", "drop Q": "w4"],
        ["P d1 w1": "d1 w1", "P w1": "d1? w1", "wait 600": "d1? w1", "P w1": "d1? w1", "P w1": "w1"],
        ["file f1": "f1", "P w1": "f1 w1", "file f2": "f2 w1", "file": "w1", "file f1": "f1 w1", "drop P": "f1"],
        ["file w1 w2": "w1 w2", "P a w1 w2/http w3": "a@a w1 w2 w2@w w3", "file w2": "a@a w2 w2@w w3"],
        ["P w1 w2": "w1 w2", "file w1 w2/http": "w1 w2", "P w1 w2": "w1 w2 w2@w", "drop P": "w1 w2"],
        ["P w1": "w1", "P w1/http": "w1", "Q w1": "w1 w1@w", "Q w1/http": "w1 w1@w?"],
    ]

    @Test(arguments: courses.indices)
    func theTargetSetFollowsFilesAndSources(course: Int) throws {
        var node = try Importer()
        for (step, names) in SourceTests.courses[course] {
            node.perform(step)
            #expect(node.names == names, "after \(step)")
            let view = node.tested.node.published.view
            #expect(try SnapshotCoding.decode(SnapshotCoding.encode(view)).targetSet == view.targetSet)
        }
    }

    @Test func aMissingJobStaysForTenMinutesAndWritesNothingMeanwhile() throws {
        var node = try Importer()
        for step in ["P d1 w1", "P w1"] { node.perform(step) }
        let before = node.targetSet
        for _ in 1...19 { node.perform("P w1") }
        #expect(node.targetSet == before && node.names == "d1? w1")
        node.perform("P w1")
        #expect(node.names == "w1")
    }

    @Test func pollsInQuickSuccessionCountOnce() throws {
        var node = try Importer()
        for step in ["P w1 w2", "P w1", "P w1", "P w1", "P w1"] { node.perform(step, thenWait: 2) }
        #expect(node.targetSet.rows.map(\.listing.missedPolls) == [0, 1])
    }

    @Test func aPairThatDisagreesOnLabelsWritesNothing() throws {
        var node = try Importer()
        for step in ["P w1", "Q w1"] { node.perform(step) }
        let before = node.targetSet
        for step in ["P w1", "Q w1"] { node.perform(step) }
        #expect(node.targetSet == before)
    }

    @Test(arguments: [("P fails", "status 503"), ("P", "it lists no targets to import"), ("wait 40", "no node polls it")])
    func aSourceIsStaleUntilItsNextGoodList(step: String, reason: String) throws {
        var node = try Importer()
        for step in ["P w1", step] { node.perform(step) }
        #expect(node.targetSet.sources.map(\.failure) == [reason] && node.names == "w1")
        node.perform("P w1")
        #expect(node.targetSet.sources.map(\.failure) == [nil])
    }

    @Test func aMissingTargetKeepsItsStateAndChurnMakesNoEvents() throws {
        var node = try Importer()
        node.perform("P w1 w2 w3", thenWait: 1)
        node.observe(lost: [2])
        node.perform("P w1 w4", thenWait: 1)
        node.observe(lost: [2, 3])
        #expect(node.targetSet.rows.map { $0.problem?.label } == [nil, "body mismatch", nil, nil])
        #expect(node.targetSet.events.map(\.kind) == [.down])
        node.perform("P w1 w3 w4", thenWait: 1)
        node.observe(lost: [2, 3])
        #expect(node.targetSet.rows.map(\.isUp) == [true, false, false, true])
    }

    @Test func aVerdictDoesNotQueueBehindChangesOfTheList() throws {
        var node = try Importer()
        node.perform("file f1", thenWait: 1)
        for source in ["P", "Q", "R", "S"] { node.perform("\(source) \(source)1", thenWait: 0) }
        node.observe(lost: [1])
        let views = node.tested.effects.compactMap { if case .publish(let state) = $0 { state.view } else { nil } }
        #expect(views.first { $0.targetSet.rows.first?.isUp == false }?.targetSet.sources.count == 1)
    }

    @Test func aFullTargetSetSkipsNewImportsAndRefusesALongerFile() throws {
        var node = try Importer()
        node.perform("file f1", thenWait: 1)
        node.perform((1...TargetList.maximumTargets).reduce(into: "P") { $0 += " w\($1)" }, thenWait: 1)
        node.perform("file f1 f2", thenWait: 1)
        #expect(node.targetSet.rows.count == TargetList.maximumTargets && node.targetSet.sources.map(\.skipped) == [1])
        #expect(node.tested.node.ownListRefusal?.contains("there would be 20001 targets") == true)
    }

    @Test func aChangeOfTimingKeepsTheRowAndReachesTheProber() throws {
        var node = try Importer()
        var target = Target(name: "t", address: "t:80")
        node.tested.take(.ownList(TargetList([target])))
        node.observe(lost: [])
        node.observe(lost: [1])
        let rows = node.targetSet.rows
        #expect(node.targetSet.requiredLevel == FeatureLevel.targets)
        for timing: (UInt32, UInt32) in [(60_000, 0), (60_000, 900), (0, 0)] {
            (target.intervalMilliseconds, target.timeoutMilliseconds) = timing
            let effects = node.tested.take(.ownList(TargetList([target]))) + node.tested.pass(.seconds(1))
            let orders = effects.compactMap { if case .watch(let order) = $0 { order.targetSet.targets } else { nil } }
            #expect(orders == [[target]] && node.targetSet.rows == rows)
        }
    }
}
