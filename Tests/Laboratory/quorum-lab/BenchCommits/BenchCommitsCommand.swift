import ClusterHarness
import CommandParsing
import Foundation

/// Measures commits of three processes on loopback, one and 64 in flight, beside the disk's own syncs in the same run.
struct BenchCommitsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bench-commits", abstract: "Measures commits of three processes on loopback, with one and with 64 in flight.",
        discussion: """
            Exit status 1: the run failed; 2: usage error.
            """)

    @OptionGroup var options: CommitOptions

    func run() async throws {
        let folder = try options.makeFolder()
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let ports = try FreePorts.take(3)
        let places = (0..<3).map { ClusterPlace(position: $0, ports: ports, folder: "\(folder)/\($0)") }
        let followers = try places.dropFirst().map { place in
            try NodeProcess(
                executable: "/proc/self/exe", arguments: place.arguments, environment: [:], logPath: "\(folder)/\(place.position).log")
        }
        defer { for follower in followers { follower.killAndWait() } }
        let leader = try CommitNode(places[0])
        try await leader.start()
        _ = try await eventually("the first node to lead two level followers", within: .seconds(20)) { () -> Bool? in
            await leader.isReady ? true : nil
        }
        let syncs = try Reference.appends(of: options.bytes, count: 500, in: folder)
        var report = CommitReport(bytes: options.bytes, reference: syncs)
        for inFlight in [1, 64] {
            report.add(
                try await leader.run(CommitLoad(inFlight: inFlight, commandBytes: options.bytes, length: .seconds(options.seconds))))
        }
        print(report.text)
    }
}

/// A follower's process: until it is killed, or for as long as any run may take.
struct CommitFollowerCommand: AsyncParsableCommand {
    static let name = "bench-commits-follower"
    static let configuration = CommandConfiguration(commandName: name, shouldDisplay: false)

    @Argument var position: Int
    @Argument var ports: CommaList<UInt16>
    @Argument var folder: String

    func validate() throws { try require("<position>", position, in: 0...(ports.elements.count - 1)) }

    func run() async throws {
        let place = ClusterPlace(position: position, ports: ports.elements, folder: folder)
        let node = try CommitNode(place)
        try await node.start()
        try await Task.sleep(for: .seconds(600))
    }
}
