import ClusterHarness
import Foundation
import StatusDocuments
import StatusPage

/// What a node of a cluster `production` would answer, with an hour of history. Changed at will, then served to a browser.
struct ExampleCluster {
    var status: StatusDocument
    var view: ViewDocument
    var record: EventsDocument
    var targets: TargetsDocument?
    let now = Date()

    private static let names = ["a", "b", "c", "d", "e", "f", "g"]

    /// - Parameter node: the name of the node that answers. The last member leads.
    init(_ count: Int = 3, seenFrom node: String = "b") {
        let names = ExampleCluster.names.prefix(count)
        let members = names.map { name in
            MemberDocument(
                member: name, id: "\(name)0", role: "voter", address: "\(name).example:10311", webURL: "http://\(name).example:10310/")
        }
        let cluster = ClusterDocument(name: "production", id: String(repeating: "5b0c", count: 8))
        let leader = members.last.map { LeaderDocument(member: $0.member, id: $0.id, webURL: $0.webURL) }
        let own = members.first { $0.member == node } ?? members[0]
        status = StatusDocument(
            node: own, cluster: cluster, version: "0.1.0", role: "follower", term: 12, leader: leader, commitIndex: 184_523,
            appliedIndex: 184_523, lastLogIndex: 184_523, isReady: true, isServing: false,
            peers: members.filter { $0.id != own.id }.map {
                PeerDocument(member: $0.member, id: $0.id, isLinkUp: true, responds: true, version: "0.1.0", roundTripSeconds: 0.000_41)
            }, members: members)
        record = EventsDocument(events: [])
        view = ViewDocument(cluster: cluster, leader: leader, term: 12, index: 184_523, roundAt: nil, members: [], links: [])
        view.isConfirmed = false
        view.isStale = false
        view.ageSeconds = 0.4
        view.roundAt = timestamp(secondsAgo: 0.4)
        view.members = members.enumerated().map { index, member in self.state(of: member, index) }
        for member in members { transition(member.member, "unknown", "up", secondsAgo: 270_000) }
    }

    private func state(of member: MemberDocument, _ index: Int) -> MemberStateDocument {
        let sample = SampleDocument(
            measuredAt: timestamp(secondsAgo: 1), version: "0.1.0", cpuUsageRatio: 0.04 + 0.03 * Double(index), load1: 0.3,
            memoryTotalBytes: 8_000_000_000, memoryAvailableBytes: 5_000_000_000 - 300_000_000 * UInt64(index),
            filesystems: [FilesystemDocument(mountpoint: "/", sizeBytes: 100, availableBytes: 61)],
            raft: RaftCountersDocument(term: 12, electionsStarted: 3, electionsWon: 2, appliedIndex: 184_522))
        return MemberStateDocument(
            member: member.member, id: member.id, role: "voter", address: member.address, webURL: member.webURL, state: "up", isUp: true,
            since: timestamp(secondsAgo: 270_000), isFlapping: false, observersReaching: UInt32(status.peers.count), transitions: [],
            sample: sample)
    }

    func timestamp(secondsAgo: Double) -> Timestamp {
        Timestamp(milliseconds: Int64((now.timeIntervalSince1970 - secondsAgo) * 1_000))
    }

    /// A member enters a state.
    mutating func transition(_ name: String, _ from: String, _ to: String, reason: String? = nil, secondsAgo: Double) {
        let at = timestamp(secondsAgo: secondsAgo)
        record.events.append(TransitionDocument(member: name, id: "\(name)0", from: from, to: to, reason: reason, at: at))
        for index in view.members.indices where view.members[index].member == name {
            view.members[index].state = to
            view.members[index].isUp = to != "down"
            view.members[index].downReason = reason
            view.members[index].since = at
        }
    }

    /// The node that answers has been cut off from these members for some time, and nobody leads.
    mutating func lose(_ names: [String], secondsAgo: Double) {
        status.leader = nil
        view.leader = nil
        view.isStale = true
        view.ageSeconds = secondsAgo
        view.roundAt = timestamp(secondsAgo: secondsAgo)
        for index in status.peers.indices where names.contains(status.peers[index].member) {
            status.peers[index].isLinkUp = false
            status.peers[index].responds = false
        }
    }

    /// Runs a body with the address of a server that answers as the node would.
    /// - Parameter answersQuestions: whether the API is there, or only the page.
    func served(answersQuestions: Bool = true, _ body: (_ url: String) async throws -> Void) async throws {
        let folder = try TemporaryFolder.make()
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try FileManager.default.createDirectory(atPath: folder + "/api/v1", withIntermediateDirectories: true)
        try Data(StatusPage(nonce: "example").html).write(to: URL(filePath: folder + "/index.html"))
        if answersQuestions {
            var status = status
            status.headline = Headline(status, view, isStarting: false).document(adding: [])
            try JSONEncoder().encode(status).write(to: URL(filePath: folder + "/api/v1/status"))
            try JSONEncoder().encode(view).write(to: URL(filePath: folder + "/api/v1/view"))
            try JSONEncoder().encode(record).write(to: URL(filePath: folder + "/api/v1/events"))
            try JSONEncoder().encode(targets).write(to: URL(filePath: folder + "/api/v1/targets"))
        }
        let port = try FreePorts.take(1)[0]
        let server = try NodeProcess(
            executable: "/usr/bin/env",
            arguments: ["python3", "-m", "http.server", "--bind", "127.0.0.1", "--directory", folder, "\(port)"],
            logPath: folder + "/log")
        defer { server.killAndWait() }
        _ = try await eventually("an answer of the example's server", within: .hangLimit) {
            try? await offload { try HTTPClient.request(port: port, path: "/") }
        }
        try await body("http://127.0.0.1:\(port)/")
    }
}
