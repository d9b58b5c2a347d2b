import CommandFixtures
import CommandParsing
import Foundation
import JSONText
import StatusDocuments
import Testing

@testable import OperatorCommands

/// `watch`, and the targets in `status`.
@Suite struct WatchCommandTests {
    private func target(
        _ name: String, _ state: String = "down", reason: String? = "silent", isFlapping: Bool = false,
        maintenance: MaintenanceDocument? = nil
    ) -> TargetDocument {
        TargetDocument(
            name: name, address: "\(name):80", labels: LabelsDocument([("rack", "r1")]), state: state, isUp: state == "up",
            since: Timestamp(milliseconds: 5_000), reason: reason, isFlapping: isFlapping, maintenance: maintenance)
    }

    private let rack = TargetGroupDocument(
        label: "rack", value: "r7", counts: TargetCountsDocument(up: 1, down: 39), since: Timestamp(milliseconds: 0), reason: "silent")

    private func summary(_ counts: TargetCountsDocument, _ found: TargetsDocument?, isStale: Bool = false) -> [String] {
        var shown = status("b", role: "leader")
        shown.targets = TargetsSummaryDocument(counts: counts)
        var seen = view(leader: "b", [])
        seen.isStale = isStale
        var text = text(shown, view: seen)
        text.targets = found
        return text.summary
    }

    @Test func `a status with thousands of servers stays short, and a rack is one line`() {
        let found = TargetsDocument(total: 139, groups: [rack], targets: (1...20).map { target("web\($0)") })
        let lines = summary(TargetCountsDocument(up: 9_861, down: 139), found)
        #expect(
            lines.prefix(5) == [
                "", "10,000 targets: 139 down, 9,861 up",
                "TARGET   STATE                        NOTE",
                "rack r7  39 of 40 down for 1 min 5 s  timed out",
                "web1     down for 1 min               timed out, web1:80 rack=r1",
            ])
        #expect(lines.contains("and 81 more: quorum-exporter watch list"))
        #expect(lines.count < 30)
    }

    @Test func `a rack in maintenance is one line below the troubles`() {
        let aside = TargetGroupDocument(
            label: "rack", value: "r2", counts: TargetCountsDocument(maintenance: 20),
            maintenance: MaintenanceDocument(until: Timestamp(milliseconds: 0), reason: "new switch"))
        let found = TargetsDocument(total: 21, groups: [aside], targets: [target("web1")])
        #expect(
            summary(TargetCountsDocument(up: 79, down: 1, maintenance: 20), found)[3...4] == [
                "web1     down for 1 min         timed out, web1:80 rack=r1",
                "rack r2  maintenance of all 20  Until 1970-01-01T00:00:00.000Z: new switch.",
            ])
        #expect(!summary(TargetCountsDocument(up: 79, down: 1, maintenance: 20), found).contains { $0.contains(" more: ") })
    }

    @Test func `a cluster without servers has no line for them, and healthy ones have one`() {
        #expect(!summary(TargetCountsDocument(), TargetsDocument(total: 0, targets: [])).contains { $0.contains("target") })
        let lines = summary(TargetCountsDocument(up: 10_000), TargetsDocument(total: 0, groups: [], targets: []))
        #expect(lines.filter { $0.contains("target") || $0.contains("TARGET") } == ["10,000 targets: 10,000 up"])
    }

    @Test func `old states are not shown as the present`() {
        let lines = summary(TargetCountsDocument(up: 9, down: 1), TargetsDocument(total: 1, targets: [target("web1")]), isStale: true)
        #expect(!lines.contains { $0.contains("web1") })
        #expect(lines.filter { $0.contains("target") } == ["Last known states of 10 targets: 1 down, 9 up"])
    }

    @Test func `a server that is named by its address has its reason alone`() {
        var plain = target("web1:80", reason: "refused")
        (plain.address, plain.labels) = (plain.name, LabelsDocument([]))
        let lines = summary(TargetCountsDocument(down: 1), TargetsDocument(total: 1, targets: [plain]))
        #expect(lines.contains("web1:80  down for 1 min  refused"), "\(lines)")
    }

    @Test func `targets that are unknown for one cause are one line`() {
        var unknown = (1...21).map { target("web\($0)", "unknown", reason: nil) }
        for position in unknown.indices { unknown[position].detail = "the module is missing" }
        let lines = summary(TargetCountsDocument(up: 1, unknown: 21), TargetsDocument(total: 21, targets: unknown))
        #expect(lines.filter { $0.contains("missing") } == ["web1 and 19 more  unknown  the module is missing"])
    }

    @Test func `the list has a word in each column that programs read`() {
        let text = TargetsText(colour: TextColour(isOn: false), nowMilliseconds: 65_000)
        let found = TargetsDocument(
            total: 7, targets: [target("web1", reason: "status 503"), target("db\u{1B}", "up", reason: nil, isFlapping: true)])
        #expect(
            text.list(found) == [
                #"TARGET    STATE     SINCE                     ADDRESS      REASON      PROBE  LABELS"#,
                #"web1      down      1970-01-01T00:00:05.000Z  web1:80      status-503  tcp    rack=r1"#,
                #"db\u001b  flapping  1970-01-01T00:00:05.000Z  db\u001b:80  -           tcp    rack=r1"#, "",
                "2 of 7 targets; --limit shows more",
            ])
        #expect(
            text.list(TargetsDocument(total: 40, groups: [rack], targets: [])) == [
                "RACK  DOWN  UNKNOWN  MAINTENANCE  UP  ALL", "r7    39    0        0            1   40",
            ])
        var (mixed, other) = (rack, rack)
        mixed.counts = TargetCountsDocument(up: 5, down: 2, unknown: 3, maintenance: 4, flapping: 1)
        (other.value, other.counts) = ("r10", TargetCountsDocument(up: 1))
        #expect(
            text.list(TargetsDocument(total: 15, groups: [mixed, other], targets: [])).dropFirst() == [
                "r7    2     3        4            5   14", "r10   0     0        0            1   1",
            ])
        let all = TargetsDocument(total: 1, targets: [target("web1")])
        #expect(text.list(all).count == 2, "nothing is left out")
    }

    @Test func `the question of a list is the API's`() throws {
        let command = try #require(
            try WatchCommand.parseAsRoot(["list", "--state", "down", "--search", "db 1", "--label", "rack=r7", "--label", "a=b=c"])
                as? WatchCommand.List)
        #expect(try command.path == "/api/v1/targets?state=down&search=db%201&limit=100&label=rack%3Ar7&label=a%3Ab%3Dc")
        for wrong in ["rack", "=r7", ""] {
            #expect(throws: (any Error).self) { try WatchCommand.parseAsRoot(["list", "--label", wrong]) }
        }
        #expect(try WatchCommand.label("rack=") == "rack:", "servers whose label is empty")
    }

    @Test func `a list is read here, and its mistakes are named by file and line`() throws {
        let scratch = try Scratch()
        try scratch.file("good.yml", "- targets: [db1:5432, db2:5432]\n  labels: {rack: r7}\n")
        try scratch.file("bad.yml", "- targets: [db1:5432]\n  label: {rack: r7}\n- targets: 7\n")
        try scratch.file("empty.yml", "[]\n")
        func failure(_ files: String...) -> String {
            do {
                return try "read \(WatchCommand.read(files.map { "\(scratch.path)/\($0)" }, allowsEmpty: false).list.targets.count)"
            } catch {
                return error.description.replacing(scratch.path + "/", with: "")
            }
        }
        #expect(failure("good.yml") == "read 2")
        #expect(failure("bad.yml").contains("bad.yml:3:"), "\(failure("bad.yml"))")
        #expect(failure("empty.yml") == "empty.yml: the list is empty. --empty removes all targets")
        #expect(failure("good.yml", "gone.yml") == "gone.yml: there is no such file")
        #expect(try WatchCommand.read([scratch.path + "/empty.yml"], allowsEmpty: true).list.targets.isEmpty)
        let list = try WatchCommand.read([scratch.path + "/good.yml"], allowsEmpty: false).list
        #expect(list.targets.first?.labels.labels.first { $0.name == "rack" }?.value == "r7")
        try scratch.file("named.yml", "- targets: [10.0.0.7:22]\n  labels: {member: db, rack: r7, job: ssh}\n")
        let both = try WatchCommand.read(["named.yml", "good.yml"].map { scratch.path + "/" + $0 }, allowsEmpty: false).list.targets
        let named = try #require(both.first { $0.address == "10.0.0.7:22" })
        #expect(named.name == "db" && named.probe == "tcp" && named.labels.text == "job=ssh rack=r7")
        #expect(both.filter { $0 != named }.map(\.name) == ["db1:5432", "db2:5432"])
        #expect(try WatchCommand.read([scratch.path + "/[gn]*d.yml"], allowsEmpty: false).list.targets.count == 3, "a pattern")
    }

    @Test func `servers in maintenance are listed with the members`() {
        let maintenance = MaintenanceDocument(until: Timestamp(milliseconds: 0), reason: "new disk")
        var shown = status("a")
        shown.members = [MemberDocument(member: "c", id: "c", address: "", webURL: "", maintenance: maintenance)]
        #expect(
            MaintenanceCommand.lines(shown, [target("web1", "maintenance", maintenance: maintenance), target("web2")]) == [
                "NAME  UNTIL                     REASON", "c     1970-01-01T00:00:00.000Z  new disk",
                "web1  1970-01-01T00:00:00.000Z  new disk",
            ])
    }

    @Test func `each state is counted once`() {
        let all = TargetCountsDocument(up: 1_010, down: 1, unknown: 2, maintenance: 3, flapping: 4)
        #expect(TargetsText.counts(all) == "1,016 targets: 1 down, 2 unknown, 4 flapping, 3 in maintenance, 1,006 up")
        #expect(TargetsText.counts(TargetCountsDocument(up: 1)) == "1 target: 1 up")
    }

    @Test func `each server has its state, its colour and what is known of it`() {
        let maintenance = MaintenanceDocument(until: Timestamp(milliseconds: 0), reason: "new disk")
        var plain = target("web4", "unknown", reason: nil)
        (plain.address, plain.labels, plain.since) = (plain.name, LabelsDocument([]), nil)
        let found = TargetsDocument(
            total: 5,
            targets: [
                target("web1"), target("web2", "up", reason: nil, isFlapping: true),
                target("web3", "maintenance", maintenance: maintenance), plain, target("web5", isFlapping: true),
            ])
        let counts = TargetsSummaryDocument(counts: TargetCountsDocument(up: 1, down: 2, unknown: 1, maintenance: 1, flapping: 1))
        let lines = TargetsText(colour: TextColour(isOn: true), nowMilliseconds: 65_000).summary(counts, found)
        #expect(
            lines.dropFirst(2) == [
                "\u{1B}[31mweb1    down for 1 min  timed out, web1:80 rack=r1\u{1B}[0m",
                "\u{1B}[33mweb2    flapping        web2:80 rack=r1\u{1B}[0m",
                "\u{1B}[34mweb3    maintenance     Until 1970-01-01T00:00:00.000Z: new disk. Down: timed out, web3:80 rack=r1\u{1B}[0m",
                "\u{1B}[33mweb4    unknown\u{1B}[0m", "\u{1B}[31mweb5    down for 1 min  timed out, web5:80 rack=r1\u{1B}[0m",
            ])
    }

    @Test func `at most ten racks are named, and none before a state is known`() {
        let found = TargetsDocument(total: 500, groups: Array(repeating: rack, count: 12), targets: (1...20).map { target("web\($0)") })
        let lines = summary(TargetCountsDocument(up: 500, down: 500), found)
        #expect(lines.count { $0.hasPrefix("rack r7 ") } == 10 && lines.count { $0.hasPrefix("web") } == 10)
        #expect(lines.contains("and 100 more: quorum-exporter watch list"))
        #expect(!summary(TargetCountsDocument(unknown: 500), found).contains { $0.contains("web") })
    }

    @Test func `a list without servers, or of former states, says so`() {
        let text = TargetsText(colour: TextColour(isOn: true), nowMilliseconds: 0)
        #expect(text.list(TargetsDocument(total: 0, targets: [])) == ["no targets found"])
        #expect(text.list(TargetsDocument(total: 0, groups: [], targets: [])) == ["no target has this label"])
        var well = rack
        well.counts = TargetCountsDocument(up: 40)
        let old = text.list(TargetsDocument(isStale: true, total: 80, groups: [rack, well], targets: []))
        #expect(old[0].contains("last known states") && old[3].hasPrefix("\u{1B}[31mr7 ") && old[4].hasPrefix("r7 "), "\(old)")
        var unjudged = target("web1", "unknown", reason: nil)
        unjudged.since = nil
        #expect(text.list(TargetsDocument(total: 1, targets: [unjudged])).last == "web1    unknown  -      web1:80  -       tcp    rack=r1")
    }

    @Test(arguments: [(2, [], [""]), (2, ["--dry-run"], ["?dry-run=true"]), (0, [], [""])])
    func `a list goes to the leader unless it is a dry run`(added: Int, flags: [String], queries: [String]) throws {
        let scratch = try Scratch()
        try scratch.file("list.yml", "- targets: [db1:5432]\n  labels: {rack: r7}\n- targets: ['http://web1/x']\n")
        let list = try WatchCommand.read([scratch.path + "/list.yml"], allowsEmpty: false).list
        #expect(list.targets.map(\.probe) == ["tcp", "http"] && list.targets.map(\.address) == ["db1:5432", "http://web1/x"], "\(list)")
        let bodyBytes = try JSONText.encode(list).count
        let node = try Listener(at: .socket(path: scratch.path + "/s"))
        Thread.detachNewThread {
            let answer = "HTTP/1.1 200 OK\r\n\r\n{\"added\":\(added),\"removed\":0,\"changed\":0,\"message\":\"done\"}"
            node.answerOnce("HTTP/1.1 200 OK\r\n\r\n{\"module_file\":false}", afterBodyOf: 0)
            for _ in queries { node.answerOnce(answer, afterBodyOf: bodyBytes) }
        }
        let command = try WatchCommand.parseAsRoot(["apply", scratch.path + "/list.yml", "--admin.socket", scratch.path + "/s"] + flags)
        try command.run()
        #expect(node.request.matches(of: /POST (\S+) HTTP/).map { String($0.1) } == queries.map { "/api/v1/targets" + $0 })
        let body = try #require(node.request.split(separator: "\r\n\r\n").last)
        #expect(try JSONDecoder().decode(TargetListDocument.self, from: Data(body.utf8)) == list)
    }
}
