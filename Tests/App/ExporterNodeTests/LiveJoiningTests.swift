import Certificates
import Foundation
import StatusDocuments
import TestSupport
import Testing

@testable import ExporterNode

/// Whole nodes that are taken in by a running cluster.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct LiveJoiningTests {
    /// Writes the files of a member beside its store.
    ///
    /// - Returns: the flags for them.
    private func certificates(of node: LiveNode, by ca: CertificateAuthority) throws -> [String] {
        let issued = try ca.issueMember(node.name, hosts: [], days: 2, now: Int64(Date.now.timeIntervalSince1970))
        let files = [("certificate", issued.certificate), ("key", issued.key), ("authority", ca.issued.certificate)]
        return try files.map { name, text in
            let path = "\(node.folder)-\(name).pem"
            try Data(text.utf8).write(to: URL(filePath: path))
            return "--cluster.tls-\(name)=\(path)"
        }
    }

    /// Without certificates, anyone who reaches the port could outvote the members.
    @Test(arguments: [(false, []), (false, ["--cluster.allow-plaintext"]), (true, []), (true, ["--cluster.allow-plaintext"])])
    func onlyCertificatesGiveANewNodeAVoteWithoutAnOperator(hasCertificates: Bool, flags: [String]) async throws {
        let ca = try CertificateAuthority(cluster: "test", days: 9, now: Int64(Date.now.timeIntervalSince1970))
        try await withLiveNodes("a", "b") { nodes in
            let (a, b) = (nodes[0], nodes[1])
            try await a.start(flags + (hasCertificates ? try certificates(of: a, by: ca) : []))
            let join = ["--cluster.join=\(a.members)"]
            try await b.start(flags + join + (hasCertificates ? try certificates(of: b, by: ca) : []))
            func roles(_ answer: LiveNode.Answer) throws -> [String] {
                answer.status == 200 ? try answer.document(StatusDocument.self).members.compactMap(\.role) : []
            }
            let refusal = "it is a learner. Without TLS, only an operator can give it a vote"
            var isRefused = false
            try await eventually("a vote, or the reason why there is none") {
                isRefused = try await b.log.contains(refusal)
                let present = try roles(try await a.ask("/api/v1/status") { $0.status == 200 })
                return isRefused || present == ["voter", "voter"]
            }
            #expect(isRefused == !hasCertificates)
            let expected = ["voter", hasCertificates ? "voter" : "learner"]
            for node in nodes { try await node.ask("/api/v1/status") { try roles($0) == expected } }
        }
    }
}
