import Foundation
import TestSupport
import Testing

/// A webhook for a real Alertmanager. It writes one line for each notification that it accepts, such as `pager t0+ t1-`.
struct Receiver {
    private let folder: URL
    private let process = Process()

    private static let program = """
        import http.server, json, os
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                fails = body["receiver"] == "pager" and os.path.exists("fails")
                words = [one["labels"].get("member", "") + "-+"[one["status"] == "firing"] for one in body["alerts"]]
                if not fails:
                    print(body["receiver"], *sorted(words), flush=True)
                self.send_response(404 if fails else 200)
                self.end_headers()
        server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        print(server.server_port, flush=True)
        server.serve_forever()
        """

    init(in folder: URL) throws {
        self.folder = folder
        try Data().write(to: folder.appending(path: "received"))
        process.executableURL = URL(filePath: try #require(Programs.path(of: "python3")))
        (process.arguments, process.currentDirectoryURL, process.standardError) = (["-c", Self.program], folder, FileHandle.nullDevice)
        process.standardOutput = try FileHandle(forWritingTo: folder.appending(path: "received"))
        try process.run()
    }

    func stop() {
        kill(process.processIdentifier, SIGKILL)
        process.waitUntilExit()
    }

    /// The bundled ones, with 50 ms between two flushes.
    func routes() throws -> String {
        let hook = "    webhook_configs: [{url: 'http://127.0.0.1:\(try lines { !$0.isEmpty }[0])/'}]\n"
        return try Repository.text("rules/alertmanager.example.yml")
            .replacing(#/group_wait: \w+/#, with: "group_wait: 0s").replacing(#/group_interval: \w+/#, with: "group_interval: 50ms")
            .replacing("repeat_interval: 45s", with: "repeat_interval: 1ms")
            .replacing(#/  - name: (?:pager|tickets|watchdog)\n/#) { $0.output + hook }
    }

    func setPager(fails: Bool) throws {
        let mark = folder.appending(path: "fails")
        if fails { try Data().write(to: mark) } else { try FileManager.default.removeItem(at: mark) }
    }

    /// Waits for so many, and then for the watchdog to repeat a few times.
    func notifications(atLeast count: Int) throws -> [String] {
        func people(_ lines: [String]) -> [String] { lines.dropFirst().filter { !$0.hasPrefix("watchdog") } }
        let arrived = try lines { people($0).count >= count }.count
        return people(try lines { $0.dropFirst(arrived).count { $0.hasPrefix("watchdog") } >= 4 })
    }

    private func lines(until areEnough: ([String]) -> Bool) throws -> [String] {
        var lines: [String] = []
        for _ in 0..<30_000 {
            let text = try String(contentsOf: folder.appending(path: "received"), encoding: .utf8)
            lines = text.split(separator: "\n", omittingEmptySubsequences: false).dropLast().map(String.init)
            if areEnough(lines) { break }
            Thread.sleep(forTimeInterval: 0.02)
        }
        try #require(!lines.isEmpty)
        return lines
    }
}
