import ClusterHealth
import RaftCore
import RegularExpressions
import StatusDocuments
import Testing

@testable import Alerting

@Suite struct SilenceTests {
    private let sender: AlertSender = AlertSender(clusterName: "test", clusterID: "c1", member: "a", url: "")
    private let compile: LabelFilter.Compiler = { pattern in (try? RegularExpression(pattern)).map { one in { one.matches($0) } } }
    private let first: String = "2026-03-01 12:00:00 UTC"
    private let second: String = "2026-03-01 12:00:20 UTC"

    private func labels(_ member: String, since: String, incident: String? = nil, name: String = "QuorumServerDown") -> [Target.Label] {
        [
            "alertname": name, "member": member, "since": since, "incident": incident ?? since, "reason": "refused", "rack": "r7",
            "quorum_cluster_id": "c1",
        ].filter { !$0.value.isEmpty }.map { Target.Label(name: $0, value: $1) }
    }

    private func due(_ alerts: [[Target.Label]]) -> DueAlerts {
        DueAlerts(alerts.map { Alert(labels: $0, annotations: []) }, sender: sender)
    }

    private func covered(_ silence: Silence, _ alerts: [[Target.Label]]) -> [Alert] {
        SilenceFilter(silence, compile: compile).covered(among: due(alerts))
    }

    /// Such as `member=~db.*`.
    private func silence(_ texts: [String], comment: String = "why") throws -> Silence {
        let matchers: [Silence.Matcher] = try texts.map { text in
            let (_, name, kind, value) = try #require(text.wholeMatch(of: /(\w+)(=~|!~|!=|=)(.*)/)).output
            return Silence.Matcher(name: String(name), value: String(value), isRegex: kind.hasSuffix("~"), isEqual: kind.hasPrefix("="))
        }
        let start: Timestamp = try #require(Timestamp("2026-03-01T12:00:30Z"))
        return Silence(id: "s", matchers: matchers, author: "ann", comment: comment, start: start, end: start)
    }

    private func plan(_ alerts: [[Target.Label]], existing: [Silence] = []) throws -> SilencePlan {
        SilencePlan(
            silencing: alerts.map { Alert(labels: $0, annotations: []) }, as: try silence([]), sender: sender, existing: existing)
    }

    /// t2 fails twice within the incident of t1, and gets another row when that incident takes no more targets.
    @Test(arguments: [(40, ["t2"]), (15, [])])
    func `a silence of an incident follows only its own outage to another address`(silencedAt: Int, expected: [String]) throws {
        var (view, rules): (ClusterHealthView, AlertRules) = (ClusterHealthView(), AlertRules(sender))
        let verdicts: [UInt64: (position: Int, problem: TargetProblem?)] = [
            5: (0, .refused), 10: (1, .refused), 20: (1, nil), 30: (1, .refused), 201: (4, .refused),
        ]
        for seconds in UInt64(1)...250 {
            var (targetSet, change): (TargetSetRound, TargetSetChange) = (TargetSetRound(), TargetSetChange())
            if seconds == 1 { change.added = (1...5).map { Target(name: "t\($0)", address: "t\($0):22") } }
            if seconds == 200 { (change.removed, change.added) = ([view.targetSet.rows[1].id], [Target(name: "t2", address: "moved:22")]) }
            if change != TargetSetChange() { targetSet.change = change }
            if let (position, problem) = verdicts[seconds] {
                targetSet.verdicts = [TargetVerdict(target: view.targetSet.rows[position].id, problem: problem, probers: 1)]
            }
            var round: HealthRound = HealthRound(
                clusterTime: ClusterTime(milliseconds: seconds * 1_000), wallTime: WallTime(milliseconds: Int64(seconds) * 1_000),
                ruleVersion: 0, settings: VerdictSettings())
            round.targetSet = targetSet
            _ = view.apply(round)
            rules.evaluate(ViewReading(view))
        }
        let firing: Alert = try #require(rules.firing.first { $0["member"] == "t2" })
        let start: Timestamp = Timestamp(milliseconds: Int64(silencedAt) * 1_000)
        let matchers: [Silence.Matcher] = ["member", "incident"].map { Silence.Matcher(name: $0, value: firing[$0]) }
        let filter = SilenceFilter(
            Silence(id: "s", matchers: matchers, author: "", comment: "", start: start, end: start), compile: compile)
        #expect(filter.covered(among: DueAlerts(ViewReading(view), sender: sender)).map { $0["member"] } == expected)

        // A later silence with the same matchers must not lend its result to this one.
        let silences: [Silence] = [("later", Timestamp(milliseconds: 40_000)), ("own", start)].map { name, start in
            Silence(id: name, matchers: matchers, author: name, comment: "", start: start, end: start)
        }
        let summary = SilenceSummary(
            [("one", silences)], due: DueAlerts(ViewReading(view), sender: sender), compile: compile, title: { $0 })
        #expect(summary.ids(of: "t2") == ["later"] + expected.map { _ in "own" })
    }

    @Test func `a list of names matches those names only, also as a real pattern`() throws {
        let alphabet: [Character] = Array(#"ab|\.+*?()[]{}^$-ü "#)
        var state: UInt64 = 45
        func next(_ limit: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int(state >> 33) % limit
        }
        for _ in 0..<200 {
            let names: [String] = (0..<6).map { _ in String((0...next(3)).map { _ in alphabet[next(alphabet.count)] }) }
            let listed: [String] = Array(names.prefix(3)) + ["z"]
            let matcher: Silence.Matcher = Silence.Matcher("member", anyOf: listed)
            #expect(matcher.literals == Set(listed).sorted())
            let grouped: LabelFilter = LabelFilter(try silence(["member=~(\(matcher.value))"]).matchers, compile: compile)
            for name in names { #expect(grouped.matches([Target.Label(name: "member", value: name)]) == listed.contains(name), "\(names)") }
        }
    }

    @Test(arguments: [
        (["member=~db.*"], true), (["member=~db"], false), (["member=~x|db\\d"], true), (["member!~db.*"], false), (["team="], true),
        (["rack=r7", "member!=db2"], true), (["team=db"], false), (["member=~("], false), (["member!~("], false), ([], false),
        (["alertname=DiskFull", "member=db1"], false), (["member=db1", "env=staging"], false), (["member=db1", "reason=silent"], false),
        (["member=db1", "since=2026-03-01 12:00:20 UTC", "reason=silent", "replica=a"], true),
        (["member=db1", "since=2026-03-01 12:00:20 UTC", "rack=r8"], false),
        (["member=db1", "since=2026-03-01 12:00:20 UTC", "quorum_cluster_id=c2"], false),
        (["member=db1", "since=2026-03-01 12:00:00 UTC"], true), (["member=db1", "since=2026-03-01 11:00:00 UTC"], false),
    ]) func `a silence made in Alertmanager covers what it matches`(matchers: [String], covers: Bool) throws {
        #expect(covered(try silence(matchers), [labels("db1", since: second, incident: first)]).isEmpty != covers)
    }

    @Test func `the next outage is not silenced, also in the same incident`() throws {
        let alerts: [[Target.Label]] = [labels("db1", since: first), labels("db2", since: second, incident: first)]
        let creations: [Silence] = try plan(alerts).creations
        try #require(creations.count == 1)
        let filter: LabelFilter = LabelFilter(creations[0].matchers, compile: compile)
        #expect(alerts.allSatisfy(filter.matches) && filter.matches(alerts[0].filter { $0.name != "quorum_cluster_id" }))
        let later: String = "2026-03-01 12:00:50 UTC"
        for next in [labels("db1", since: later), labels("db1", since: later, incident: first), labels("db3", since: first)] {
            #expect(!filter.matches(next) && covered(creations[0], [next]).isEmpty)
        }
    }

    @Test func `each warning of a target counts, with the labels that Prometheus has added`() throws {
        let warnings: [[Target.Label]] = ["QuorumServerSlow", "QuorumServerCertificateEnds"].map { name in
            labels("shop", since: "", name: name).filter { $0.name != "quorum_cluster_id" }
        }
        let found: [Alert] = warnings.map { Alert(labels: $0, annotations: []) }
        let scope: SilenceScope = SilenceScope(["shop"], in: ViewReading(ClusterHealthView()))
        #expect(FiringAlerts(found, in: scope, due: due(warnings), silences: [], compile: compile).chosen == found.reversed())
        #expect(
            covered(try silence(["alertname=QuorumServerSlow", "member=shop", "replica=a"]), warnings).map(\.warning?.kind) == ["slow"])
    }

    @Test func `the silence of a member's alert without a start covers none that has one`() throws {
        let (old, own): ([Target.Label], [Target.Label]) = (
            labels("c", since: "", name: "QuorumNodeDown"), labels("c", since: first, incident: "", name: "QuorumNodeDown")
        )
        let filters: [LabelFilter] = try plan([old, own]).creations.map { LabelFilter($0.matchers, compile: compile) }
        let next: [Target.Label] = labels("c", since: second, incident: "", name: "QuorumNodeDown")
        #expect([old, own, next].map { alert in filters.count { $0.matches(alert) } } == [1, 1, 0])
    }

    @Test(arguments: Alert.Name.allCases) func `every alert for people can be silenced by its name`(name: Alert.Name) throws {
        guard let scope = SilenceScope(alertName: name.rawValue) else { return #expect(name == .heartbeat) }
        let alert: Alert = Alert(labels: labels("", since: first, name: name.rawValue), annotations: [])
        let chosen: [Alert] = FiringAlerts([alert], in: scope, due: due([]), silences: [], compile: compile).chosen
        let creations: [Silence] = try plan(chosen.map(\.labels)).creations
        #expect(creations.map { LabelFilter($0.matchers, compile: compile).matches(alert.labels) } == [true])
        #expect(SilencePlan(unsilencing: scope, due: due([]), existing: creations, compile: compile).endings == ["s"])
    }

    @Test func `thousands of targets are several silences, and one row`() throws {
        let alerts: [[Target.Label]] = (0..<1_200).map { labels("t\($0)", since: first) }
        let creations: [Silence] = try plan(alerts).creations
        #expect(creations.map { $0.members?.count } == [500, 500, 200])
        let summary: SilenceSummary = SilenceSummary(
            [("one", creations), ("two", creations), ("three", Array(creations.dropLast()))], due: due(alerts),
            compile: compile, title: { $0.uppercased() })
        #expect(summary.documents.map(\.subject) == ["T0, T1, T10 and 1,197 more"] && summary.documents.first?.missingIn == ["three"])
    }

    @Test func `silencing one of a group again leaves the others their silence`() throws {
        let alerts: [[Target.Label]] = ["a", "b", "c"].map { labels($0, since: first) }
        let existing: [Silence] = try plan(alerts).creations
        let again: SilencePlan = try plan([alerts[1]], existing: existing + [try silence(["member=b"])])
        #expect(again.creations.map(\.members) == [["b"], ["a", "c"]] && again.endings == ["s"])
    }

    @Test func `a silence that outlasts its alert stays in sight`() throws {
        let creations: [Silence] = try plan([labels("c", since: "", name: "QuorumNodeDown"), labels("db1", since: first)]).creations
        #expect(SilenceSummary([("one", creations)], due: due([]), compile: compile, title: { $0 }).documents.map(\.subject) == ["c"])
    }

    @Test func `a stranger's comment is one bounded line without credentials`() throws {
        let comment: String = "see\nhttp://u:secret@h/ \u{1B}[2J\u{202E}x" + String(repeating: "\u{301}", count: 100_000)
        let summary: SilenceSummary = SilenceSummary(
            [("one", [try silence(["member=db1"], comment: comment)])], due: due([labels("db1", since: first)]),
            compile: compile, title: { $0 })
        let reason: String = try #require(summary.documents.first?.reason)
        #expect(reason.hasPrefix("see http://") && reason.contains(#"\u001b[2J\u202e"#) && !reason.contains("secret"))
        #expect(reason.utf8.count < 1_000)
    }
}
