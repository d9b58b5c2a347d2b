import ClusterHealth
import Foundation
import Logging
import ProbeKinds
import TestSupport
import Testing
import WatchList

@testable import ExporterNode

/// A node's own list of servers, from the files to the log.
@Suite(.idlePool, .timeLimit(.minutes(5))) struct OwnListServiceTests {
    private let path = FileManager.default.temporaryDirectory.appending(path: "quorum-list-\(UUID()).yml").path

    private func write(_ text: String) throws { try Data(text.utf8).write(to: URL(filePath: path)) }

    @Test func filesWithAMistakeDifferFromTheListInForce() throws {
        defer { try? FileManager.default.removeItem(atPath: path) }
        let files = OwnListFiles(patterns: [path])
        #expect(files.differ(from: nil) == nil, "not read yet")
        try write("- targets: [a]")
        files.poll(modules: .builtIn)
        let digest = try #require(try files.takeNewest()?.get().list.digest)
        #expect(files.differ(from: digest) == false)
        #expect(files.differ(from: nil) == true)
        for (text, differs) in [("- targets: [a", true), ("- targets: [a]", false)] {
            try write(text)
            // The second look sees that the file has come to rest.
            files.poll(modules: .builtIn)
            files.poll(modules: .builtIn)
            #expect(files.differ(from: digest) == differs, "\(text)")
        }
    }

    /// Reading so many servers takes far longer than the service waits here.
    @Test func aListThatIsReadTooSlowlyIsUsedAllTheSame() async throws {
        defer { try? FileManager.default.removeItem(atPath: path) }
        try write("- targets: [" + (1...5_000).map { "t\($0)" }.joined(separator: ", ") + "]")
        let lines = LogLines()
        let files = OwnListFiles(patterns: [path])
        try await withDriver { driver, _ in
            let service = OwnListService(
                driver: driver, files: files, modules: .withoutFile, findings: FindingBoard(logger: lines.informed), logger: lines.informed,
                interval: .milliseconds(10), timeout: .milliseconds(1))
            let task = Task { try await service.run() }
            while !lines.all.contains("info read a list of 5000 targets") { try await Task.sleep(for: .milliseconds(10)) }
            task.cancel()
            try await task.value
        }
        #expect(lines.all.filter { $0.contains("disk") } == [])
    }
}
