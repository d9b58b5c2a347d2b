import Foundation
import TestSupport
import Testing

/// The obvious forms of the rules are wrong in ways that only a timeline shows. Each takes the place of ours, and its timeline must notice.
struct RuleMutantTests {
    struct Mutant: Sendable, CustomTestStringConvertible {
        /// What the form gets wrong.
        let testDescription: String
        let rule: String
        let expression: String
        var hold: String?
        /// The timeline that shows it.
        let timeline: String
    }

    static let alerts: [Mutant] = [
        Mutant(
            testDescription: "an alert on the leader's own series starts again at each leader change", rule: "QuorumNodeDown",
            expression: "quorum_member_state{state=\"down\"} == 1", timeline: "member-down-through-leader-changes"),
        Mutant(
            testDescription: "the last verdict of two minutes ends when the quorum is lost", rule: "QuorumNodeDown",
            expression: "last_over_time(member:quorum_member_state:code[2m]) == 0", hold: "35s",
            timeline: "quorum-lost-with-a-member-down"),
        Mutant(
            testDescription: "a member in maintenance is not up, and no reason for an alert", rule: "QuorumNodeDown",
            expression: "member:quorum_member_up == 0", hold: "35s", timeline: "maintenance"),
        Mutant(
            testDescription: "a removed member's last verdict would stay for an hour", rule: "QuorumNodeDown",
            expression: "last_over_time(member:quorum_member_state:code[1h]) == 0", hold: "35s", timeline: "member-removed"),
        Mutant(
            testDescription: "a restart and failed scrapes are no outage", rule: "QuorumNodeDown",
            expression: "member:quorum_member_state:last == 0", hold: "35s", timeline: "restart-and-a-failed-scrape"),
        Mutant(
            testDescription: "Prometheus's clock may differ from the leader's", rule: "QuorumNodeDown",
            expression: "max by (cluster, job, member) ((time() - quorum_member_state_since_timestamp_seconds > 30)"
                + " and on (cluster, job, member) member:quorum_member_state:code == 0)",
            timeline: "clocks-off"),
        Mutant(
            testDescription: "a leader that only Prometheus cannot reach is no lost quorum", rule: "QuorumNoLeader",
            expression: "max by (cluster, job) (quorum_raft_is_leader) == 0", hold: "35s", timeline: "leader-not-scraped"),
        Mutant(
            testDescription: "one scrape without a leader is no lost quorum", rule: "QuorumNoLeader",
            expression: "max by (cluster, job) (quorum_raft_has_leader) == 0", timeline: "all-restarted-at-once"),
        Mutant(
            testDescription: "a failed scrape of the survivor is no end of the outage", rule: "QuorumNoLeader",
            expression: "max by (cluster, job) (quorum_raft_has_leader) == 0", hold: "35s", timeline: "quorum-lost-with-failed-scrapes"),
        Mutant(
            testDescription: "one moment without a view is no alert", rule: "QuorumNoView",
            expression: "group by (cluster, job) (quorum_build_info) unless on (cluster, job) quorum_view_term", timeline: "leader-change"),
        Mutant(
            testDescription: "two clusters in one job are no two leaders", rule: "QuorumTwoLeaders",
            expression: "count by (job) (quorum_raft_is_leader == 1) > 1", timeline: "two-clusters-in-one-job"),
        Mutant(
            testDescription: "mixed clusters have a leader each", rule: "QuorumTwoLeaders",
            expression: "count by (cluster, job) (quorum_raft_is_leader == 1) > 1", timeline: "mixed-clusters"),
        Mutant(
            testDescription: "two clusters in one job are not mixed", rule: "QuorumMixedClusters",
            expression: "count by (job) (count by (job, id) (quorum_cluster_info)) > 1", timeline: "two-clusters-in-one-job"),
        Mutant(
            testDescription: "a cluster of one has no spare for ever", rule: "QuorumNoSpare",
            expression: "job:quorum_raft_failure_tolerance:newest == 0", hold: "5m", timeline: "one-node"),
        Mutant(
            testDescription: "a voter that is up may still be no spare", rule: "QuorumNoSpare",
            expression: "count by (cluster, job) (member:quorum_member_up == 1) < 3", hold: "5m", timeline: "no-spare"),
        Mutant(
            testDescription: "the age by Prometheus's clock depends on the leader's", rule: "QuorumViewStale",
            expression: "min by (cluster, job) (timestamp(quorum_round_timestamp_seconds) - quorum_round_timestamp_seconds) > 30",
            timeline: "clocks-off"),
        Mutant(
            testDescription: "an age that exists only while proven never grows", rule: "QuorumViewStale",
            expression: "max by (cluster, job) ((time() - quorum_round_timestamp_seconds > 30) and quorum_view_term)",
            timeline: "disks-hang"),
        Mutant(
            testDescription: "a rolling restart changes the term often", rule: "QuorumLeaderFlapping",
            expression: "changes(job:quorum_raft_term:max[15m]) >= 3", timeline: "rolling-restart-of-five"),
        Mutant(
            testDescription: "a new cluster begins with a low term", rule: "QuorumLeaderFlapping",
            expression: "max_over_time(job:quorum_raft_term:max[15m]) - min_over_time(job:quorum_raft_term:max[15m]) > 3",
            timeline: "founded-again"),
        Mutant(
            testDescription: "absence alone does not see one cluster of two", rule: "QuorumAllTargetsGone",
            expression: "absent(quorum_build_info)", timeline: "one-cluster-fails"),
        Mutant(
            testDescription: "a target that fails with all others is not one node's fault", rule: "QuorumNodeNotScraped",
            expression: "up == 0", hold: "5m", timeline: "all-targets-fail"),
        Mutant(
            testDescription: "a member may be set aside before it has ever reported", rule: "QuorumMemberStatusUnknown",
            expression: "group by (cluster, job, member) (member:quorum_member_info:newest)"
                + " unless on (cluster, job, member) member:quorum_member_up",
            hold: "5m", timeline: "maintenance"),
        Mutant(
            testDescription: "a server in maintenance may be off", rule: "QuorumServerDown",
            expression: "max by (cluster, job, member) (quorum_member_up{role=\"target\"} == 0)", hold: "35s",
            timeline: "server-maintenance"),
        Mutant(
            testDescription: "a server stays down while the leader changes", rule: "QuorumServerDown",
            expression: "server:quorum_server_down:newest", hold: "35s", timeline: "rack-down"),
        Mutant(
            testDescription: "owners have to hear of their targets in a mass failure", rule: "QuorumServerDown",
            expression: "server:quorum_server_down:lasting unless on (cluster, job) job:quorum_servers:most_down",
            timeline: "most-servers-down"),
        Mutant(
            testDescription: "most servers may only restart", rule: "QuorumMostServersDown",
            expression: "job:quorum_servers:most_down", timeline: "all-servers-restart"),
        Mutant(
            testDescription: "a prober that cannot judge is not the whole cluster", rule: "QuorumServersUnwatched",
            expression: "max by (cluster, job) (quorum_place_fit == 0) + 1", hold: "2m", timeline: "server-certificates"),
        Mutant(
            testDescription: "a counter does not go back when the reason is gone", rule: "QuorumServersNotProbed",
            expression: "(quorum_target_probes_total{result=\"none\"} > 0)"
                + " * on (cluster, job, instance) group_left (member) instance:quorum_node:up",
            hold: "15m", timeline: "servers-not-probed"),
    ]

    static let records: [Mutant] = [
        Mutant(
            testDescription: "without the newest term a deposed leader's verdict stays", rule: "instance:quorum_view:newest",
            expression: "group by (cluster, job, instance) (quorum_view_term)", timeline: "deposed-leader-still-answers"),
        Mutant(
            testDescription: "the highest term of the job hides a second cluster", rule: "instance:quorum_view:newest",
            expression: "group by (cluster, job, instance) (quorum_view_term == on (job) group_left () max by (job) (quorum_view_term))",
            timeline: "two-clusters-in-one-job"),
        Mutant(
            testDescription: "a cut-off voter goes on naming removed members", rule: "member:quorum_member_info:newest",
            expression: "group by (cluster, job, member, role, address) (quorum_member_info)",
            timeline: "member-removed-behind-a-cut-off-voter"),
        Mutant(
            testDescription: "a node that restarts has applied less, which is no standstill", rule: "job:quorum_log:standstill",
            expression: "min by (cluster, job) (quorum_raft_applied_index <= bool quorum_raft_applied_index offset 35s)",
            timeline: "all-restarted-at-once"),
        Mutant(
            testDescription: "targets are no members", rule: "member:quorum_member_state:code",
            expression: "max by (cluster, job, member) (4 * (quorum_member_state{state=\"unknown\"} == 1))", timeline: "servers-unwatched"),
        Mutant(
            testDescription: "the labels of the leader's target are not those of the server", rule: "server:quorum_server_down:lasting",
            expression: "server:quorum_server_down:newest"
                + " or (server:quorum_server_down:lasting unless on (cluster, job) quorum_view_term)",
            timeline: "rack-down"),
    ]

    /// All at once: each has a name of its own, and is judged as if it were ours.
    @Test(.needs("promtool")) func naiveAlertsAreCaught() throws {
        let records = try RulesFile.ours().rules.filter { $0.kind == "record" }
        let stood = RuleMutantTests.alerts.enumerated().map { at, mutant in
            let fields = mutant.hold.map { ["for": $0] } ?? [:]
            return RulesFile.Rule(kind: "alert", name: "Naive\(at)", expression: mutant.expression, fields: fields)
        }
        let names = Set(RuleMutantTests.alerts.map(\.timeline))
        let timelines = Timeline.all.filter { names.contains($0.name) && $0.isShared }.map(\.withOwnClusters)
        try #require(timelines.count == names.count)
        let checks = try RuleMutantTests.alerts.enumerated().flatMap { at, mutant in
            let timeline = try #require(timelines.first { $0.name == mutant.timeline })
            return timeline.expectations(every: 30, of: mutant.rule, standIn: "Naive\(at)")
        }
        let output = try run(records + stood, timelines, checks)
        for (at, mutant) in RuleMutantTests.alerts.enumerated() {
            #expect(output.contains("\\\"Naive\(at)\\\""), "\(mutant.timeline) does not notice that \(mutant.testDescription)")
        }
    }

    @Test("a naive record is caught", .needs("promtool"), arguments: records)
    func aNaiveRecordIsCaught(mutant: Mutant) throws {
        var rules = try RulesFile.ours().rules
        let at = try #require(rules.firstIndex { $0.name == mutant.rule }, "no rule \(mutant.rule)")
        rules[at].expression = mutant.expression
        let timeline = try #require(Timeline.all.first { $0.name == mutant.timeline })
        #expect(try !run(rules, [timeline], timeline.expectations(every: 30)).isEmpty, "\(mutant.timeline) does not notice")
    }

    /// - Returns: what promtool says of the checks that fail; empty when none does.
    private func run(_ rules: [RulesFile.Rule], _ timelines: [Timeline], _ checks: [String]) throws -> String {
        try withTemporaryFolder { folder in
            try RulesFile.withoutTexts(rules).write(to: folder.appending(path: "rules.yml"), atomically: true, encoding: .utf8)
            let text = try Timeline.text(timelines, rules: "rules.yml", every: 30, checks: ["    promql_expr_test:"] + checks)
            try text.write(to: folder.appending(path: "test.yml"), atomically: true, encoding: .utf8)
            let check = try Promtool.run(["check", "rules", "rules.yml"], in: folder)
            #expect(check.succeeded, "\(check.output)")
            let result = try Promtool.run(["test", "rules", "test.yml"], in: folder)
            return result.succeeded ? "" : result.output
        }
    }
}
