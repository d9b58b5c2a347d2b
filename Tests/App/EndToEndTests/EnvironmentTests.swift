import ClusterHarness
import Foundation
import Glibc
import TestSupport
import Testing

extension EndToEnd {
    /// What a node finds around it at its start.
    @Suite struct Environment {
        @Test(arguments: ["./data", "a", ".", "x//y/"]) func aStorageFolderMayHaveAnyPath(path: String) async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let folder = cluster.folder + "/work"
                try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
                let flags = node.arguments.filter { !$0.hasPrefix("--storage.path=") } + ["--storage.path=\(path)"]
                let process = try node.startByShell("cd '\(folder)' && exec \"$@\"", ["serve"] + flags)
                defer { process.killAndWait() }
                try await cluster.expectView(of: node)
                #expect(FileManager.default.fileExists(atPath: "\(folder)/\(path)/quorum.sqlite"))
                guard path == "./data" else { return }
                // The default folder: commands find the node without a flag.
                for command in ["status", "members", "maintenance"] {
                    let result = try await Tool.run("/bin/sh", ["-c", "cd \(folder) && exec \(try Binary.locate()) \(command)"])
                    #expect(result.status == 0, "\(command): \(result.text)")
                }
            }
        }

        /// In a plain chroot, for example.
        @Test(.enabled(if: Privileges.mayMount, "needs root that may mount"))
        func withoutProcTheArgumentsCountAndANodeSaysWhatIsMissing() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let folder = cluster.folder + "/work"
                try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
                let script = """
                    cd '\(folder)' && exec unshare --mount bash -c 'umount --lazy /proc && ! test -e /proc/self && exec "$@"' bash "$@"
                    """
                let version = try node.startByShell(script, ["--version"])
                #expect(try await version.waitForEnd(within: .hangLimit) == .exited(0))
                #expect(version.log.starts(with: /\d+\.\d+\.\d+/), "\(version.log)")
                for arguments in [["serve"] + node.arguments, []] {
                    let process = try node.startByShell(script, arguments)
                    #expect(try await process.waitForEnd(within: .hangLimit) == .exited(2))
                    #expect(process.log.contains("mount -t proc proc /proc"), "\(process.log)")
                }
                #expect(try FileManager.default.contentsOfDirectory(atPath: folder).isEmpty, "a default node was started")
                #expect(!FileManager.default.fileExists(atPath: node.storagePath))
            }
        }

        @Test(.needs("openssl")) func aCheckOfTheConfigurationFindsWhatAStartWould() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let certificates = try CertificateFolder()
                try certificates.makeAuthority("ours")
                let files = try certificates.issue("a", uri: "quorum://test/node/a", by: "ours")
                let foreign = try certificates.issue("b", uri: "quorum://test/node/b", by: "ours")
                let base = ["check-config", "--cluster.name=test"]
                let good = try await node.command(base + ["--cluster.member=a"] + files.flags)
                #expect(good.status == 0 && good.text == "ok: member a of test bootstraps a cluster of its own\n", "\(good.text)")
                #expect(!FileManager.default.fileExists(atPath: node.storagePath), "a check makes no store")
                let bad = try await node.command(base + ["--cluster.member=a"] + foreign.flags)
                #expect(bad.status == 2)
                #expect(bad.text.contains(foreign.certificate), "\(bad.text)")

                try await cluster.startAll()
                #expect(try await node.command(base + ["--cluster.member=a"]).status == 0, "the node runs")
                node.kill()
                let other = try await node.command(base + ["--cluster.member=z"] + foreign.flags)
                #expect(other.status == 2)
                #expect(other.text.split(separator: "\n").count == 2, "\(other.text)")
                try node.start()
                try await cluster.settled()
            }
        }
    }
}

extension EndToEnd.Environment {
    /// Each row would otherwise end the start, or worse, not end it.
    @Test(.needs("openssl")) func aStartRefusesWhatACheckFindsInTheSameWords() async throws {
        try await withCluster(of: 1) { cluster in
            let node = cluster.nodes[0]
            let certificates = try CertificateFolder()
            for ca in ["ours", "theirs"] { try certificates.makeAuthority(ca) }
            let own = try certificates.issue("a", uri: "quorum://test/node/a", by: "ours")
            let foreign = try certificates.issue("f", uri: "quorum://test/node/a", by: "theirs", trusting: "ours")
            let web = cluster.folder + "/web.yml"
            try Data("tls_server_config:\n  cert_file: \(own.certificate)\n  key_file: \(foreign.key)".utf8).write(to: URL(filePath: web))
            let wrongKey = ["--cluster.tls-certificate=\(own.certificate)", "--cluster.tls-key=\(foreign.key)", own.flags[2]]
            let rows: [(flags: [String], words: [String])] = [
                (foreign.flags, ["\(foreign.certificate): ", "was not issued by the CA in \(foreign.ca)"]),
                (wrongKey, ["\(foreign.key): ", "does not belong to the certificate in \(own.certificate)"]),
                (["--web.config.file=\(web)"], ["\(foreign.key) does not belong to the certificate in \(own.certificate)"]),
                (["--admin.socket=\(cluster.folder)/none/socket"], ["--admin.socket: ", "is in a directory that does not exist"]),
                (["--debug.record=\(cluster.folder)/none/record"], ["--debug.record: ", "is in a directory that does not exist"]),
                (["--web.listen-address=192.0.2.1:1"], ["192.0.2.1:1: the address is not this machine's"]),
                (
                    ["--storage.path=/proc/x"],
                    ["--storage.path: ", getuid() == 0 ? "cannot be created in /proc" : "cannot be written: /proc"]
                ),
            ]
            for (flags, words) in rows {
                let names = flags.map { $0.prefix { $0 != "=" } }
                let all = node.arguments.filter { flag in !names.contains(flag.prefix { $0 != "=" }) } + flags
                for command in ["check-config", "serve"] {
                    let process = try node.startByShell("exec \"$@\"", [command] + all)
                    defer { process.killAndWait() }
                    #expect(try await process.waitForEnd(within: .hangLimit) == .exited(2), "\(command) \(flags)")
                    for word in words { #expect(process.log.contains(word), "\(command) \(process.log)") }
                }
                #expect(!FileManager.default.fileExists(atPath: node.storagePath), "\(flags): a start with mistakes makes no folder")
            }
            withExtendedLifetime(certificates) {}
        }
    }
}

extension HarnessCluster {
    /// Waits until a node that was started by a shell serves a view in which it is up.
    func expectView(of node: HarnessNode) async throws {
        do {
            _ = try await eventually("a view of \(node.name)", within: .hangLimit) {
                let samples = try (try? await node.request("/metrics")).map { try Samples(parsing: $0.body) }
                return samples?.value("quorum_member_up", ["member": node.name]) == 1 ? true : nil
            }
        } catch {
            throw HarnessError("\(error); \(logs)")
        }
    }
}
