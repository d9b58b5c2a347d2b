import ClusterHealth
import Exposition
import MetricCatalog
import RaftCore
import Testing

/// The series of targets. The golden scrape `watching.text` shows them.
@Suite struct TargetTests {
    @Test func aTargetHasFiveSeriesWhileAllIsWell() {
        #expect(
            lines(ExampleFacts.watchingView()).filter { $0.contains(#"member="db1:5432""#) } == [
                #"quorum_member_up{member="db1:5432",role="target",job="db",rack="r7"} 1"#,
                #"quorum_member_state{member="db1:5432",role="target",state="up"} 1"#,
                #"quorum_member_state_since_timestamp_seconds{member="db1:5432",role="target"} 1772366399.25"#,
                #"quorum_member_transitions_total{member="db1:5432",role="target",to="up"} 2"#,
                #"quorum_member_transitions_total{member="db1:5432",role="target",to="down"} 1"#,
            ])
    }

    @Test func aTargetIsUpSinceTheLastTimeWithoutAViewAndDownSinceItWentDown() {
        var facts = ExampleFacts.watchingView()
        let (view, state, end) = (facts.view, TargetsState(facts), WallTime(milliseconds: 1_772_366_399_500))
        facts.reading = ViewReading(
            ClusterHealthView(
                membership: view.membership, rows: view.rows, clusterTime: view.clusterTime, wallTime: view.wallTime, transitions: [],
                unwatched: [Unwatched(from: WallTime(milliseconds: 0), to: end)].compactMap { $0 }, targetSet: view.targetSet))
        #expect(lines(facts).contains(#"quorum_member_state_since_timestamp_seconds{member="db1:5432",role="target"} 1772366399.5"#))
        #expect(lines(facts).contains(#"quorum_member_state_since_timestamp_seconds{member="db2:5432",role="target"} 1772366399.25"#))
        #expect(TargetsState(facts) != state, "rendered series are not reused")
    }

    @Test func aTargetThatIsDownSaysWhyAndWhere() {
        let down =
            #"quorum_member_down_info{member="db2:5432",role="target",reason="refused",address="10.0.0.2:5432",job="db",rack="r7"} 1"#
        #expect(lines(ExampleFacts.watchingView()).contains(down))
    }

    @Test func onlyTargetsThatAreDownHaveAnIncident() {
        #expect(values(of: "quorum_target_incident_timestamp_seconds").keys.sorted() == ["db2:5432", "db3:5432", "sly"])
    }

    @Test func targetsThatCanAlertHaveAChecksumThatDiffersWithTheirLabels() {
        let checksums = values(of: "quorum_target_routing_checksum")
        #expect(checksums.keys.sorted() == ["db2:5432", "db3:5432", "shop", "sly"])
        #expect(Set(checksums.values).count == 4)
    }

    @Test func aLabelOfTheListDoesNotReplaceOurs() {
        let sly = lines(ExampleFacts.watchingView()).filter { $0.contains(#"member="sly""#) }
        #expect(sly.contains(#"quorum_member_up{member="sly",role="target",address="other",reason="other",rack="r7"} 0"#))
        #expect(sly.contains(#"quorum_member_down_info{member="sly",role="target",reason="status 503",address="sly:1",rack="r7"} 1"#))
    }

    @Test func aTargetWithTheNameOfAMemberIsLeftOut() {
        let facts = ExampleFacts.watchingView()
        #expect(!lines(facts).contains { $0.contains(#"member="beta",role="target""#) })
        #expect(lines(facts).contains(#"quorum_member_up{member="beta"} 1"#))
        #expect(ScrapeText.repeatedSeries(in: TextFormat.text.render(Catalog.viewFamilies(facts))) == [])
    }

    @Test func maintenanceIsTheStateUntilItEnds() {
        let all = lines(ExampleFacts.watchingView())
        #expect(all.contains(#"quorum_member_state{member="db3:5432",role="target",state="maintenance"} 1"#))
        #expect(all.contains(#"quorum_member_maintenance_info{member="db3:5432",role="target",reason="new \"disk\""} 1"#))
        #expect(all.contains(#"quorum_member_up{member="db3:5432",role="target",rack="r7"} 0"#), "the truth underneath")
        #expect(all.contains(#"quorum_member_state{member="shop",role="target",state="up"} 1"#), "its maintenance has just ended")
    }

    @Test func aBlindTargetSetSaysThatNothingIsKnown() {
        let all = lines(ExampleFacts.watchingView(isBlind: true)).filter { $0.contains("target") }
        for name in ["quorum_member_up{", "quorum_member_down_info{", "quorum_member_state_since", "quorum_target_incident"] {
            #expect(!all.contains { $0.hasPrefix(name) }, "\(name)")
        }
        #expect(all.filter { $0.hasPrefix("quorum_member_state{") }.allSatisfy { $0.contains("unknown") || $0.contains("maintenance") })
        #expect(all.filter { $0.hasPrefix("quorum_member_transitions_total{") }.count == 12, "counters never vanish")
        #expect(all.contains("quorum_targets_blind 1") && all.contains(#"quorum_targets{state="unknown"} 5"#))
    }

    @Test func aClusterThatWatchesNothingHasNoneOfTheSeries() {
        #expect(!lines(ExampleFacts.view()).contains { $0.contains("target") })
        let empty = TargetSet(
            rows: [], targets: [], lastID: TargetID(3), list: ExampleFacts.targetSet().list, files: NodeMap(), maintained: [],
            isBlind: false,
            events: [], revision: 9, chain: 1)
        var facts = ExampleFacts.view()
        facts.reading = ViewReading(facts.view.watching(empty ?? TargetSet()))
        #expect(lines(facts).filter { $0.contains("target") }.count == 7, "an empty list is a list")
    }

    @Test func aProberThatCanNotJudgeHasLostNothing() {
        var facts = ExampleFacts.watchingView()
        facts.targetReports[1].isFit = false
        #expect(
            links(facts) == [
                #"quorum_cluster_link_up{from="alpha",to="db2:5432"} 0"#, #"quorum_cluster_link_up{from="alpha",to="db3:5432"} 0"#,
            ])
    }

    @Test func aReportThatRepeatsItselfMakesNoSeriesTwice() {
        var facts = ExampleFacts.watchingView()
        let once = links(facts)
        for position in facts.targetReports.indices { facts.targetReports[position].exceptions += facts.targetReports[position].exceptions }
        facts.targetReports += facts.targetReports
        #expect(links(facts) == once && once.count == 3)
        facts.targetReports = [
            TargetReport(observer: NodeID(99), isFit: true, knownThrough: TargetID(9), exceptions: [ExampleFacts.lost(1)]),
            TargetReport(observer: ExampleFacts.alpha, isFit: true, knownThrough: TargetID(9), exceptions: [7, 8].map(ExampleFacts.lost)),
        ]
        #expect(links(facts) == [], "a stranger's report, the member beta, and a target that is gone")
    }

    @Test func ofManyLostTargetsThoseThatMostProbersLostAreShown() {
        var facts = ExampleFacts.view()
        let count: UInt32 = 2_000
        let targetSet = TargetSet(
            rows: (1...count).map { number in
                TargetRow(
                    id: TargetID(number), isUp: true, problem: nil, since: ClusterTime(milliseconds: 0),
                    sinceWall: WallTime(milliseconds: 0), timesUp: 1, timesDown: 0, changeWeight: 0, changedAt: ClusterTime(milliseconds: 0)
                )
            }, targets: (1...count).map { Target(name: "t\($0)", address: "t\($0):1") }, lastID: TargetID(count), list: nil,
            files: NodeMap(), maintained: [], isBlind: false, events: [], revision: 1, chain: 0)
        facts.reading = ViewReading(facts.view.watching(targetSet ?? TargetSet()))
        facts.targetReports = [
            TargetReport(
                observer: ExampleFacts.alpha, isFit: true, knownThrough: TargetID(count), exceptions: (1...count).map(ExampleFacts.lost)),
            TargetReport(observer: ExampleFacts.beta, isFit: true, knownThrough: TargetID(count), exceptions: [ExampleFacts.lost(1_999)]),
        ]
        let links = links(facts)
        #expect(links.count == 1_000)
        #expect(links.prefix(2).allSatisfy { $0.contains("t1999") } && links[2].contains(#""t1""#))
    }

    /// By member.
    private func values(of metric: String) -> [Substring: Substring?] {
        let series = lines(ExampleFacts.watchingView()).filter { $0.hasPrefix(metric) }
        return Dictionary(uniqueKeysWithValues: series.map { ($0.split(separator: "\"")[1], $0.split(separator: " ").last) })
    }

    private func links(_ facts: ViewFacts) -> [String] {
        let ofMembers = lines(ExampleFacts.view())
        return lines(facts).filter { $0.hasPrefix("quorum_cluster_link_up") && !ofMembers.contains($0) }
    }

    private func lines(_ facts: ViewFacts) -> [String] {
        String(decoding: TextFormat.text.render(Catalog.viewFamilies(facts)), as: UTF8.self).split(separator: "\n")
            .filter { !$0.hasPrefix("#") }.map(String.init)
    }
}
