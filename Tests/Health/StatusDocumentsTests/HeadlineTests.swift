import StatusDocuments
import Testing

@Suite struct HeadlineTests {
    /// A node `a` of a healthy cluster that `b` leads.
    private struct Situation {
        var status: StatusDocument
        var view: ViewDocument

        init(_ count: Int = 3) {
            let names = "abcdefgh".prefix(count).map { String($0) }
            let nodes = names.map { MemberDocument(member: $0, id: $0, role: "voter", address: "\($0):1", webURL: "") }
            let leader = LeaderDocument(member: names.last, id: names.last ?? "", webURL: nil)
            status = StatusDocument(
                node: nodes[0], cluster: ClusterDocument(name: "test"), version: "1", role: "follower", term: 1, leader: leader,
                commitIndex: 9,
                appliedIndex: 9, lastLogIndex: 9, isReady: true, isServing: count == 1,
                peers: names.dropFirst().map { PeerDocument(member: $0, id: $0, isLinkUp: true) }, members: nodes)
            let members = names.map { name in
                MemberStateDocument(
                    member: name, id: name, role: "voter", address: "\(name):1", webURL: "", state: "up", isUp: true, since: nil,
                    isFlapping: false, observersReaching: UInt32(count - 1), transitions: [])
            }
            view = ViewDocument(
                cluster: status.cluster, leader: leader, term: 1, index: 1_000, roundAt: nil, members: members, links: [])
            view.isConfirmed = false
            view.ageSeconds = 0.5
            view.isStale = false
        }

        mutating func set(_ name: String, _ state: String, reason: String? = nil) {
            for at in view.members.indices where view.members[at].member == name {
                view.members[at].state = state
                view.members[at].isUp = state != "down"
                view.members[at].downReason = reason
            }
        }

        /// The view is no longer renewed, and these members do not answer.
        mutating func lose(_ names: [String], leader: LeaderDocument? = nil) {
            view.isStale = true
            view.ageSeconds = 75
            status.leader = leader
            for at in status.peers.indices where names.contains(status.peers[at].member) { status.peers[at].isLinkUp = false }
        }

        func expect(_ level: String, _ line: String, isStarting: Bool = false, sourceLocation: SourceLocation = #_sourceLocation) {
            let headline = HeadlineDocument(status, view, isStarting: isStarting)
            #expect(headline.level == level, sourceLocation: sourceLocation)
            #expect(headline.line == line, sourceLocation: sourceLocation)
        }
    }

    @Test(arguments: [
        (1, "a is up. It is the only member."), (2, "Both members are up. Both are needed: two voters have no failure tolerance."),
        (3, "All 3 members are up. 1 of them may fail without harm."), (7, "All 7 members are up. 3 of them may fail without harm."),
    ]) func `when all are up it says how many may fail`(count: Int, line: String) { Situation(count).expect("ok", line) }

    @Test func `a follower says what the leader knows of voters that do not keep up, and of probers without results`() {
        var situation = Situation(5)
        situation.status.tolerance = ToleranceDocument(quorum: 1)
        situation.expect("ok", "All 5 members are up. 1 of them may fail without harm.")
        situation.status.tolerance = ToleranceDocument(quorum: 2, targets: 1)
        situation.expect("ok", "All 5 members are up. 1 of them may fail without harm.")
        situation.status.tolerance = ToleranceDocument(quorum: 2, targets: 0, dependent: 3, indispensable: ["a", "b"])
        let line = HeadlineDocument(situation.status, situation.view).line
        #expect(line.hasSuffix("but 3 targets can become unknown if a or b fails, because another prober has no results for them."))
        situation.status.tolerance?.dependentTitles = ["db1", "db2"]
        situation.status.tolerance?.withoutResults = ["c", "d"]
        let named: String = "but db1, db2 and 1 more target can become unknown if a or b fails, because c and d have no results for them."
        #expect(HeadlineDocument(situation.status, situation.view).line.hasSuffix(named))
    }

    @Test func `members that are down are named, with why and what is left`() {
        var three = Situation()
        three.set("c", "down", reason: "refused")
        three.expect("critical", "1 of 3 members is down: c. No failure tolerance left.")
        #expect(
            HeadlineDocument(three.status, three.view).concerns == [
                ConcernDocument(member: "c", id: "c", level: "critical", text: "Its machine responds, the process does not.")
            ])
        var seven = Situation(7)
        seven.set("c", "down", reason: "silent")
        seven.expect("critical", "1 of 7 members is down: c. 2 more voters may fail.")
        seven.set("e", "down", reason: "stopped")
        seven.expect("critical", "2 of 7 members are down: c, e. 1 more voter may fail.")
    }

    @Test func `members without their stores are not to be started but replaced`() {
        var one = Situation()
        one.set("c", "down", reason: "stopped")
        one.status.peers[1].hasLostStore = true
        let concern = HeadlineDocument(one.status, one.view).concerns.first
        #expect(
            concern?.text
                == "It runs without its old store. First check the --storage.path of c, and that its disk is mounted. Only if the store "
                + "is gone, run 'quorum-exporter members remove c'. It then joins again, if it has --cluster.join.")
        one.set("b", "down", reason: "stopped")
        #expect(
            HeadlineDocument(one.status, one.view).concerns.first?.text
                == "It was stopped on purpose. If it was started since, see its log.")
        var all = Situation()
        all.lose(["b", "c"])
        all.status.peers[1].hasLostStore = true
        all.expect(
            "critical",
            "There is no leader: a does not reach b and c. Start either of them, or restart those that hang. "
                + "If they work, check the network of a, and its firewall for a:1. "
                + "If too few can run again, see 'quorum-exporter recover --help'.")
        all.status.peers[0].hasLostStore = true
        all.expect(
            "critical",
            "There is no leader: b and c run without their old stores. First check the --storage.path of b and c, and that their disks "
                + "are mounted. Put the old disks back if they were replaced. Only if the stores are gone, stop all nodes and run "
                + "'quorum-exporter recover' on one that has the data.")
    }

    @Test func `the worst state makes the headline, and the worst members come first`() {
        var situation = Situation(7)
        situation.set("a", "maintenance")
        situation.expect("notice", "1 of 7 members is in maintenance: a. 3 more voters may fail.")
        situation.set("b", "degraded")
        situation.expect("warning", "1 of 7 members is degraded: b. 3 more voters may fail.")
        situation.view.members[2].isFlapping = true
        situation.expect("warning", "1 of 7 members is flapping: c. 3 more voters may fail.")
        situation.set("d", "suspect")
        situation.expect("warning", "1 of 7 members may be down: d. 3 more voters may fail.")
        situation.set("e", "unknown")
        situation.expect("warning", "1 of 7 members is in an unknown state: e. 3 more voters may fail.")
        situation.set("f", "down")
        situation.expect("critical", "1 of 7 members is down: f. 2 more voters may fail.")
        let concerns = HeadlineDocument(situation.status, situation.view).concerns
        #expect(concerns.map(\.member) == ["f", "e", "d", "c", "b", "a"])
        #expect(concerns.map(\.level) == ["critical", "warning", "warning", "warning", "warning", "notice"])
    }

    @Test func `a member that lacks much of the log is no spare`() {
        var situation = Situation()
        func sample(at index: UInt64) -> SampleDocument {
            SampleDocument(
                measuredAt: Timestamp(milliseconds: 0), version: "1",
                raft: RaftCountersDocument(term: 1, electionsStarted: 0, electionsWon: 0, appliedIndex: index))
        }
        situation.view.members[1].sample = sample(at: 990)
        situation.expect("ok", "All 3 members are up. 1 of them may fail without harm.")
        situation.view.members[1].sample = sample(at: 12)
        situation.expect("warning", "1 of 3 members lacks recent data: b. No failure tolerance left.")
        let concerns = HeadlineDocument(situation.status, situation.view, isStarting: false).concerns
        #expect(concerns.map(\.text) == ["It is still fetching older log entries, as after a start."])
        situation.status.tolerance = ToleranceDocument(quorum: 1)
        situation.status.tolerance?.lagging = []
        situation.expect("ok", "All 3 members are up. 1 of them may fail without harm.")
    }

    @Test func `a leader that has lost contact with a voter has no spare, whatever the view says`() {
        var situation = Situation()
        situation.status.failureTolerance = 0
        situation.expect("warning", "All 3 members are up. No failure tolerance left: too few of them keep up.")
    }

    @Test func `without a leader it says who does not answer and what to start`() {
        var situation = Situation()
        situation.lose(["b", "c"])
        situation.expect(
            "critical",
            "There is no leader: a does not reach b and c. Start either of them, or restart those that hang. "
                + "If they work, check the network of a, and its firewall for a:1. "
                + "If too few can run again, see 'quorum-exporter recover --help'.")
        situation.status.waitingFor = [WaitingDocument(member: "b", address: "b:1", reason: "connection refused")]
        #expect(
            HeadlineDocument(situation.status, situation.view).concerns.map(\.text) == [
                "Connection refused. Its last known state is up.", "Its last known state is up.",
            ])
        var seven = Situation(7)
        seven.lose(["b", "c", "d", "e", "f"])
        seven.expect(
            "critical",
            "There is no leader: a does not reach b, c, d, e and f. Start any 2 of them, or restart those that hang. "
                + "If they work, check the network of a, and its firewall for a:1. "
                + "If too few can run again, see 'quorum-exporter recover --help'.")
        var two = Situation(2)
        two.lose(["b"])
        two.expect(
            "critical",
            "There is no leader: a does not reach b. Start it, or restart it if it hangs. "
                + "If it works, check the network of a, and its firewall for a:1. "
                + "If too few can run again, see 'quorum-exporter recover --help'.")
        var three = Situation()
        three.lose(["b"])
        three.expect(
            "critical",
            "There is no leader, although a reaches enough members. An election takes a few seconds. "
                + "If none succeeds, their logs say why.")
    }

    @Test func `a member that others hear cannot dial those that have lost it, unless it is dying or returning`() {
        var situation: Situation = Situation(5)
        situation.set("b", "suspect")
        situation.view.links = [LinkDocument(from: "a", to: "b", isUp: true), LinkDocument(from: "c", to: "b", isUp: false)]
        situation.view.members[1].since = Timestamp(milliseconds: 1_000)
        situation.view.roundAt = Timestamp(milliseconds: 2_000)
        situation.expect("warning", "1 of 5 members may be down: b. 2 more voters may fail.")
        situation.view.roundAt = Timestamp(milliseconds: 4_000)
        #expect(HeadlineDocument(situation.status, situation.view).title == "b cannot reach c at c:1.")
        for state in ["maintenance", "down"] {
            situation.set("b", state)
            #expect(HeadlineDocument(situation.status, situation.view).others == nil, "it is restarting")
        }
        situation.view.links += ["d", "e"].map { LinkDocument(from: $0, to: "b", isUp: false) }
        #expect(HeadlineDocument(situation.status, situation.view).concerns.map(\.text) == ["It runs, but cannot reach c, d and e."])
        situation.view.links[0].isUp = false
        // A frozen process keeps the connection that this node has dialled.
        situation.status.peers[0].lacksInbound = true
        #expect(HeadlineDocument(situation.status, situation.view).others == nil)
    }

    @Test func `a node that has just started need not know a leader yet`() {
        var situation = Situation()
        situation.lose(["b", "c"])
        situation.expect("unknown", "a has started and waits for the election of a leader.", isStarting: true)
        situation.status.waitingFor = [WaitingDocument(member: "b", address: "b:1", reason: "connection refused")]
        situation.expect("unknown", "a has started and waits for b (connection refused).", isStarting: true)
        // Elected, and without a view of its own yet.
        var elected = Situation()
        elected.lose([], leader: LeaderDocument(member: "a", id: "a", webURL: nil))
        elected.expect("unknown", "a has started and waits for the election of a leader.", isStarting: true)
        Situation().expect("ok", "All 3 members are up. 1 of them may fail without harm.", isStarting: true)
    }

    @Test func `nothing old looks well`() {
        var follower = Situation()
        follower.lose([], leader: follower.status.leader)
        follower.expect("critical", "a has had no news from c for 1 min 15 s. See the page of c.")
        // A cluster that was founded a moment ago has no round yet.
        follower.view.ageSeconds = nil
        follower.expect("unknown", "a has started and is catching up with c.")
        follower.view.ageSeconds = 75
        follower.status.isReady = false
        follower.expect("unknown", "a has started and is catching up with c.")
        var leader = Situation()
        leader.lose(["b", "c"], leader: LeaderDocument(member: "a", id: "a", webURL: nil))
        leader.expect(
            "critical",
            "a leads, but no majority confirms it. Start either of them, or restart those that hang. "
                + "If they work, check the network of a, and its firewall for a:1. "
                + "If too few can run again, see 'quorum-exporter recover --help'.")
    }

    @Test func `an election and an unconfirmed leader are not called well`() {
        var situation = Situation()
        situation.status.leader = nil
        situation.expect("warning", "The members are electing a new leader.")
        situation.status.leader = LeaderDocument(member: "a", id: "a", webURL: nil)
        situation.expect("warning", "a leads, and waits for a majority to confirm it.")
        situation.status.isServing = true
        situation.expect("ok", "All 3 members are up. 1 of them may fail without harm.")
    }

    @Test func `the advice in a refusal stays out of the title`() {
        var situation = Situation()
        situation.status.members = []
        let reason = "its store at 10.0.0.1 was wiped. Remove it. Then start it"
        situation.status.waitingFor = ["b", "c"].map { WaitingDocument(member: $0, address: "\($0):1", reason: reason) }
        situation.expect("unknown", "a waits for b and c (its store at 10.0.0.1 was wiped). Remove it. Then start it.")
    }

    @Test func `a row claims no observer and no former state that there is not`() {
        var situation = Situation()
        situation.set("b", "suspect")
        situation.view.members[1].observersReaching = 0
        #expect(HeadlineDocument(situation.status, situation.view).concerns.map(\.text) == ["No other member reaches it."])
        situation.set("b", "unknown")
        situation.lose(["b"])
        #expect(HeadlineDocument(situation.status, situation.view).concerns.map(\.text) == [""])
    }

    @Test(arguments: [[], ["b"]]) func `a returning voter's row says whether the tolerance includes it`(lagging: [String]) {
        var situation = Situation()
        situation.set("b", "down")
        situation.view.members[1].respondsAgain = true
        situation.status.tolerance = ToleranceDocument(quorum: 1 - lagging.count)
        situation.status.tolerance?.lagging = lagging
        let text = HeadlineDocument(situation.status, situation.view).concerns[0].text
        #expect(text.hasSuffix("It already counts for the quorum.") == lagging.isEmpty)
    }

    @Test(arguments: [nil, "connection refused"]) func `a voter that is heard is not said to give no response`(dialError: String?) {
        var situation = Situation()
        situation.status.peers[0].isLinkUp = false
        situation.status.peers[0].dialError = dialError
        situation.status.tolerance = ToleranceDocument(quorum: 0)
        situation.status.tolerance?.lagging = ["b"]
        #expect(HeadlineDocument(situation.status, situation.view).detail?.contains("b does not respond") == (dialError == nil))
    }

    @Test func `a node without a cluster says what it waits for`() {
        var situation = Situation()
        situation.status.members = []
        situation.expect("unknown", "a waits for its cluster.")
        situation.status.waitingFor = [
            WaitingDocument(member: "b", address: "b:1", reason: "connection refused"),
            WaitingDocument(member: "c", address: "c:1", reason: "name not found"),
        ]
        situation.expect("unknown", "a waits for b (connection refused) and c (name not found).")
        situation.status.waitingFor?.append(WaitingDocument(member: "d", address: "d:1", reason: "connection refused"))
        situation.expect("unknown", "a waits for b and d (connection refused) and c (name not found).")
        var founded = Situation()
        for name in ["a", "b", "c"] { founded.set(name, "unknown") }
        founded.expect("unknown", "The members have not reported yet.")
    }

    @Test(arguments: [
        (0.4, "0 s"), (59, "59 s"), (60, "1 min"), (75, "1 min 15 s"), (601, "10 min"), (3_660, "1 h 1 min"), (90_000, "1 d 1 h"),
        (-5, "0 s"),
    ]) func `times have two units at most`(seconds: Double, text: String) { #expect(Words.span(seconds: seconds) == text) }
}
