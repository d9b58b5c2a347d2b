import ClusterHarness
import Foundation
import Glibc
import TestSupport
import Testing

extension EndToEnd {
    /// A configuration that changes while the node runs.
    @Suite(.serialized) struct Reload {
        @Test func hangingUpReloadsAndEndsNothing() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let file = cluster.folder + "/quorum.yml"
                try write("log.level: info\n", to: file)
                let process = try node.start(["--config.file=\(file)"])
                try await cluster.settled()
                #expect(try await successful(node) == 1)

                try write("log.level: info\nweb.max-requests: 7\n", to: file)
                node.signal(SIGHUP)
                _ = try await eventually("the reload", within: .hangLimit) {
                    node.log.contains("take effect after a restart: web.max-requests") ? true : nil
                }
                try write("log.level: loud\nweb.max-requests: many\n", to: file)
                node.signal(SIGHUP)
                _ = try await eventually("the refused reload", within: .hangLimit) { try await successful(node) == 0 ? true : nil }
                for mistake in ["quorum.yml:1:12: log.level: ", "quorum.yml:2:19: web.max-requests: "] {
                    await [node].expectInLog(mistake)
                }
                #expect(process.ending == nil)
            }
        }

        @Test func aRequestReloadsOnlyWhereItIsAllowed() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                for (flags, status, text) in [([], 403, "--web.enable-lifecycle"), (["--web.enable-lifecycle"], 200, "reloaded")] {
                    try node.start(flags)
                    try await cluster.settled()
                    let response = try await node.request("/-/reload", method: "POST")
                    #expect(response.status == status)
                    #expect(String(decoding: response.body, as: UTF8.self).contains(text))
                    #expect(try await node.request("/-/reload").status == 405)
                    node.kill()
                }
            }
        }

        /// Every file that a node reads, with a web port and members' connections that speak TLS.
        @Test(.needs("/usr/bin/curl", "/usr/bin/openssl", "openssl")) func aReloadNamesTheFileThatCannotBeUsedAndSucceedsOnceItIsRepaired()
            async throws
        {
            let certificates = try CertificateFolder()
            try certificates.makeAuthority("ours")
            func issueAll() throws -> (member: CertificateFolder.Files, web: CertificateFolder.Files) {
                (
                    try certificates.issue("a", uri: "quorum://test/node/a", by: "ours"),
                    try certificates.issue("web", uri: "web://a", names: ["IP:127.0.0.1"], by: "ours")
                )
            }
            let (member, web) = try issueAll()
            try await withCluster(of: 1, flags: member.flags) { cluster in
                let (node, file, webFile) = (cluster.nodes[0], cluster.folder + "/quorum.yml", cluster.folder + "/web.yml")
                try write("log.level: info\nweb.config.file: \(webFile)\n", to: file)
                try write("tls_server_config: {cert_file: \(web.certificate), key_file: \(web.key)}\n", to: webFile)
                try node.start(["--config.file=\(file)"])
                try await eventually("an answer", within: .hangLimit) { try await ask(node, "/-/ready").hasSuffix("200") ? () : nil }

                for path in [file, webFile, web.certificate, web.key, member.certificate, member.key, member.ca] {
                    let content = try String(contentsOfFile: path, encoding: .utf8)
                    try write("none", to: path)
                    let refused = try await ask(node, "/-/reload", "--request", "POST")
                    #expect(refused.hasSuffix("500") && (refused.contains(path) || refused.contains(webFile)), "\(path): \(refused)")
                    #expect(try await ask(node, "/metrics").contains("\nquorum_config_last_reload_successful 0\n"), "\(path)")
                    try write(content, to: path)
                    let repaired = try await ask(node, "/-/reload", "--request", "POST")
                    #expect(repaired.hasSuffix("200"), "\(path): \(repaired)")
                    #expect(try await ask(node, "/metrics").contains("\nquorum_config_last_reload_successful 1\n"), "\(path)")
                }

                let renewed = try issueAll()
                #expect(try await ask(node, "/-/reload", "--request", "POST").hasSuffix("200"))
                for (address, files) in [(node.clusterAddress, renewed.member), ("127.0.0.1:\(node.webPort)", renewed.web)] {
                    let shown = try await Tool.run("/usr/bin/openssl", ["s_client", "-connect", address]).text
                    #expect(shown.contains(try String(contentsOfFile: files.certificate, encoding: .utf8)), "\(address): \(shown)")
                }
            }
            withExtendedLifetime(certificates) {}
        }

        /// - Returns: the answer at the admin socket, with its status behind it.
        private func ask(_ node: HarnessNode, _ path: String, _ more: String...) async throws -> String {
            let socket = ["--silent", "--unix-socket", node.storagePath + "/admin.sock", "--write-out", "%{http_code}"]
            return try await Tool.run("/usr/bin/curl", socket + more + ["http://localhost\(path)"]).text
        }

        private func successful(_ node: HarnessNode) async throws -> Double? {
            try Samples(parsing: try await node.request("/metrics").body).value("quorum_config_last_reload_successful")
        }

        private func write(_ text: String, to path: String) throws { try Data(text.utf8).write(to: URL(filePath: path)) }
    }
}
