import ClusterHarness
import Foundation
import TestSupport
import Testing

extension EndToEnd {
    /// Members that speak TLS to each other, with certificates of an authority of their own.
    @Suite struct MembersWithCertificates {
        /// Three founders and `d`, which is not started yet. Their authority is just being changed from `ours` to `next`, and `c` has a
        /// certificate of an authority below them.
        private func withCertifiedCluster(
            by certificateAuthorities: [String: String] = [:], _ body: (HarnessCluster) async throws -> Void
        ) async throws {
            let certificates = try CertificateFolder()
            for ca in ["ours", "next", "theirs"] { try certificates.makeAuthority(ca) }
            try certificates.makeAuthority("below", signedBy: "next")
            try certificates.join(["ours", "next"], as: "both")
            let certificateAuthorities = ["b": "next", "c": "below"].merging(certificateAuthorities) { $1 }
            var settings = try HarnessCluster.Settings(count: 3)
            settings.spares = 1
            for (name, days) in [("a", 11), ("b", 12), ("c", 13), ("d", 14)] {
                let ca = certificateAuthorities[name] ?? "ours"
                let files = try certificates.issue(
                    name, uri: "quorum://test/node/\(name)", by: ca, trusting: ca == "theirs" ? ca : "both",
                    days: days)
                if name == "c" { try certificates.join(["c", "below"], as: "c") }
                settings.ownFlags[name] = files.flags
            }
            let cluster = try HarnessCluster(settings)
            defer { cluster.tearDown() }
            try await body(cluster)
            withExtendedLifetime(certificates) {}
        }

        private func daysLeft(_ node: HarnessNode) async throws -> Int {
            let samples = try Samples(parsing: try await node.request("/metrics").body)
            let expiry = try #require(samples.value("quorum_tls_certificate_expiry_timestamp_seconds"))
            return Int(((expiry - Date().timeIntervalSince1970) / 86_400).rounded())
        }

        @Test(.needs("openssl")) func theyAgreeElectAnewAndTakeInAnother() async throws {
            try await withCertifiedCluster { cluster in
                try await cluster.startAll()
                for (node, days) in zip(cluster.nodes, [11, 12, 13]) { #expect(try await daysLeft(node) == days) }
                let (leader, newcomer) = (try await cluster.leader(), cluster.node("d"))
                leader.kill()
                _ = try await eventually("a view that shows the old leader down", within: .hangLimit) {
                    try await cluster.serving()?.shows(leader.name, up: false) == true ? true : nil
                }
                try leader.start()
                try await cluster.settled()
                try newcomer.start()
                _ = try await eventually("a view of four", within: .hangLimit) {
                    try await cluster.serving()?.showsUp(["a", "b", "c", "d"]) == true ? true : nil
                }
                let led = try await cluster.leader()
                let follower = cluster.nodes(except: led, newcomer)[0]
                // Until the newcomer has become a voter, no other change is taken.
                try await eventually("d removed", within: .hangLimit, every: .milliseconds(200)) {
                    try await follower.command(["members", "remove", "d"]).status == 0 ? () : nil
                }
                #expect(try await daysLeft(follower) > 10)
            }
        }

        @Test(.needs("openssl")) func aReplacedMemberGetsItsVoteByItselfAndTheOperatorIsToldSo() async throws {
            try await withCertifiedCluster { cluster in
                try await cluster.startAll()
                let leader = try await cluster.leader()
                let (asked, victim) = (cluster.nodes(except: leader)[0], cluster.nodes(except: leader)[1])
                victim.kill()
                try FileManager.default.removeItem(atPath: victim.storagePath)
                try victim.start(["--cluster.join=\(leader.clusterAddress)"], without: ["--cluster.initial-members"])
                let answer = try await eventually("\(victim.name) replaced", within: .hangLimit, every: .milliseconds(200)) {
                    let result = try await asked.command(["members", "replace", victim.name, victim.clusterAddress])
                    return result.status == 0 ? result.text : nil
                }
                #expect(answer.contains("it gets a vote by itself when it has caught up") && !answer.contains("promote"), "\(answer)")
                try await eventually("\(victim.name) a voter", within: .hangLimit, every: .milliseconds(200)) {
                    let lines = try await asked.command(["members", "list"]).text.split(separator: "\n")
                    return lines.contains { $0.hasPrefix("\(victim.name) ") && $0.contains(" voter") } ? () : nil
                }
            }
        }

        /// As a user does it: two commands, the printed flags, and OpenSSL's opinion of the files.
        @Test(.needs("openssl")) func theProgramsOwnCertificatesFormACluster() async throws {
            let folder = try TemporaryFolder.make()
            defer { try? FileManager.default.removeItem(atPath: folder) }
            var settings = try HarnessCluster.Settings(count: 3)
            @discardableResult
            func run(_ words: String...) async throws -> String {
                let process = try NodeProcess(
                    executable: settings.binary, arguments: ["certificates"] + words + ["--folder=\(folder)"],
                    logPath: "\(folder)/\(words.prefix(2).joined()).log")
                guard try await process.waitForEnd(within: .hangLimit) == .exited(0) else { throw HarnessError(process.log) }
                return process.log
            }
            let made = try await run("create-authority", "--cluster.name=test")
            #expect(made.contains("/authority.pem: the CA of cluster test, valid until 20"), "\(made)")
            for name in ["a", "b", "c"] {
                let said = try await run("issue", name, "--address=\(name).example").split(whereSeparator: \.isWhitespace)
                for check in ["sslserver -verify_hostname \(name).example", "sslclient"] {
                    let words = "openssl verify -x509_strict -CAfile \(folder)/authority.pem -purpose \(check) \(folder)/\(name).pem"
                    try await offload { try SystemCommand.run(words.split(separator: " ").map { String($0) }) }
                }
                settings.ownFlags[name] = said.filter { $0.hasPrefix("--cluster.tls-") }.map {
                    String($0).replacing("=", with: "=\(folder)/")
                }
                #expect(settings.ownFlags[name]?.count == 3, "\(said)")
            }
            let cluster = try HarnessCluster(settings)
            defer { cluster.tearDown() }
            try await cluster.startAll()
            for node in cluster.nodes { #expect(try await daysLeft(node) == 365) }
        }

        @Test(.needs("openssl")) func aRenewedCertificateIsPickedUpWithoutARestart() async throws {
            let certificates = try CertificateFolder()
            try certificates.makeAuthority("ours")
            var settings = try HarnessCluster.Settings(count: 1)
            settings.ownFlags["a"] = try certificates.issue("a", uri: "quorum://test/node/a", by: "ours", days: 3).flags
            let cluster = try HarnessCluster(settings)
            defer { cluster.tearDown() }
            try await cluster.startAll()
            let node = cluster.nodes[0]
            #expect(try await daysLeft(node) == 3)
            _ = try certificates.issue("a", uri: "quorum://test/node/a", by: "ours", days: 20)
            _ = try await eventually("the new end", within: .hangLimit) { try await daysLeft(node) == 20 ? true : nil }
            await [node].expectInLog("certificates renewed")
            #expect(!node.log.contains("certificate expires in "), "a fresh certificate needs no reminder")
            withExtendedLifetime(certificates) {}
        }

        @Test(.needs("openssl")) func aStrangersCertificateGetsNobodyIn() async throws {
            try await withCertifiedCluster(by: ["d": "theirs"]) { cluster in
                try await cluster.startAll()
                let newcomer = cluster.node("d")
                try newcomer.start()
                _ = try await eventually("a connection refused for its certificate", within: .hangLimit) {
                    var refused = 0.0
                    for node in cluster.nodes(except: newcomer) {
                        let samples = try Samples(parsing: try await node.request("/metrics").body)
                        refused += samples.value("quorum_transport_rejected_connections_total", ["reason": "certificate"]) ?? 0
                    }
                    return refused > 0 ? true : nil
                }
                let list = try await cluster.nodes[0].command(["members", "list"]).text
                let members = list.split(separator: "\n").compactMap { $0.split(separator: " ").first }
                #expect(!members.contains("d") && members.contains("c"), "\(list)")
                #expect(try await cluster.serving()?.showsUp(["a", "b", "c"]) == true)
                #expect(newcomer.isRunning, "\(newcomer.lastLogLines)")
            }
        }
    }
}
