import ClusterHarness
import Foundation
import TestSupport
import Testing

extension EndToEnd {
    /// A web port with TLS, clients' certificates and passwords, as a real Prometheus and curl find it.
    @Suite(.serialized) struct SecuredWeb {
        /// Hashes of "secret" and "other".
        private static let secret = "$2y$10$abcdefghijklmnopqrstuuqflPDzB6gcMhKa1rZqKiun2YGL5sa2u"
        private static let other = "$2y$04$abcdefghijklmnopqrstuu0HtfOlPbTiymk5tcV.3TsFPDd3SYZqu"

        @Test(.needs("/usr/bin/curl", "prometheus", "openssl")) func aRealPrometheusScrapesWithCertificateAndPassword()
            async throws
        {
            try await withCluster(of: 1) { cluster in
                let certificates = try CertificateFolder()
                try certificates.makeAuthority("web")
                let server = try certificates.issue("server", uri: "web://server", names: ["IP:127.0.0.1"], by: "web")
                let client = try certificates.issue("client", uri: "web://client", by: "web")
                let stranger = try certificates.issue("stranger", uri: "web://stranger", by: "web")
                let node = cluster.nodes[0]
                let port = SecuredPort(node: node, client: client, path: cluster.folder + "/web.yml")
                try port.write(server, passwordHash: Self.secret)
                try node.start(["--web.config.file=\(port.path)"])
                try await port.waitForStatus("200", password: "secret")
                #expect(try await port.status(password: "other") == "401")
                #expect(try await port.status(password: nil) == "401")
                #expect(try await port.status(password: "secret", showsCertificate: false) == "000")
                let other = SecuredPort(node: node, client: stranger, path: port.path)
                #expect(try await other.status(password: "secret") == "000", "its certificate has none of the allowed names")
                let plain = try await node.request("/metrics")
                #expect(plain.status == 400)
                #expect(plain.text == "Client sent an HTTP request to an HTTPS server.\n")
                #expect(try await port.answer("/http_sd", password: "secret").contains("\"__scheme__\":\"https\""))
                #expect(try await node.command(["members", "list"]).status == 0, "the admin socket needs neither")
                #expect(try await node.command(["check-config", "--web.config.file=\(port.path)"]).status == 0)

                try await port.expectScrapes(folder: cluster.folder)
                let metric = "quorum_web_certificate_expiry_timestamp_seconds"
                let expiry = try Samples(parsing: Array(try await port.answer("/metrics", password: "secret").utf8)).value(metric)
                #expect(((try #require(expiry) - Date().timeIntervalSince1970) / 86_400).rounded() == 10)

                try port.write(server, passwordHash: Self.other)
                try await port.waitForStatus("200", password: "other")
                #expect(try await port.status(password: "secret") == "401")
                // A certificate with the key of another one: named in the log, and without effect.
                try port.write(server, key: client.key, passwordHash: Self.secret)
                try await eventually("a log line about the file", within: .hangLimit) {
                    node.log.contains("\(port.path):3:") && node.log.contains("does not belong to the certificate") ? () : nil
                }
                #expect(try await port.status(password: "other") == "200")
                let check = try await node.command(["check-config", "--web.config.file=\(port.path)"])
                #expect(check.status == 2)
                #expect(check.text.contains("\(client.key) does not belong to the certificate in \(server.certificate)"), "\(check.text)")
                withExtendedLifetime(certificates) {}
            }
        }
    }
}

/// A node's port behind a web file, and a client with a certificate.
private struct SecuredPort {
    let node: HarnessNode
    let client: CertificateFolder.Files
    /// The web file.
    let path: String

    func write(_ server: CertificateFolder.Files, key: String? = nil, passwordHash: String) throws {
        let text = """
            tls_server_config:
              cert_file: \(server.certificate)
              key_file: \(key ?? server.key)
              client_auth_type: RequireAndVerifyClientCert
              client_ca_file: \(server.ca)
              client_allowed_sans: [web://client]
            basic_auth_users:
              prometheus: \(passwordHash)
            """
        try Data(text.utf8).write(to: URL(filePath: path))
    }

    /// The status of a request by curl; 000 without an answer.
    func status(password: String?, showsCertificate: Bool = true) async throws -> String {
        let arguments = ["--output", "/dev/null", "--write-out", "%{http_code}"]
        return try await curl("/metrics", password, showsCertificate, arguments)
    }

    func answer(_ page: String, password: String) async throws -> String { try await curl(page, password, true, []) }

    func waitForStatus(_ status: String, password: String) async throws {
        try await eventually("\(status) with \(password)", within: .hangLimit, every: .milliseconds(200)) {
            try await self.status(password: password) == status ? () : nil
        }
    }

    private func curl(_ page: String, _ password: String?, _ showsCertificate: Bool, _ more: [String]) async throws -> String {
        var arguments = ["--silent", "--max-time", "10", "--cacert", client.ca] + more
        if showsCertificate { arguments += ["--cert", client.certificate, "--key", client.key] }
        if let password { arguments += ["--user", "prometheus:\(password)"] }
        return try await Tool.run("/usr/bin/curl", arguments + ["https://127.0.0.1:\(node.webPort)\(page)"]).text
    }

    /// Lets a Prometheus scrape the port until it has the node's metrics.
    func expectScrapes(folder: String) async throws {
        let port = try FreePorts.take(1)[0]
        let text = """
            global: {scrape_interval: 1s, scrape_timeout: 1s}
            scrape_configs:
            - job_name: quorum
              scheme: https
              tls_config: {ca_file: \(client.ca), cert_file: \(client.certificate), key_file: \(client.key)}
              basic_auth: {username: prometheus, password: secret}
              static_configs: [{targets: ["127.0.0.1:\(node.webPort)"]}]
            """
        try Data(text.utf8).write(to: URL(filePath: folder + "/secured.yml"))
        let prometheus = try NodeProcess(
            executable: try Programs.require("prometheus"),
            arguments: [
                "--config.file=\(folder)/secured.yml", "--storage.tsdb.path=\(folder)/secured", "--web.listen-address=127.0.0.1:\(port)",
            ], logPath: folder + "/secured.log")
        defer { prometheus.killAndWait() }
        do {
            try await eventually("the node's metrics in Prometheus", within: .hangLimit, every: .milliseconds(300)) {
                let page = "/api/v1/query?query=quorum_build_info"
                let answer = try? await offload { try HTTPClient.request(port: port, path: page, timeout: .hangLimit) }
                return answer?.text.contains("\"__name__\":\"quorum_build_info\"") == true ? () : nil
            }
        } catch {
            throw HarnessError("\(error): \(prometheus.log)")
        }
    }
}
