import ClusterHarness
import CommandParsing
import Foundation

/// What the command line asked for.
struct CommitOptions: ParsableArguments {
    @Option(help: "How long each load lasts, 1 to 120.") var seconds = 10
    @Option(help: "The size of one command, 1 to 1000000.") var bytes = 1_024
    @Option(help: "The directory for the temporary stores. Default: the system's.") var folder: String?

    func validate() throws {
        try require("--seconds", seconds, in: 1...120)
        try require("--bytes", bytes, in: 1...1_000_000)
    }

    /// A new folder, for the caller to remove.
    func makeFolder() throws -> String {
        guard let folder else { return try TemporaryFolder.make() }
        let path = "\(folder)/quorum-bench-commits-\(UUID().uuidString)"
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        return path
    }
}
