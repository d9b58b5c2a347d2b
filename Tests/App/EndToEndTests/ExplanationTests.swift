import ClusterHarness
import Foundation
import RaftCore
import StatusDocuments
import TestSupport
import Testing
import WireFormat

extension EndToEnd {
    /// Why two nodes do not come together, in the words that an operator reads.
    @Suite struct Explanations {
        @Test func everyMemberThatDoesNotAnswerRightHasItsReason() async throws {
            let peers = [
                ("b", nil, "connection refused"),
                ("c", try peer(says: [], staysOpen: true), "something listens there and says no hello within 2000 ms"),
                ("d", try peer(says: []), "closed by the peer"),
                ("e", try peer(says: Array("ABCD".utf8)), "a frame of 1094861636 bytes, allowed are 16384"),
                (
                    "f", try peer(says: greeting("f", cluster: "other")),
                    #"belongs to another cluster: member of cluster "other", this is "test""#
                ),
                ("g", try peer(says: greeting("x")), #""x" responds where "g" was dialled"#),
            ]
            defer { for (_, peer, _) in peers { peer?.stop() } }
            try await expectReasons(peers.map { ($0, $1?.port ?? 1, $2) }, flags: []) { _ in
                // The connection to the silent one is closed, and another one follows.
                try await eventually("another dial", within: .hangLimit) { peers[1].1.flatMap { $0.ended >= 2 ? () : nil } }
            }
        }

        @Test(.needs("/usr/bin/openssl", "openssl")) func everyCertificateThatIsRefusedHasItsReason() async throws {
            let certificates = try CertificateFolder()
            for name in ["ours", "theirs"] { try certificates.makeAuthority(name) }
            let own = try certificates.issue("a", uri: "quorum://test/node/a", by: "ours")
            let foreign = try certificates.issue("b", uri: "quorum://test/node/b", by: "theirs")
            let strict = try certificates.issue("c", uri: "quorum://test/node/c", by: "ours", trusting: "theirs")
            let ports = try FreePorts.take(2)
            let servers = try zip(ports, [foreign, strict]).map { port, files in
                try NodeProcess(
                    executable: "/usr/bin/openssl",
                    arguments: [
                        "s_server", "-www", "-accept", "127.0.0.1:\(port)", "-cert", files.certificate, "-key", files.key, "-CAfile",
                        files.ca, "-Verify", "1", "-verify_return_error",
                    ], logPath: "/dev/null")
            }
            defer { for server in servers { server.killAndWait() } }
            let (plain, closing) = (try peer(says: Array("HTTP/1.1 400 Bad Request\r\n\r\n".utf8)), try peer(says: []))
            defer { for peer in [plain, closing] { peer.stop() } }
            let refused = "certificate refused: "
            let peers = [
                ("b", ports[0], refused + "the other side's certificate has expired or does not come from this node's CA"),
                ("c", ports[1], refused + "the other side does not know the CA of this node's certificate"),
                ("d", plain.port, refused + "the other side does not speak TLS"),
                ("e", closing.port, "it aborted the TLS handshake, as a node without TLS does"),
            ]
            try await expectReasons(peers, flags: own.flags) { node in
                for (more, reason) in [
                    ([], "the other side has shown no certificate"),
                    (
                        ["-cert", foreign.certificate, "-key", foreign.key],
                        "the other side's certificate has expired or does not come from this node's CA"
                    ),
                ] {
                    _ = try await Tool.run("/usr/bin/openssl", ["s_client", "-connect", node.clusterAddress] + more)
                    try await eventually(reason, within: .hangLimit) {
                        node.log.split(separator: "\n").contains {
                            $0.contains("address=127.0.0.1:") && $0.contains("reason=certificate text=\"\(reason)\"")
                        } ? () : nil
                    }
                }
            }
            withExtendedLifetime(certificates) {}
        }

        @Test func everyStrangerThatIsTurnedAwayHearsWhy() async throws {
            try await withCluster(of: 3) { cluster in
                try await cluster.startAll()
                let leader = try await cluster.leader()
                let status = try JSONDecoder().decode(StatusDocument.self, from: Data(try await leader.request("/api/v1/status").body))
                let other = try #require(status.members.first { $0.member != leader.name })
                let id = NodeID(try #require(UInt64(other.id, radix: 16)))
                let own = try #require(status.cluster.id)
                let ownID = ClusterID(
                    high: try #require(UInt64(own.prefix(16), radix: 16)), low: try #require(UInt64(own.suffix(16), radix: 16)))
                let greetings: [(hello: [UInt8], cause: String, reason: Rejection.Reason, text: String)] = [
                    (
                        greeting("x") { $0.protocolVersion = 9 }, "protocol_version", .protocolVersion,
                        "protocol version 9, supported are 1 to 1"
                    ),
                    (greeting("x", cluster: "y"), "cluster_name", .otherCluster, #"member of cluster "y", this is "test""#),
                    (
                        greeting("x") { $0.clusterID = ClusterID(high: 7, low: 7) }, "cluster_id", .otherCluster,
                        "cluster \"test\" has the identity \(ClusterID(high: 7, low: 7)) on \"x\", and \(own) on \"\(leader.name)\". "
                            + "One of them was recovered or bootstrapped again. "
                            + "First check the --storage.path of both nodes, and that their disks are mounted. "
                            + "After 'recover', keep the recovered node and those that have joined it. "
                    ),
                    (greeting("x") { $0.kind = .agent }, "member_name", .unknownMember, #""x" is an agent, and only nodes may connect"#),
                    (
                        greeting(leader.name), "member_name", .unknownMember,
                        "\"\(leader.name)\" is this node's own name, two processes use it"
                    ),
                    (
                        greeting("x") { $0.incarnation = id }, "member_name", .unknownMember,
                        "\"x\" has the store of member \"\(other.member)\""
                    ),
                    (
                        greeting(other.member), "incarnation", .nameTaken,
                        "\"\(other.member)\" runs without its old store, with the ID 7 instead of \(other.id)"
                    ),
                    (
                        greeting("x") { $0.listenAddress = other.address }, "address", .unknownMember,
                        "\"x\" would be dialled at \(other.address), where member \"\(other.member)\" is."
                    ),
                    (greeting("x") { $0.clusterID = ownID }, "removed", .removed, #""x" was removed from the cluster. To return"#),
                ]
                for greeting in greetings {
                    let answer = try await offload { try LocalListener.ask(port: leader.clusterPort, greeting.hello) }
                    guard case .rejection(let rejection) = try FrameCoding.decode(Array(answer.dropFirst(4))) else {
                        throw HarnessError("\(greeting.cause): \(answer)")
                    }
                    #expect(rejection.reason == greeting.reason && rejection.text.hasPrefix(greeting.text), "\(rejection)")
                }
                let noise: [(bytes: [UInt8], cause: String)] = [
                    ([0, 0, 0, 2, 0xFF, 0xFF], "garbage"), (Array("GET / HTTP/1.1".utf8), "oversized"),
                    ([0x16, 3, 1, 2, 0, 1], "unexpected_tls"), ([], "hello_timeout"),
                ]
                for (bytes, cause) in noise {
                    #expect(try await offload { try LocalListener.ask(port: leader.clusterPort, bytes) }.isEmpty, "\(cause)")
                }

                let numbers = try Samples(parsing: try await leader.request("/metrics").body)
                for sample in numbers.matching("quorum_transport_rejected_connections_total") {
                    let cause = sample.labels["reason"] ?? "none"
                    let count = greetings.count { $0.cause == cause } + noise.count { $0.cause == cause }
                    #expect(Int(sample.value) == count, "\(cause)")
                    if count > 0 { await [leader].expectInLog(" reason=\(cause) text=") }
                }
            }
        }

        /// Starts a founder that waits for these members, and expects the reasons in its status.
        private func expectReasons(
            _ peers: [(name: String, port: UInt16, reason: String)], flags: [String],
            _ body: (HarnessNode) async throws -> Void = { _ in }
        ) async throws {
            try await withCluster(of: 1, flags: flags) { cluster in
                let node = cluster.nodes[0]
                let members = peers.map { ",\($0.name)=127.0.0.1:\($0.port)" }.joined()
                try node.start(["--cluster.initial-members=a=\(node.clusterAddress)\(members)"])
                var found: [String] = []
                _ = try? await eventually("the reasons", within: .hangLimit, every: .milliseconds(200)) { () -> Bool? in
                    guard let answer = try? await node.request("/api/v1/status") else { return nil }
                    let status = try JSONDecoder().decode(StatusDocument.self, from: Data(answer.body))
                    found = (status.waitingFor ?? []).map(\.reason)
                    return found == peers.map(\.reason) ? true : nil
                }
                #expect(found == peers.map(\.reason))
                try await body(node)
            }
        }

        /// Listens, waits for the first bytes, and answers.
        private func peer(says answer: [UInt8], staysOpen: Bool = false) throws -> LocalListener {
            try LocalListener { connection in
                _ = LocalListener.receive(from: connection)
                LocalListener.send(answer, to: connection)
                while staysOpen || !answer.isEmpty, !LocalListener.receive(from: connection).isEmpty {}
            }
        }

        private func greeting(_ name: String, cluster: String = "test", _ change: (inout Hello) -> Void = { _ in }) -> [UInt8] {
            var hello = Hello(
                protocolVersion: 1, clusterName: cluster, clusterID: nil, memberName: name, incarnation: NodeID(7), boot: BootID(7),
                programVersion: "1", listenAddress: "127.0.0.1:1", webURL: "", kind: .node, bootstrapped: false)
            change(&hello)
            let bytes = FrameCoding.encode(.hello(hello))
            return [0, 0, UInt8(bytes.count >> 8), UInt8(bytes.count & 255)] + bytes
        }
    }
}
