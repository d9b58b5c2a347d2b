import ClusterHarness
import Foundation
import TestSupport
import Testing

extension EndToEnd {
    /// Every password and token here contains `hunter`.
    @Suite struct Credentials {
        @Test func noErrorRepeatsThem() async throws {
            try await withCluster(of: 1) { cluster in
                let (node, path) = (cluster.nodes[0], cluster.folder + "/file.yml")
                func refused(_ arguments: [String], file: String = "") async throws {
                    try file.write(toFile: path, atomically: true, encoding: .utf8)
                    let result = try await node.command(arguments)
                    #expect(result.status != 0 && !result.text.isEmpty && !result.text.contains("hunter"), "\(result.text)")
                }
                for url in ["http://me:hunter@127.0.0.1/", "me:hunter/ #\(String(repeating: "hunter", count: 30))@127.0.0.1:1"] {
                    let list = "- targets: ['\(url)']\n- targets: '\(url)'\n- '\(url)': 1"
                    try await refused(["check-config", "--watch.file=\(path)"], file: list)
                    try await refused(["watch", "apply", path], file: list)
                    try await refused(["check-config", "--config.file=\(path)"], file: "web.external-url: '\(url)'\n'\(url)': 1")
                    try await refused(["check-config", "--cluster.join=\(url)", "--watch.file=\(url)", url])
                    for command in [[], ["watch", "list", "--url"], ["watch", "apply"], ["status"]] { try await refused(command + [url]) }
                }
                let web = "basic_auth_users: {me: 'hunter:2'}\ntls_server_config: {key_file: 'BEGIN PRIVATE KEY hunter'}"
                try await refused(["check-config", "--web.config.file=\(path)"], file: web)
            }
        }

        @Test(.needs("/usr/bin/curl")) func aRunningNodeShowsNone() async throws {
            // Responds with 503 only to a probe that still has its token.
            let server = try LocalListener { connection in
                let hasToken = String(decoding: LocalListener.receive(from: connection), as: UTF8.self).contains("?token=hunter ")
                LocalListener.send(Array("HTTP/1.1 \(hasToken ? 503 : 401) No\r\nContent-Length: 0\r\n\r\n".utf8), to: connection)
            }
            defer { server.stop() }
            try await withCluster(of: 1) { cluster in
                let (node, path, host) = (cluster.nodes[0], cluster.folder + "/targets.yml", "127.0.0.1:\(server.port)")
                let url = "http://me:hunter@\(host)/"
                let list = "- targets: ['http://\(host)/?token=hunter']\n  labels: {member: web, runbook: 'http://wiki/?api_key=hunter'}"
                try list.write(toFile: path, atomically: true, encoding: .utf8)
                try node.start(["--watch.file=\(path)", "--watch.interval=1s", "--log.level=debug"])
                var shown = try await eventually("web down", within: .hangLimit) { () -> String? in
                    let text = (try? await node.request("/metrics"))?.text ?? ""
                    return text.contains("status 503") ? text : nil
                }
                #expect(shown.contains("?api_key=xxxxx"))
                #expect(try await node.command(["maintenance", "on", "web", "--for=1h", "--reason=see \(url)"]).status == 0)
                let body = #"{"targets":[{"name":"x","address":"\#(url)","probe":"http","labels":{}}]}"#
                let post = try NodeProcess(
                    executable: "/usr/bin/curl",
                    arguments: ["-s", "--unix-socket", node.storagePath + "/admin.sock", "-d", body, "http://localhost/api/v1/targets"],
                    logPath: cluster.folder + "/curl")
                _ = try await post.waitForEnd(within: .hangLimit)
                #expect(post.log.contains("bad_request"), "\(post.log)")
                try "- targets: ['\(url)']".write(toFile: path, atomically: true, encoding: .utf8)
                try await eventually("the error in the log", within: .hangLimit) { node.log.contains("\(path):1:13") ? () : nil }
                for route in ["/metrics", "/api/v1/status", "/api/v1/targets", "/api/v1/events"] {
                    shown += try await node.request(route).text
                }
                let leaks = (shown + post.log + node.log).split(separator: "\n").filter { $0.contains("hunter") }
                #expect(leaks.isEmpty)
            }
        }
    }
}
