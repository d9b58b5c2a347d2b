import ClusterHarness
import Foundation
import TestSupport
import Testing

extension EndToEnd {
    @Suite struct ServiceDiscovery {
        /// Prometheus asks only a. The others share a proxy, and no two nodes have the same telemetry path.
        @Test(.needs("prometheus")) func prometheusScrapesEachNodeAtItsOwnPath() async throws {
            try await withCluster(of: 3) { cluster in
                let (a, b, c) = (cluster.node("a"), cluster.node("b"), cluster.node("c"))
                let proxy = try proxy(["/b": b.webPort, "/node%20c": c.webPort])
                defer { proxy.stop() }
                try a.start(["--web.telemetry-path=/of-a"])
                try b.start(["--web.external-url=http://127.0.0.1:\(proxy.port)/b/"])
                try c.start(["--web.external-url=http://127.0.0.1:\(proxy.port)/node%20c", "--web.telemetry-path=/of/c"])
                let (port, file) = (try FreePorts.take(1)[0], cluster.folder + "/prometheus.yml")
                try """
                scrape_configs:
                  - job_name: quorum
                    scrape_interval: 2s
                    http_sd_configs: [{url: "http://127.0.0.1:\(a.webPort)/http_sd", refresh_interval: 1s}]
                """.write(toFile: file, atomically: true, encoding: .utf8)
                let prometheus = try NodeProcess(
                    executable: try Programs.require("prometheus"),
                    arguments: ["--config.file=\(file)", "--storage.tsdb.path=\(file).data", "--web.listen-address=127.0.0.1:\(port)"],
                    logPath: file + ".log")
                defer { prometheus.killAndWait() }
                try await eventually("three instances", within: .hangLimit, every: .milliseconds(200)) { () -> Void? in
                    let query = "/api/v1/query?query=count(count(quorum_node_info)by(instance))"
                    let response = try? await offload { try HTTPClient.request(port: port, path: query) }
                    return response?.text.contains(#","3"]"#) == true ? () : nil
                }
                c.kill()
                try await eventually("c down", within: .hangLimit) { a.log.contains("c is down") ? () : nil }
                #expect(try await a.request("/http_sd").text.contains("/node c/of/c"), "a node that is down keeps its path")
            }
        }

        /// A reverse proxy that chooses a port by the prefix of the path, and strips the prefix.
        private func proxy(_ ports: [String: UInt16]) throws -> LocalListener {
            try LocalListener { connection in
                let request = String(decoding: LocalListener.receive(from: connection), as: UTF8.self)
                guard let path = request.split(separator: " ").dropFirst().first,
                    let (prefix, port) = ports.first(where: { path.hasPrefix($0.key + "/") })
                else { return }
                let forwarded = "GET \(path.dropFirst(prefix.count)) HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"
                LocalListener.send((try? LocalListener.ask(port: port, Array(forwarded.utf8))) ?? [], to: connection)
            }
        }
    }
}
