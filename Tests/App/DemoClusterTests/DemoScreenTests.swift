import CommandFixtures
import StatusDocuments
import Testing

@testable import DemoCluster
@testable import OperatorCommands

@Suite struct DemoScreenTests {
    private let screen = DemoScreen(colour: TextColour(isOn: false), takesEnter: true)

    private func picture(_ headline: String, _ change: (inout DemoPicture) -> Void = { _ in }) -> DemoPicture {
        DemoClusterTests.picture { picture in
            let nodes = picture.nodes.map { node in
                var status = node.status
                status?.headline = HeadlineDocument(level: "ok", title: headline)
                return DemoPicture.Node(member: node.member, process: node.process, status: status)
            }
            picture.nodes = nodes
            change(&picture)
        }
    }

    @Test func `while all is well it links the leader's page and says how to end the leader`() {
        #expect(
            screen.lines(picture("All is well."), nowMilliseconds: 0) == [
                "All is well.", "",
                "  a  up  follows  pid 100  http://127.0.0.1:10310/",
                "  b  up  leads    pid 101  http://127.0.0.1:10320/",
                "  c  up  follows  pid 102  http://127.0.0.1:10330/", "",
                "Open the leader's page: http://127.0.0.1:10320/", "Scrape its metrics:     http://127.0.0.1:10320/metrics",
                "In another terminal, kill the leader and see who takes over:  kill -9 101", "Ctrl-C stops the demo.",
            ])
    }

    @Test func `with one killed it says how to bring it back, and what would be one too many`() {
        let now = picture("One is down.") { picture in
            picture.nodes[2] = DemoPicture.Node(member: picture.nodes[2].member, process: .ended(.signalled(9)), status: nil)
            picture.view?.members[2] = member("c", state: "down", reason: "refused", since: 5_000)
        }
        let lines = screen.lines(now, nowMilliseconds: 9_000)
        #expect(lines[4] == "  c  down for 4 s  no response  killed   http://127.0.0.1:10330/")
        #expect(
            lines.suffix(3) == [
                "Press Enter to start c again.", "Or kill a second one, which is one too many:  kill -9 100", "Ctrl-C stops the demo.",
            ])
        #expect(!DemoScreen(colour: screen.colour, takesEnter: false).lines(now, nowMilliseconds: 0).contains { $0.contains("Enter") })
    }

    @Test func `with two or three ended it names them, and has no other to end`() {
        for (ended, names) in [([0, 2], "a and c"), ([0, 1], "a and b"), ([0, 1, 2], "a, b and c")] {
            var shown = picture("No majority.") { picture in
                for index in ended {
                    picture.nodes[index] = DemoPicture.Node(member: picture.nodes[index].member, process: .ended(.exited(1)), status: nil)
                }
            }
            // The former leader's view is shown for a moment; then there is none.
            for leadership in [shown.view, nil] {
                shown.view = leadership
                let lines = screen.lines(shown, nowMilliseconds: 0)
                #expect(lines.suffix(2) == ["Press Enter to start \(names) again.", "Ctrl-C stops the demo."])
                #expect(!lines.contains { $0.contains("kill -9") }, "\(lines)")
            }
        }
    }

    @Test func `the hint to end a node is for a time when all is well, and names one that runs`() {
        let frozen = picture("") {
            $0.nodes[0] = DemoPicture.Node(member: $0.nodes[0].member, process: .frozen(100), status: $0.nodes[0].status)
        }
        let suspected = picture("") { $0.view?.members[2].state = "suspect" }
        for shown in [frozen, suspected, picture("") { $0.view = nil }] {
            #expect(!screen.lines(shown, nowMilliseconds: 0).contains { $0.contains("kill -9") })
        }
        let mixed = picture("") { picture in
            picture.nodes[0] = DemoPicture.Node(member: picture.nodes[0].member, process: .ended(.signalled(9)), status: nil)
            picture.nodes[2] = DemoPicture.Node(member: picture.nodes[2].member, process: .frozen(102), status: nil)
        }
        #expect(!screen.lines(mixed, nowMilliseconds: 0).contains { $0.contains("kill -9") }, "only the leader runs")
        #expect(screen.lines(DemoClusterTests.picture(), nowMilliseconds: 0).first == "Starting three nodes…")
    }

    @Test func `the headline is the leader's, and without a leader the first that is given`() {
        var shown = picture("") { picture in
            picture.nodes = picture.nodes.map { node in
                var status = node.status
                status?.headline = HeadlineDocument(level: "ok", title: "\(node.member.name) speaks")
                return DemoPicture.Node(member: node.member, process: node.process, status: status)
            }
        }
        #expect(shown.headline?.title == "b speaks")
        shown.view = nil
        #expect(shown.headline?.title == "a speaks")
        shown.nodes[0] = DemoPicture.Node(member: shown.nodes[0].member, process: .frozen(1), status: nil)
        #expect(shown.headline?.title == "b speaks")
    }

    @Test(arguments: [
        ("up", "\u{1B}[32m"), ("down", "\u{1B}[31m"), ("suspect", "\u{1B}[33m"), ("degraded", "\u{1B}[33m"), ("unknown", ""),
    ])
    func `a state has its colour`(state: String, colour: String) {
        let shown = picture("") { $0.view?.members[0].state = state }
        let lines = DemoScreen(colour: TextColour(isOn: true), takesEnter: true).lines(shown, nowMilliseconds: 0)
        #expect(lines[2].hasPrefix("  \(colour)a  \(state)"))
    }

    @Test(arguments: [
        (ProcessTable.State.frozen(7), "frozen, pid 7"), (.stopping(7), "stopping, pid 7"), (.ended(.exited(2)), "exited with 2"),
        (.ended(.signalled(11)), "killed by signal 11"), (.ended(.unknown), "exited"),
    ])
    func `a process that does not simply run is no reason for chaos, and is shown`(state: ProcessTable.State, text: String) {
        let shown = picture("") {
            $0.nodes[0] = DemoPicture.Node(member: $0.nodes[0].member, process: state, status: $0.nodes[0].status)
        }
        #expect(!shown.isWell && screen.plainLine(shown).hasPrefix("a up (\(text)), b up (pid 101)"))
    }

    @Test func `without a proven leader it says so`() {
        let lines = screen.lines(picture("There is no leader.") { $0.view = nil }, nowMilliseconds: 0)
        #expect(lines.first == "There is no leader." && lines.contains("No node leads."))
    }

    @Test func `colour is put around a member's line`() {
        let lines = DemoScreen(colour: TextColour(isOn: true), takesEnter: true).lines(picture("Well."), nowMilliseconds: 0)
        #expect(lines[2] == "  \u{1B}[32ma  up  follows  pid 100  http://127.0.0.1:10310/\u{1B}[0m")
    }

    @Test func `without a terminal it is one line, with the leader's page`() {
        #expect(
            screen.plainLine(picture("Well."))
                == "a up (pid 100), b up (pid 101), c up (pid 102). Open the leader's page: http://127.0.0.1:10320/")
    }

    @Test func `the block is drawn in place below the events, also after Enter`() {
        var block = TerminalBlock()
        #expect(block.frame(events: ["e"], block: ["1", "2"]) == "\r\u{1B}[J\u{1B}[?7le\n1\n2\n\u{1B}[?7h")
        #expect(block.frame(events: [], block: ["3"]) == "\r\u{1B}[2A\u{1B}[J\u{1B}[?7l3\n\u{1B}[?7h")
        block.noteEnteredLine()
        #expect(block.frame(events: [], block: ["4"]) == "\r\u{1B}[2A\u{1B}[J\u{1B}[?7l4\n\u{1B}[?7h")
        #expect(block.frame(events: ["e", "f"], block: ["5"]) == "\r\u{1B}[1A\u{1B}[J\u{1B}[?7le\nf\n5\n\u{1B}[?7h")
        #expect(block.frame(events: [], block: ["6"]).hasPrefix("\r\u{1B}[1A"), "events stay on the screen")
        var fresh = TerminalBlock()
        fresh.noteEnteredLine()
        #expect(fresh.frame(events: [], block: ["1"]) == "\r\u{1B}[J\u{1B}[?7l1\n\u{1B}[?7h", "nothing was drawn yet")
    }

    @Test func `agreement needs all three, one term, and everybody up`() {
        #expect(picture("").isAgreed)
        #expect(picture("").isWell)
        let lacking = [
            picture("") { $0.view = nil }, picture("") { $0.view?.term = 4 }, picture("") { $0.view?.members[0].state = "unknown" },
            picture("") { $0.view?.members.removeLast() },
        ]
        for each in lacking { #expect(!each.isAgreed) }
        let other = picture("") { picture in
            picture.nodes[0] = DemoPicture.Node(member: picture.nodes[0].member, process: .running(1), status: status("a", leader: "c"))
        }
        #expect(!other.isAgreed)
        let frozen = picture("") { picture in
            picture.nodes[0] = DemoPicture.Node(member: picture.nodes[0].member, process: .frozen(1), status: picture.nodes[0].status)
        }
        #expect(frozen.isAgreed && !frozen.isWell)
    }

    /// What is told about the last of the pictures.
    private func told(_ pictures: DemoPicture...) -> [String] {
        var events = DemoEvents()
        return pictures.map { events.changes(to: $0) }.last ?? []
    }

    @Test func `changes are told once`() {
        let well = picture("")
        #expect(told(well) == ["b leads"])
        #expect(told(well, well) == [])
        let down = picture("") { $0.view?.members[0] = member("a", state: "down", reason: "silent") }
        #expect(told(well, down) == ["a is down (silent)"])
        #expect(told(down, well) == ["a is up"])
        let none = picture("") { $0.view = nil }
        let unknown = picture("") { $0.view?.members[0].state = "unknown" }
        #expect(told(none, unknown) == ["b leads"])
        #expect(told(unknown, well) == [])
        #expect(told(well, none) == ["b no longer leads"])
        #expect(told(none, down) == ["b leads", "a is down (silent)"])
        #expect(told(down, none, well) == ["b leads", "a is up"] && told(down, unknown, well) == ["a is up"])
        #expect(told(down, none, down) == ["b leads"])
        let both = picture("") { $0.view = view(leader: "c", [member("a", state: "down"), member("b", state: "suspect"), member("c")]) }
        #expect(told(well, both) == ["c leads", "a is down", "b is suspect"])
        #expect(told(both, both) == [])
        #expect(told(both, well) == ["b leads", "a is up", "b is up"])
        #expect(told(well, unknown) == ["a is unknown"])
        #expect(told(unknown, down) == ["a is down (silent)"])
        #expect(told(none, none) == [] && told(none) == [])
        let degraded = picture("") { $0.view?.members[2].state = "degraded" }
        #expect(told(degraded) == ["b leads", "c is degraded"])
        #expect(told(down, degraded) == ["a is up", "c is degraded"])
    }

    @Test func `how a process ended`() {
        #expect(ProcessEnd(waitStatus: 0).description == "stopped")
        #expect(ProcessEnd(waitStatus: 2 << 8).description == "exited with 2")
        #expect(ProcessEnd(waitStatus: 9).description == "killed")
        #expect(ProcessEnd(waitStatus: 11 | 0x80) == .signalled(11 | 0x80 & 0x7F))
        #expect(ProcessEnd(waitStatus: 255 << 8) == .exited(255) && ProcessEnd(waitStatus: 15).description == "killed by signal 15")
    }

    @Test func `a demo that cannot start says why, and what to do`() {
        #expect(
            DemoError.portsBusy(["1 (x)", "2 (y)"], flags: ["--a", "--b"]).description
                == "already in use on 127.0.0.1: 1 (x), 2 (y). Stop what listens there, or choose other ports with --a and --b")
        #expect(DemoError.cannotMakeFolder("/x", reason: "no space").description == "cannot make a directory at /x: no space")
        #expect(DemoError.cannotStart("/bin/x", reason: "no file").description == "cannot start /bin/x: no file")
        #expect(DemoError.noPrometheus.description == "no prometheus on the PATH; install it, or run the demo without --prometheus")
        #expect(DemoError.neverAgreed(seconds: 7).description == "the three did not agree within 7 s")
    }
}
