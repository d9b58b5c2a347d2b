import CommandFixtures
import Foundation
import Glibc
import StatusDocuments
import Testing

@testable import DemoCluster
@testable import OperatorCommands

/// Starts that fail, and the process's signals, which these tests share. The whole demo runs in `EndToEndTests`.
@Suite(.serialized) struct DemoRunTests {
    private let scratch: Scratch
    private var settings: Demo.Settings

    init() throws {
        scratch = try Scratch()
        settings = Demo.Settings()
        settings.basePort = freeBasePort()
        settings.environment = ["TMPDIR": scratch.path, "PATH": "/usr/bin:/bin", "QUORUM_CLUSTER_NAME": "mine", "LANG": "C"]
        settings.isTerminal = false
        settings.executable = "/bin/sh"
        settings.leadingArguments = [""]
    }

    /// What is left of the demo's folders.
    private func leftFolders() throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: scratch.path).filter { $0.hasPrefix("quorum-demo-") }
    }

    @Test mutating func `a busy port is named before anything starts`() throws {
        settings.leadingArguments[0] = try scratch.script("node", "echo started >> \(scratch.path)/started")
        let port = UInt16(settings.basePort + 21)
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(descriptor) }
        let busy = Loopback(port: port)
        #expect(unsafe busy.withAddress { unsafe bind(descriptor, $0, $1) } == 0)
        #expect(listen(descriptor, 1) == 0)
        #expect(throws: DemoError.portsBusy(["\(port) (cluster port of c)"], flags: ["--base-port"])) { try Demo.run(settings) }
        #expect(scratch.text("started").isEmpty)
        #expect(try leftFolders().isEmpty)
    }

    @Test mutating func `each busy port is named with the flag that chooses another`() throws {
        let taken = try #require(LoopbackSocket.bound())
        defer { close(taken) }
        #expect(listen(taken, 1) == 0)
        let port = LoopbackSocket.port(of: taken)
        settings.prometheusPort = port
        for (base, ports, flags) in [
            (settings.basePort, "\(port) (Prometheus)", "--prometheus-port"),
            (Int(port) - 21, "\(port) (cluster port of c), \(port) (Prometheus)", "--base-port and --prometheus-port"),
        ] {
            let error = #expect(throws: DemoError.self) { try Demo.checkPorts(DemoPlan(basePort: base), settings) }
            #expect(error?.description.hasPrefix("already in use on 127.0.0.1: ") == true)
            #expect(error?.description.contains("\(ports). Stop what listens there") == true, "\(String(describing: error))")
            #expect(error?.description.hasSuffix("with \(flags)") == true, "\(String(describing: error))")
        }
    }

    @Test mutating func `a signal ends the demo, and each node is stopped in an orderly way`() throws {
        // The first node asks this process to stop once all three are ready to be stopped themselves.
        settings.leadingArguments[0] = try scratch.script(
            "node",
            """
            cd \(scratch.path)
            trap 'sleep 0.5; echo "$1 $3 $LANG$QUORUM_CLUSTER_NAME" >> stopped; exit 0' TERM
            echo >> ready
            case "$*" in *member=a*) until [ "$(wc -l < ready)" = 3 ]; do sleep 0.01; done; kill -TERM $PPID;; esac
            while :; do sleep 0.01; done
            """)
        settings.stopSeconds = 240
        try Demo.run(settings)
        #expect(scratch.text("stopped") == String(repeating: "demo-node --cluster.name=demo C\n", count: 3))
        #expect(try leftFolders().isEmpty)
    }

    @Test mutating func `a second signal ends nodes that do not stop`() throws {
        settings.leadingArguments[0] = try scratch.script(
            "node",
            """
            cd \(scratch.path)
            case "$*" in *member=a*) trap 'kill -TERM $PPID' TERM;; *) trap '' TERM;; esac
            echo >> ready
            case "$*" in *member=a*) until [ "$(wc -l < ready)" = 3 ]; do sleep 0.01; done; kill -TERM $PPID;; esac
            while :; do sleep 0.01; done
            """)
        settings.stopSeconds = 240
        let began = SystemCalls.monotonicSeconds()
        try Demo.run(settings)
        #expect(SystemCalls.monotonicSeconds() - began < settings.stopSeconds, "the user had to wait for them")
    }

    @Test mutating func `nodes that do not agree in time fail the demo`() throws {
        settings.leadingArguments[0] = try scratch.script("node", "exec sleep 600")
        settings.durationSeconds = 0
        let error = #expect(throws: DemoError.neverAgreed(seconds: 0)) { try Demo.run(settings) }
        #expect(error?.description == "the three did not agree within 0 s")
    }

    @Test func `of two proven views the later counts, and its leader is asked about the servers`() throws {
        let plan = DemoPlan(basePort: settings.basePort)
        var views = [view(leader: "a", term: 3, [member("a")]), view(leader: "b", term: 4, [member("b")]), nil]
        // A term counts more than an index.
        views[0]?.index = 900
        var sockets: [CInt] = []
        defer { for socket in sockets { shutdown(socket, Int32(SHUT_RDWR)) } }
        for (index, each) in plan.members.enumerated() {
            let socket = try #require(LoopbackSocket.bound(port: each.webPort))
            sockets.append(socket)
            let status = try JSONEncoder().encode(status(each.name))
            let view = try views[index].map { try JSONEncoder().encode($0) }
            let metrics = Data("quorum_targets{state=\"up\"} \(index)\n".utf8)
            #expect(listen(socket, 8) == 0)
            Thread.detachNewThread { answer(socket, ["/api/v1/status": status, "/api/v1/view": view, "/metrics": metrics]) }
        }
        let table = try ProcessTable(environment: [])
        var seen: DemoPicture?
        // An answer may take longer than the demo waits where all processors are busy.
        #expect(
            eventually {
                seen = DemoPoll.picture(plan, table, withServers: true) { false }
                return seen?.leader == "b" && seen?.servers != nil && seen?.nodes.contains { $0.status == nil } == false
            }, "\(String(describing: seen))")
        #expect(seen?.nodes.map(\.status?.node.member) == ["a", "b", "c"])
        #expect(seen?.servers?.line == "1 targets: 1 up")
        #expect(DemoPoll.picture(plan, table, withServers: false) { false }.servers == nil)
    }

    @Test mutating func `when all nodes end by themselves their last words are shown`() throws {
        settings.leadingArguments[0] = try scratch.script("node", "echo \"the disk is full\"; exit 1")
        let error = #expect(throws: DemoError.self) { try Demo.run(settings) }
        #expect(
            error?.description == """
                all three nodes exited unexpectedly:
                  a: the disk is full
                  b: the disk is full
                  c: the disk is full
                """)
        #expect(try leftFolders().isEmpty)
    }

    @Test mutating func `servers that cannot start end the demo with their last words`() throws {
        settings.hasServers = true
        settings.leadingArguments[0] = try scratch.script("node", "echo \"$1 has no port\"; exit 1")
        #expect(throws: DemoError.cannotStart("the targets", reason: "demo-servers has no port")) { try Demo.run(settings) }
        #expect(try leftFolders().isEmpty)
    }

    @Test func `signals to stop are counted only while the demo runs`() {
        func handler(of number: CInt) -> Bool {
            var action = sigaction()
            unsafe sigaction(number, nil, &action)
            return unsafe action.__sigaction_handler.sa_handler == nil
        }
        let before = [SIGINT, SIGTERM, SIGHUP].map(handler)
        StopSignals.counted {
            #expect([SIGINT, SIGTERM, SIGHUP].map(handler) == [false, false, false])
            // To the process: the thread of a test may have the signal blocked.
            kill(getpid(), SIGTERM)
            #expect(eventually { StopSignals.count == 1 })
        }
        #expect([SIGINT, SIGTERM, SIGHUP].map(handler) == before)
        StopSignals.counted { #expect(StopSignals.count == 0, "the next demo would end at once") }
    }

    @Test func `a signal that is still pending when the demo ends does not end the process`() {
        var (blocked, before, pending) = (sigset_t(), sigset_t(), sigset_t())
        unsafe sigaddset(&blocked, SIGTERM)
        unsafe pthread_sigmask(SIG_BLOCK, &blocked, &before)
        defer { unsafe pthread_sigmask(SIG_SETMASK, &before, nil) }
        StopSignals.counted { _ = pthread_kill(pthread_self(), SIGTERM) }
        unsafe sigpending(&pending)
        #expect(unsafe sigismember(&pending, SIGTERM) == 0)
    }
}

/// Answers requests by their path, with 503 where there is nothing, until the socket is shut down.
private func answer(_ listener: CInt, _ pages: [String: Data?]) {
    while SystemCalls.waitForInput(listener, atMost: 60), case let connection = accept(listener, nil, nil), connection >= 0 {
        var bytes = [UInt8](repeating: 0, count: 4_096)
        let count = unsafe bytes.withUnsafeMutableBytes { unsafe read(connection, $0.baseAddress, $0.count) }
        let words = String(decoding: bytes.prefix(max(0, count)), as: UTF8.self).split(separator: " ")
        let page = words.count > 1 ? pages[String(words[1])] ?? nil : nil
        let body = String(decoding: page ?? Data(), as: UTF8.self)
        _ = SystemCalls.write("HTTP/1.1 \(page == nil ? 503 : 200) X\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)", to: connection)
        close(connection)
    }
    close(listener)
}
