import CommandFixtures
import Foundation
import Glibc
import Testing

@testable import DemoCluster
@testable import OperatorCommands

/// Everything that the demo does to its processes, at processes that only wait, and what it says of them.
@Suite struct DemoActsTests {
    private let scratch: Scratch
    private var settings = Demo.Settings()

    init() throws {
        scratch = try Scratch()
        settings.isTerminal = false
        settings.environment = ["PATH": "/usr/bin:/bin"]
    }

    /// What was said since, without the times.
    private func said(_ demo: inout Demo) -> [String] {
        defer { demo.pending = [] }
        return demo.pending.map { $0.replacing(#/^\d+\.\d s: /#, with: "") }
    }

    @Test func `chaos does to a member what it says, and undoes it`() throws {
        var demo = try Demo(DemoPlan(), settings)
        defer { demo.table.stopAll(within: 5) }
        let body = try scratch.script("node", "trap 'exit 0' TERM; echo up; while :; do sleep 0.01; done")
        for name in ["a", "b", "c"] {
            try demo.table.start(name: name, executable: "/bin/sh", arguments: [body], logPath: "\(scratch.path)/\(name).log")
            #expect(eventually { scratch.text("\(name).log") == "up\n" })
        }
        let pids = demo.table.processes.map(\.pid)
        func hasEnded(_ name: String, _ end: ProcessEnd) -> Bool {
            eventually {
                _ = demo.table.reap()
                return demo.table[name]?.state == .ended(end)
            }
        }
        #expect(try demo.perform(.freeze(1)) == "freezes b")
        #expect(demo.table["b"]?.state == pids[1].map { .frozen($0) })
        #expect(try demo.perform(.resume(1)) == "resumes b")
        #expect(demo.table["b"]?.state == pids[1].map { .running($0) })
        #expect(try demo.perform(.kill(2)) == "kills c")
        #expect(hasEnded("c", .signalled(SIGKILL)))
        #expect(try demo.perform(.stop(0)) == "stops a in an orderly way")
        #expect(hasEnded("a", .exited(0)))
        #expect(demo.table["b"]?.pid == pids[1], "the others go on")
        for (index, name) in [(0, "a"), (2, "c")] {
            #expect(try demo.perform(.restart(index)) == "starts \(name) again")
            #expect(demo.table[name]?.pid != nil && demo.table[name]?.pid != pids[index])
            #expect(eventually { scratch.text("\(name).log") == "up\nup\n" })
        }
    }

    @Test func `the servers' process learns of every key that breaks or mends some`() throws {
        var demo = try Demo(DemoPlan(), settings)
        defer { demo.table.stopAll(within: 5) }
        let body = try scratch.script("servers", "while read -r line; do echo \"[$line]\"; done")
        try demo.table.start(
            name: Demo.serversProcess, executable: "/bin/sh", arguments: [body], logPath: scratch.path + "/orders", takesOrders: true)
        demo.servers = DemoServers()
        var orders: [String] = []
        func expectOrder(_ names: [String]) {
            orders.append("[\(names.joined(separator: " "))]\n")
            #expect(eventually { scratch.text("orders") == orders.joined() }, "\(scratch.text("orders"))")
        }
        let rack = DemoServers.all.filter { $0.rack == "r7" }.map(\.name)
        demo.press(Array("x7".utf8)[...])
        expectOrder(rack)
        demo.press(Array("xyz".utf8)[...])
        demo.press(Array("3".utf8)[...])
        expectOrder(DemoServers.all.filter { ["r3", "r7"].contains($0.rack) }.map(\.name))
        #expect(said(&demo) == ["rack r7 breaks", "rack r3 breaks"])
        demo.press(Array("3".utf8)[...])
        expectOrder(rack)
        demo.restoreServers()
        expectOrder([])
        #expect(said(&demo) == ["rack r3 works again", "all targets work again"])
        demo.restoreServers()
        demo.press(Array("s".utf8)[...])
        expectOrder((demo.servers?.broken).map(Array.init) ?? [])
        #expect(said(&demo).count == 1)
    }

    @Test func `each change of the targets is told once, and notifications are shown whole`() throws {
        var demo = try Demo(DemoPlan(), settings)
        func seen(_ counts: String...) -> DemoPicture {
            let metrics = counts.map { "quorum_targets{state=\"\($0.split(separator: " ")[1])\"} \($0.split(separator: " ")[0])\n" }
            return picture { $0.servers = DemoServersPicture(metrics: Array(metrics.joined().utf8)) }
        }
        for shown in [seen("200 unknown"), seen("200 up"), picture(), seen("200 up"), seen("1 unknown", "199 up")] {
            demo.noteServers(shown)
        }
        #expect(said(&demo) == ["200 targets: 200 up"])
        demo.noteServers(seen("180 up", "20 maintenance"))
        #expect(said(&demo) == ["200 targets: 180 up, 20 maintenance"])

        let notifications = try DemoNotifications()
        demo.notifications = notifications
        var connections: [CInt] = []
        defer { for connection in connections { close(connection) } }
        // Two that came between two looks, and one of a program that has found the port.
        for title in ["rack r7 is down", "rack r7 is up\\u001b"] {
            let message = #"{"attachments": [{"title": "\#(title)", "text": "r7-01\nr7-02"}]}"#
            let head = "POST / HTTP/1.1\r\nContent-Length: \(message.utf8.count)\r\n\r\n"
            connections.append(try send(head + message, to: notifications.port))
        }
        connections.append(try send("GET / HTTP/1.1\r\n\r\n", to: notifications.port))
        demo.noteServers(picture())
        #expect(
            said(&demo) == [
                "notification: rack r7 is down", "    r7-01", "    r7-02", #"notification: rack r7 is up\u001b"#, "    r7-01", "    r7-02",
            ])
        demo.noteServers(picture())
        #expect(said(&demo) == [])
    }

    /// Sends a request, and leaves the connection open for the answer.
    private func send(_ request: String, to port: UInt16) throws -> CInt {
        let connection = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        try #require(connection >= 0)
        let endpoint = Loopback(port: port)
        #expect(unsafe endpoint.withAddress { unsafe connect(connection, $0, $1) } == 0)
        #expect(SystemCalls.write(request, to: connection))
        return connection
    }

    @Test(arguments: ["7", "\n"])
    func `Enter starts the nodes that have ended and mends the servers, and no other key does`(key: String) async throws {
        let folder = scratch.path
        let body = try scratch.script(
            "node", "echo up; [ $1 = b ] && [ $(wc -l < \(folder)/b.log) = 1 ] && exit 1; exec sleep 600")
        await #expect(processExitsWith: .success) { [folder = folder as String, body = body as String, key = key as String] in
            var settings = Demo.Settings()
            settings.basePort = freeBasePort()
            settings.environment = ["PATH": "/usr/bin:/bin"]
            settings.isTerminal = false
            settings.durationSeconds = 1
            var demo = try Demo(DemoPlan(basePort: settings.basePort), settings)
            defer { demo.table.stopAll(within: 5) }
            for name in ["a", "b", "c"] {
                try demo.table.start(name: name, executable: "/bin/sh", arguments: [body, name], logPath: "\(folder)/\(name).log")
            }
            try #require(eventually { !demo.table.reap().isEmpty })
            let others = [demo.table["a"]?.pid, demo.table["c"]?.pid]
            demo.servers = DemoServers()
            demo.press(Array("1".utf8)[...])
            var keyboard: [CInt] = [-1, -1]
            try #require(unsafe pipe(&keyboard) == 0 && dup2(keyboard[0], 0) == 0 && SystemCalls.write(key, to: keyboard[1]))
            demo.readsInput = true
            do throws(DemoError) {
                try demo.show()
            } catch {
                #expect(error == .neverAgreed(seconds: 1))
            }
            #expect((demo.table["b"]?.pid != nil) == (key == "\n"))
            #expect(demo.servers?.broken.count == (key == "\n" ? 0 : 40))
            #expect([demo.table["a"]?.pid, demo.table["c"]?.pid] == others, "they have not ended")
        }
    }

    @Test func `a demo whose output goes nowhere ends`() async throws {
        let script = try scratch.script("node", "exec sleep 600")
        await #expect(processExitsWith: .success) { [folder = scratch.path as String, script = script as String] in
            var settings = Self.settings(folder: folder, node: script)
            // A demo that does not notice ends at this time.
            settings.durationSeconds = 240
            let full = unsafe open("/dev/full", O_WRONLY | O_CLOEXEC)
            try #require(dup2(full, 1) == 1)
            let began = SystemCalls.monotonicSeconds()
            do throws(DemoError) { try Demo.run(settings) } catch { #expect(error == .neverAgreed(seconds: 240)) }
            #expect(SystemCalls.monotonicSeconds() - began < 240)
        }
    }

    /// Without a terminal.
    /// - Parameter node: the path of the script that is run as each of the three.
    private static func settings(folder: String, node: String) -> Demo.Settings {
        var settings = Demo.Settings()
        settings.basePort = freeBasePort()
        settings.environment = ["TMPDIR": folder, "PATH": "/usr/bin:/bin"]
        settings.isTerminal = false
        settings.executable = "/bin/sh"
        settings.leadingArguments = [node]
        return settings
    }

    // MARK: What it prints

    /// Runs the demo in a process of its own, without a terminal, for a second.
    /// - Parameter node: the script that is run as each of the three.
    /// - Returns: what it prints.
    private func output(node: String) async throws -> [String] {
        let (folder, script) = (scratch.path, try scratch.script("node", node))
        let result = await #expect(processExitsWith: .success, observing: [\.standardOutputContent]) {
            [folder = folder as String, script = script as String] in
            var settings = Self.settings(folder: folder, node: script)
            settings.durationSeconds = 1
            #expect(throws: DemoError.neverAgreed(seconds: 1)) { try Demo.run(settings) }
        }
        let bytes = try #require(result).standardOutputContent
        return bytes.split(separator: 0x0A).map { String(decoding: $0, as: UTF8.self) }
    }

    @Test func `without a terminal, nothing is repeated while nothing changes`() async throws {
        let lines = try await output(node: "exec sleep 600")
        #expect(lines.count == 4 && lines[0].hasPrefix("Three nodes run on this machine. Their logs and data are in "), "\(lines)")
        #expect(lines.count { $0.hasPrefix("Scrape all three") } == 1, "\(lines)")
        let shown = /\d\.\d s: a unknown \(pid \d+\), b unknown \(pid \d+\), c unknown \(pid \d+\)\. No node leads\./
        #expect(lines.count { $0.wholeMatch(of: shown) != nil } == 1, "\(lines)")
        #expect(lines.last == "Stopping the nodes.")
    }

    @Test func `a node that fails is shown with its last words`() async throws {
        let lines = try await output(node: "case \"$*\" in *member=b*) echo 'the disk is full'; exit 3;; esac; exec sleep 600")
        let end = try #require(lines.firstIndex { $0.hasSuffix(" s: b exited with 3") }, "\(lines)")
        #expect(lines[end + 1] == "  b: the disk is full")
        #expect(lines.last { $0.contains("No node leads") }?.contains(", b unknown (exited with 3), c unknown (pid ") == true, "\(lines)")
    }
}
