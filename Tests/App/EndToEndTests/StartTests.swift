import ClusterHarness
import ExporterConfiguration
import Foundation
import Glibc
import ScrapeHistory
import TestSupport
import Testing

extension EndToEnd {
    /// Starts that must fail, and how they say so.
    @Suite struct Start {
        @Test func aStoreOfAnotherMemberOrClusterIsRefusedByItsFile() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                try await cluster.startAll()
                node.kill()
                let before = try contents(of: node.storagePath)
                for flags in [
                    ["--cluster.member=z", "--cluster.initial-members=z=127.0.0.1:\(node.clusterPort)"], ["--cluster.name=other"],
                ] {
                    let refused = try await run(node, flags)
                    #expect(refused.ending != .exited(0))
                    #expect(refused.errors.count == 1, "\(refused.lines)")
                    #expect(refused.errors.first?.contains(node.storagePath + "/") == true, "\(refused.lines)")
                    #expect(try contents(of: node.storagePath) == before)
                }
                try node.start()
                try await cluster.settled()
            }
        }

        @Test func aClusterOfOneIsNotTurnedIntoAnotherByAFlag() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                try await cluster.startAll()
                node.kill()
                let members = "\(node.name)=127.0.0.1:\(node.clusterPort),other=127.0.0.1:1"
                let refused = try await run(node, ["--cluster.initial-members=\(members)"])
                #expect(refused.ending == .exited(2))
                let line = refused.lines.first { $0.contains("has been a cluster of its own") }
                #expect(line?.contains("--cluster.join") == true, "\(refused.lines)")
                try node.start()
                try await cluster.settled()
            }
        }

        @Test func allMistakesOfAStartAreListedAtOnce() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let refused = try await run(
                    node, ["--raft.election-timeout=soon", "--web.max-requests=-1", "--no-such-flag=1", "--cluster.listen-address=nowhere"])
                #expect(refused.ending == .exited(2))
                for flag in ["--raft.election-timeout", "--web.max-requests", "--no-such-flag", "--cluster.listen-address"] {
                    #expect(refused.lines.contains { $0.contains(flag) }, "\(flag) in \(refused.lines)")
                }
                #expect(!FileManager.default.fileExists(atPath: node.storagePath), "a start with mistakes makes no folder")
            }
        }

        @Test func aNodeThatStartsAloneSaysWhomItWaitsForAndWhy() async throws {
            try await withCluster(of: 3) { cluster in
                let (node, absent, stranger) = (cluster.nodes[0], cluster.nodes[1], cluster.nodes[2])
                // A store belongs to one cluster.
                try stranger.start(["--cluster.name=other", "--storage.path=\(cluster.folder)/other"])
                try node.start()
                _ = try await eventually("a line in the log", within: .hangLimit) {
                    node.log.split(separator: "\n").first {
                        $0.contains("waiting for b (connection refused), c (belongs to another cluster")
                    }
                }
                let status = try await node.command(["status"])
                #expect(status.text.contains("a waits for b (connection refused) and c (belongs to another cluster"), "\(status.text)")
                let members = try await node.command(["members", "list"])
                #expect(members.status == 1 && members.text.contains("a belongs to no cluster yet"), "\(members.text)")
                stranger.kill()
                for other in [absent, stranger] { try other.start() }
                try await cluster.settled()
                #expect(try await !node.command(["status"]).text.contains("waits"))
            }
        }

        @Test(arguments: [false, true])
        func aBusyPortEndsTheStartWithALineThatNamesTheAddress(theClusters: Bool) async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                let port = theClusters ? node.clusterPort : node.webPort
                let listener = try Listener(port: port)
                defer { listener.close() }
                let refused = try await run(node, [])
                #expect(refused.ending != .exited(0))
                #expect(refused.errors.count == 1, "\(refused.lines)")
                #expect(refused.errors.first?.contains("127.0.0.1:\(port)") == true, "\(refused.lines)")
                #expect(refused.errors.first?.contains("the address is in use") == true, "\(refused.lines)")
                // An address that is set aside for documentation.
                let foreign = "--\(theClusters ? "cluster" : "web").listen-address=192.0.2.1:\(port)"
                let elsewhere = try await run(node, [foreign, "--cluster.allow-plaintext"])
                #expect(elsewhere.errors.first?.contains("the address is not this machine's") == true, "\(elsewhere.lines)")
                #expect(!refused.lines.contains { $0.contains("Cannot schedule tasks") }, "\(refused.lines)")
            }
        }

        @Test func listsOfInitialMembersThatDifferAreNamedOnTheOtherNodes() async throws {
            try await withCluster(of: 3) { cluster in
                let (founder, listed, missing) = (cluster.nodes[0], cluster.nodes[1], cluster.nodes[2])
                try founder.start(["--cluster.initial-members=a=\(founder.clusterAddress),b=\(listed.clusterAddress)"])
                try listed.start()
                try missing.start()
                _ = try await eventually("a warning", within: .hangLimit) {
                    listed.log.contains("the cluster was bootstrapped without c") && missing.log.contains("waiting for a (it ")
                        ? true : nil
                }
            }
        }

        @Test func aSocketThatIsTakenEndsTheStartAndStaysItsOwners() async throws {
            try await withCluster(of: 1, spares: 1) { cluster in
                try await cluster.startAll()
                let (owner, other) = (cluster.nodes[0], cluster.nodes[1])
                let path = owner.storagePath + "/admin.sock"
                let refused = try await run(other, ["--admin.socket=\(path)"])
                #expect(refused.ending == .exited(1))
                #expect(refused.errors.count == 1, "\(refused.lines)")
                let reason = "cannot listen on \(path): another process listens there"
                #expect(refused.errors.first?.contains(reason) == true, "\(refused.lines)")
                #expect(try await owner.command(["members", "list"]).status == 0)
            }
        }

        @Test func aFileForTLSThatIsNoneEndsTheStartInOneLine() async throws {
            try await withCluster(of: 1) { cluster in
                let node = cluster.nodes[0]
                try Data("no PEM".utf8).write(to: URL(filePath: cluster.folder + "/bad.pem"))
                let flags = ["certificate", "key", "authority"].map { "--cluster.tls-\($0)=\(cluster.folder)/bad.pem" }
                let refused = try await run(node, flags)
                #expect(refused.ending == .exited(2))
                #expect(refused.errors.count == 1, "\(refused.lines)")
                #expect(refused.errors.first?.contains("bad.pem") == true, "\(refused.lines)")
            }
        }

        /// Every option that names a file or a folder, with a place where there can be none.
        @Test(.needs("openssl")) func anOptionWhoseFileCannotBeUsedEndsTheStartWithItsPath() async throws {
            let certificates = try CertificateFolder()
            try certificates.makeAuthority("ours")
            let files = try certificates.issue("a", uri: "quorum://test/node/a", by: "ours")
            try await withCluster(of: 1, flags: files.flags) { cluster in
                let node = cluster.nodes[0]
                // A node only watches the expiry of `setup.certificate`, and warns if it cannot.
                let options = OptionTable.all.filter { ["FILE", "DIRECTORY"].contains($0.placeholder) && $0.key != "setup.certificate" }
                #expect(options.count >= 8)
                for option in options {
                    // A file is no folder.
                    let place = files.certificate + "/" + option.key
                    let refused = try await run(node, ["\(option.flag)=\(place)"])
                    #expect(refused.ending == .exited(1) || refused.ending == .exited(2), "\(option.key): \(refused)")
                    #expect(refused.lines.contains { $0.contains(place) }, "\(option.key): \(refused.lines)")
                }
            }
            withExtendedLifetime(certificates) {}
        }

        @Test func aNodeWithAWipedDiskIsRefusedAndDisturbsNobody() async throws {
            try await withWatchedTrio { cluster, watch in
                let leader = try await cluster.leader()
                let victim = cluster.nodes(except: leader)[0]
                let others = cluster.nodes(except: victim).map(\.name)
                let term = try #require(watch.observations.last { $0.view != nil }?.view?.term)
                victim.kill()
                try FileManager.default.removeItem(atPath: victim.storagePath)
                let started = ContinuousClock.now
                try victim.start()
                try await expectRefusals(at: leader)
                await [victim].expectInLog("members remove \(victim.name)")
                await pause(until: started + .seconds(4))
                let after = watch.observations(askedAfter: started)
                expectNone(after.compactMap { $0.node == victim.name && $0.view != nil ? "\(victim.name) served a view" : nil })
                expectNone(after.compactMap { $0.node == victim.name && $0.picture?.clusterID != nil ? "a second cluster" : nil })
                let last = try #require(after.last { $0.view != nil }?.view)
                #expect(last.term == term, "the leader changed")
                #expect(last.members[victim.name]?.isUp == false)
                #expect(last.members.count == 3)
                expectNone(HistoryChecks.neverDown(others, in: after))
                if victim.isRunning { #expect(try await victim.request("/-/ready").status == 503) }
            }
        }

        /// The node counts connections of a member that is not the one it knows by that name.
        private func expectRefusals(at node: HarnessNode) async throws {
            _ = try await eventually("refused connections at \(node.name)", within: .hangLimit) {
                let samples = try Samples(parsing: try await node.request("/metrics").body)
                let count = samples.value("quorum_transport_rejected_connections_total", ["reason": "incarnation"]) ?? 0
                return count > 0 ? true : nil
            }
        }

        /// How a start ended, and what it wrote.
        private struct Refusal {
            let ending: NodeProcess.Ending
            let lines: [String]

            var errors: [String] { lines.filter { $0.contains(" level=error ") } }
        }

        private func run(_ node: HarnessNode, _ flags: [String]) async throws -> Refusal {
            let already = (try? String(contentsOfFile: node.logPath, encoding: .utf8))?.count ?? 0
            let process = try node.start(flags)
            let ending = try await process.waitForEnd(within: .hangLimit)
            return Refusal(ending: ending, lines: process.log.dropFirst(already).split(separator: "\n").map { String($0) })
        }

        private func contents(of folder: String) throws -> [String: Data] {
            try FileManager.default.contentsOfDirectory(atPath: folder).reduce(into: [:]) { found, name in
                // What a killed process leaves of its socket is not part of the store.
                guard name != "admin.sock" else { return }
                found[name] = try Data(contentsOf: URL(filePath: folder + "/" + name))
            }
        }
    }
}

/// Somebody who has a port already.
private struct Listener {
    private let descriptor: CInt

    init(port: UInt16) throws {
        descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        unsafe inet_pton(AF_INET, "127.0.0.1", &address.sin_addr)
        let result = unsafe withUnsafePointer(to: address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard result == 0, listen(descriptor, 1) == 0 else { throw HarnessError("cannot take port \(port)") }
    }

    func close() { _ = Glibc.close(descriptor) }
}
