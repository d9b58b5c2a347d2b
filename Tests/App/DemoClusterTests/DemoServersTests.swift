import CommandFixtures
import FoundationEssentials
import Glibc
import Testing

@testable import DemoCluster
@testable import OperatorCommands

@Suite struct DemoServersTests {
    private var random = SystemRandomNumberGenerator()
    private var servers = DemoServers()

    private mutating func press(_ key: Character) -> String? { servers.press(key.asciiValue ?? 0, using: &random) }

    @Test func `the list has two hundred servers with their names and racks`() throws {
        struct Group: Decodable {
            let targets: [String]
            let labels: [String: String]
        }
        let groups = try JSONDecoder().decode([Group].self, from: Data(DemoServers.list(port: 4_711).utf8))
        #expect(groups.count == 200 && Set(groups.flatMap(\.targets)).count == 200)
        #expect(groups[122].targets == ["127.77.7.3:4711"])
        #expect(groups[122].labels == ["member": "r7-03", "rack": "r7", "__param_module": "tcp_connect"])
        #expect(groups.compactMap { $0.labels["quorum_probers"] } == ["a,b"])
    }

    @Test mutating func `without racks a digit does nothing, and s breaks a service`() {
        servers = DemoServers(hasRacks: false)
        #expect([press("7"), press("0")] == [nil, nil])
        #expect(press("s") != nil)
        #expect(servers.broken.isSubset(of: DemoServers.services.map(\.name)))
    }

    @Test mutating func `a digit breaks a rack and mends it`() {
        #expect(press("7") == "rack r7 breaks")
        #expect(servers.broken.count == 20 && servers.broken.contains("r7-20"))
        #expect(press("0") == "rack r10 breaks")
        #expect(press("7") == "rack r7 works again")
        #expect(servers.broken.count == 20 && servers.broken.contains("r10-01"))
        #expect(press("x") == nil)
        #expect(servers.restoreAll() == "all targets work again")
        #expect(servers.broken.isEmpty && servers.restoreAll() == nil)
    }

    @Test mutating func `s breaks a server that works, and the digit of its rack mends it`() throws {
        let event = try #require(press("s"))
        let name = try #require(servers.broken.first)
        #expect(event == "target \(name) breaks" && servers.broken.count == 1)
        for _ in 1..<200 { _ = press("s") }
        #expect(servers.broken.count == 200 && press("s") == nil)
        #expect(press("1") == "rack r1 works again")
        #expect(servers.broken == Set(DemoServers.all.filter { $0.rack != "r1" }.map(\.name)))
        #expect(press("s")?.hasPrefix("target r1-") == true, "only they still work")
    }

    @Test mutating func `each digit is a rack of its own`() {
        for (key, rack) in zip("1234567890", 1...10) {
            #expect(press(key) == "rack r\(rack) breaks")
            #expect(servers.broken == Set(DemoServers.all.filter { $0.rack == "r\(rack)" }.map(\.name)) && servers.broken.count == 20)
            #expect(press(key) == "rack r\(rack) works again")
            #expect(servers.broken.isEmpty)
        }
    }

    // MARK: What the leader says

    private func down(_ name: String, _ rack: String, _ reason: String = "refused", role: String = "target") -> String {
        "quorum_member_down_info{member=\"\(name)\",role=\"\(role)\",reason=\"\(reason)\",address=\"127.77.1.1:1\",rack=\"\(rack)\"} 1"
    }

    private func line(up: Int, down: [String], unknown: Int = 0) -> String? {
        let counts = [("up", up), ("down", down.count), ("unknown", unknown)].map { "quorum_targets{state=\"\($0)\"} \($1)" }
        let text = (["# TYPE quorum_targets gauge"] + counts + down).joined(separator: "\n") + "\n"
        return DemoServersPicture(metrics: Array(text.utf8))?.line
    }

    @Test func `racks that are down are named as such, and servers by their names`() {
        let rack = (1...20).map { down("r7-\($0)", "r7") }
        #expect(line(up: 200, down: []) == "200 targets: 200 up")
        #expect(line(up: 180, down: rack) == "200 targets: 180 up, 20 down (rack r7: refused)")
        #expect(
            line(up: 178, down: rack + [down("r1-05", "r1"), down("r2-06", "r2", "silent")])
                == "200 targets: 178 up, 22 down (rack r7, r1-05: refused; r2-06: silent)")
        #expect(
            line(up: 181, down: Array(rack.dropLast()))
                == "200 targets: 181 up, 19 down (r7-1, r7-2, r7-3, r7-4, r7-5 and 14 more: refused)")
        for (count, names) in [(5, "r3-1, r3-2, r3-3, r3-4, r3-5"), (6, "r3-1, r3-2, r3-3, r3-4, r3-5 and 1 more")] {
            let some = (1...count).map { down("r3-\($0)", "r3") }
            #expect(line(up: 1, down: some) == "\(count + 1) targets: 1 up, \(count) down (\(names): refused)")
        }
        let racks = (1...10).map { rack in (1...20).map { down("r\(rack)-\($0)", "r\(rack)") } }
        #expect(line(up: 160, down: racks[0] + racks[1]) == "200 targets: 160 up, 40 down (racks r1, r2: refused)")
        #expect(line(up: 0, down: racks.flatMap(\.self)) == "200 targets: 200 down (all racks: refused)")
        #expect(line(up: 0, down: [], unknown: 200) == "200 targets: 200 unknown")
    }

    @Test(arguments: [
        ("up", "", "ok"), ("maintenance", "", "ok"), ("unknown", "", "unknown"),
        ("down", "quorum_member_down_info{member=\"x\",role=\"target\",reason=\"refused\"} 1", "critical"),
    ])
    func `the servers' line has the level of the worst state`(state: String, more: String, level: String) {
        let metrics = "quorum_targets{state=\"up\"} 2\nquorum_targets{state=\"\(state)\"} 1\n\(more)\n"
        let seen = DemoServersPicture(metrics: Array(metrics.utf8))
        #expect(seen?.level == level && seen?.isKnown == (state != "unknown"))
        #expect(seen?.line.contains("1 \(state)") == true)
    }

    @Test func `members are no servers, and a follower says nothing of them`() {
        let member = down("c", "", "silent", role: "voter")
        #expect(DemoServersPicture(metrics: Array("quorum_targets{state=\"up\"} 3\n\(member)\n".utf8))?.down == [])
        #expect(DemoServersPicture(metrics: Array("quorum_node_info 1\n".utf8)) == nil)
        let seen = DemoServersPicture(metrics: Array("quorum_targets{state=\"down\"} 1\n\(down("x", "r3", "status 503"))\n".utf8))
        #expect(seen?.down == [DemoServersPicture.Down(name: "x", rack: "r3", reason: "status 503")])
    }

    @Test mutating func `the screen has a line for them, and says which keys there are`() {
        var screen = DemoScreen(colour: TextColour(isOn: false), takesEnter: true, servers: servers)
        let seen = picture { $0.servers = DemoServersPicture(metrics: Array("quorum_targets{state=\"up\"} 200\n".utf8)) }
        let lines = screen.lines(seen, nowMilliseconds: 0)
        #expect(lines.contains("200 targets: 200 up"))
        #expect(lines.contains { $0.hasPrefix("Press 7 to break rack r7") })
        #expect(screen.plainLine(seen).contains("c up (pid 102). 200 targets: 200 up. Open the leader's page"))
        #expect(screen.lines(picture(), nowMilliseconds: 0).contains("200 targets: not known at the moment"))
        _ = press("7")
        screen.servers = servers
        #expect(screen.lines(seen, nowMilliseconds: 0).contains { $0.hasPrefix("Press 7 to restore rack r7") })
        #expect(screen.lines(seen, nowMilliseconds: 0).contains("Press Enter to restore all targets."))
        screen.hasNotifications = true
        let hint = "Press Enter to restore all targets. The notification about them takes up to a minute."
        #expect(screen.lines(seen, nowMilliseconds: 0).contains(hint))
        let unwatched = DemoScreen(colour: TextColour(isOn: false), takesEnter: true).lines(seen, nowMilliseconds: 0)
        #expect(!unwatched.contains { $0.contains("targets") || $0.contains("rack") }, "\(unwatched)")
        let deaf = DemoScreen(colour: TextColour(isOn: false), takesEnter: false, servers: servers).lines(seen, nowMilliseconds: 0)
        #expect(deaf.contains("200 targets: 200 up") && !deaf.contains { $0.contains("Press") }, "\(deaf)")
        screen.servers = DemoServers()
        #expect(!screen.lines(seen, nowMilliseconds: 0).contains { $0.contains("Press Enter") }, "all of them work")
        let oneDown = picture {
            $0.servers = DemoServersPicture(metrics: Array("quorum_targets{state=\"down\"} 1\n\(down("x", "r1"))\n".utf8))
        }
        let coloured = DemoScreen(colour: TextColour(isOn: true), takesEnter: true, servers: servers).lines(oneDown, nowMilliseconds: 0)
        #expect(coloured.contains("\u{1B}[31m1 targets: 1 down (x: refused)\u{1B}[0m"), "\(coloured)")
    }
}

@Suite struct DemoNotificationsTests {
    private let message =
        #"{"attachments": [{"title": "20 servers are down: rack r7", "text": "r7-01, r7-02\nDown since noon\n"}, "#
        + #"{"title": "2", "text": ""}]}"#

    @Test func `a chat's message is received with its title and text`() throws {
        let notifications = try DemoNotifications()
        #expect(notifications.received().isEmpty)
        let connection = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(connection) }
        let endpoint = Loopback(port: notifications.port)
        #expect(unsafe endpoint.withAddress { unsafe connect(connection, $0, $1) } == 0)
        #expect(SystemCalls.write("POST / HTTP/1.1\r\nContent-Length: \(message.utf8.count)\r\n\r\n\(message)", to: connection))
        #expect(notifications.received() == [["20 servers are down: rack r7", "r7-01, r7-02", "Down since noon"], ["2"]])
        var answer = [UInt8](repeating: 0, count: 100)
        let count = unsafe answer.withUnsafeMutableBytes { unsafe read(connection, $0.baseAddress, $0.count) }
        #expect(String(decoding: answer.prefix(max(0, count)), as: UTF8.self).hasPrefix("HTTP/1.1 200 OK\r\n"))
    }

    @Test func `a request without its whole body is incomplete`() {
        #expect(DemoNotifications.body(of: Array("POST / HTTP/1.1\r\ncontent-length: 3\r\n".utf8)) == nil)
        #expect(DemoNotifications.body(of: Array("POST / HTTP/1.1\r\ncontent-length: 3\r\n\r\nab".utf8)) == nil)
        #expect(DemoNotifications.body(of: Array("POST / HTTP/1.1\r\ncontent-length: 3\r\n\r\nabcd".utf8)) == Array("abc".utf8)[...])
    }

    @Test func `the bundled example sends everything but the watchdog to the demo`() throws {
        let example = "templates:\n  - alertmanager.tmpl\nreceivers:\n  - name: pager\n    # more\n  - name: tickets\n  - name: watchdog\n"
        let lines = AlertmanagerPlan.filledIn(example, home: "/p", receiverPort: 4_711).split(separator: "\n")
        let chat = [
            "    slack_configs:", "      - api_url: http://127.0.0.1:4711/", "        channel: demo",
            // Otherwise nobody learns that a problem is over.
            "        send_resolved: true",
            #"        title: '{{ template "quorum.title" . }}'"#, #"        text: '{{ template "quorum.text" . }}'"#,
        ]
        #expect(
            lines.map(String.init) == ["templates:", "  - /p/rules/alertmanager.tmpl", "receivers:", "  - name: pager"] + chat
                + ["    # more", "  - name: tickets"] + chat + ["  - name: watchdog"])
    }

    @Test func `without Alertmanager or without the example there is none`() throws {
        let scratch = try Scratch()
        func plan(home: String?, path: String) throws -> AlertmanagerPlan? {
            try AlertmanagerPlan(home: home, folder: scratch.path, port: 1, receiverPort: 2, path: path)
        }
        _ = try scratch.script("prometheus-alertmanager", "exit 0")
        try scratch.file("alertmanager", "not a program")
        #expect(try plan(home: scratch.path, path: "/nowhere") == nil)
        #expect(try plan(home: nil, path: scratch.path) == nil)
        #expect(try plan(home: scratch.path, path: scratch.path) == nil)
        try FileManager.default.createDirectory(atPath: scratch.path + "/rules", withIntermediateDirectories: false)
        try scratch.file("rules/alertmanager.example.yml", "receivers: []\n")
        let found = try #require(try plan(home: scratch.path, path: "/nowhere:" + scratch.path))
        #expect(found.executable == scratch.path + "/prometheus-alertmanager")
        #expect(scratch.text("alertmanager.yml") == "receivers: []\n")
        #expect(
            found.arguments == [
                "--config.file=\(scratch.path)/alertmanager.yml", "--storage.path=\(scratch.path)/alertmanager",
                "--web.listen-address=127.0.0.1:1", "--cluster.listen-address=", "--log.level=warn",
            ])
    }
}
