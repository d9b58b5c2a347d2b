import ClusterHarness
import Foundation

/// nginx in the place of a Prometheus that has one blackbox job. The job's only target is this server.
final class ImportedTarget {
    let url: String
    private let folder: String
    private let watchdog: Watchdog
    private let server: NodeProcess

    init() throws {
        folder = try TemporaryFolder.make()
        watchdog = try Watchdog(folder: folder)
        let address: String = "127.0.0.1:\(try FreePorts.take(1)[0])"
        url = "http://\(address)"
        let response: String = """
            {"status":"success","data":{"activeTargets":[{"labels":{"instance":"\(address)","job":"web"},"scrapePool":"web",\
            "scrapeUrl":"http://127.0.0.1:9115/probe?module=tcp_connect&target=\(address)","scrapeInterval":"5s","scrapeTimeout":"2s"}]}}
            """
        let configuration: String = """
            daemon off; master_process off; pid nginx.pid; events {}
            http {
                access_log off;
                client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                server { listen \(address); location = /api/v1/targets { return 200 '\(response)'; } }
            }
            """
        try Data(configuration.utf8).write(to: URL(filePath: "\(folder)/nginx.conf"))
        server = try NodeProcess(
            executable: "/usr/bin/env", arguments: ["nginx", "-e", "stderr", "-p", folder, "-c", "nginx.conf"], logPath: "\(folder)/log")
        watchdog.watch(server.pid)
    }

    func tearDown() {
        server.killAndWait()
        try? FileManager.default.removeItem(atPath: folder)
        watchdog.dismiss()
    }
}
