import ClusterHarness
import TestTraits
import Testing

/// A cluster that nothing happens to, for longer than any time limit of a connection. It only waits, beside the other tests.
@Suite(.ownThreads) struct QuietTests {
    @Test func nothingIsLostWhileNothingHappens() async throws {
        try await withCluster(of: 3) { cluster in
            try await cluster.startAll()
            await pause(for: .seconds(3))
            let before = try await numbers(of: cluster)
            await pause(for: .seconds(33))
            let after = try await numbers(of: cluster)
            for node in cluster.nodes {
                let ends = ["connection to a peer lost", "connection cut off", "refused by a peer"]
                expectNone(node.log.split(separator: "\n").filter { line in ends.contains { line.contains($0) } }.map { "\($0)" })
            }
            for name in ["quorum_transport_rejected_connections_total", "quorum_transport_dropped_messages_total"] {
                expectNone(after.flatMap { $0.matching(name) }.filter { $0.value > 0 }.map { "\($0)" })
            }
            let files = [before, after].map { $0.map { $0.value("process_open_fds") ?? 0 } }
            #expect(zip(files[0], files[1]).allSatisfy { $1 <= $0 + 2 }, "open files: \(files)")

            func growth(_ name: String) -> Double {
                zip(before, after).reduce(0) { sum, numbers in
                    zip(numbers.0.matching(name), numbers.1.matching(name)).reduce(sum) { $0 + $1.1.value - $1.0.value }
                }
            }
            let (sent, received) = (growth("quorum_transport_sent_bytes_total"), growth("quorum_transport_received_bytes_total"))
            #expect(received > 0 && abs(sent / received - 1) < 0.02, "\(sent) bytes are sent, and \(received) are received")
        }
    }

    private func numbers(of cluster: HarnessCluster) async throws -> [Samples] {
        var all: [Samples] = []
        for node in cluster.nodes { all.append(try Samples(parsing: try await node.request("/metrics").body)) }
        return all
    }
}
