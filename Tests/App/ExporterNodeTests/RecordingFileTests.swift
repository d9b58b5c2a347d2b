import ClusterHealth
import Foundation
import Glibc
import NodeReplica
import RaftCore
import Testing

@testable import ExporterNode

/// A recording that ends before its process does.
@Suite struct RecordingFileTests {
    private let moment = Moment(monotonic: MonotonicInstant(nanoseconds: 1), wall: WallTime(milliseconds: 1))

    private func head() throws -> RecordingHead {
        let configuration = ReplicaConfiguration(
            raft: try RaftConfiguration(heartbeatInterval: .milliseconds(100), electionTimeout: .seconds(1)), observer: .standard,
            rounds: .standard, verdict: VerdictSettings())
        return RecordingHead(
            programVersion: "test", id: NodeID(3), configuration: configuration, recovered: RecoveredState(), seed: 5, moment: moment)
    }

    private func inFolder(_ body: (String) throws -> Void) throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "recording-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        try body(folder.appending(path: "recording").path())
    }

    private func size(_ path: String) throws -> Int { try Data(contentsOf: URL(filePath: path)).count }

    /// From now on, the disk of a file that this process has open is full.
    private func fillDisk(of path: String) throws {
        let descriptors = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").compactMap { CInt($0) }
        let found = descriptors.first { number in
            (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\(number)")) == path
        }
        let descriptor = try #require(found)
        let full = unsafe open("/dev/full", O_WRONLY | O_CLOEXEC)
        defer { close(full) }
        try #require(dup2(full, descriptor) == descriptor)
    }

    @Test func aFullDiskEndsTheRecordingWithOneWarning() throws {
        try inFolder { path in
            let lines = LogLines()
            let recorder = try FlightRecorder(path: path, head: try head(), logger: lines.logger)
            recorder.queue.sync {}
            let before = try size(path)
            #expect(before > 0)
            try fillDisk(of: path)
            for ticket in 1...100 {
                recorder.record(RecordedInput(.leadershipCheckRequested(ticket: UInt64(ticket))), at: moment)
                recorder.queue.sync {}
            }
            recorder.finish(within: .seconds(120))
            #expect(
                lines.all.count == 1 && lines.all[0].hasPrefix("warning recording \(path) stops: it cannot be written: "), "\(lines.all)")
            #expect(try size(path) == before)
        }
    }

    @Test func theReasonOfAnEarlyEndIsToldOnce() throws {
        let inputs: [(items: [RecordingFile.Item], reason: String?)] = [
            ([.end(.stopped)], nil), ([.end(.dropped)], "inputs came faster than they could be written"),
            ([.end(.full)], "it has reached its bound of 3 MiB"),
            ([.end(.dropped), .end(.stopped)], "inputs came faster than they could be written"),
        ]
        for (items, reason) in inputs {
            try inFolder { path in
                var file = try RecordingFile(path: path, maximumBytes: 3 << 20)
                file.add(.head(try head()))
                #expect(file.write() == nil)
                let begun = try size(path)
                for item in items { file.add(item) }
                #expect(file.write() == reason)
                let ended = try size(path)
                #expect(ended > begun, "the end is in the file")
                file.add(.input(RecordedInput(.leadershipCheckRequested(ticket: 1)), moment))
                #expect(file.write() == nil)
                #expect(try size(path) == ended, "nothing follows the end")
            }
        }
    }

    /// The bound holds for the file, and not for each write.
    @Test func theBoundHoldsForAllWritesTogether() throws {
        try inFolder { path in
            var file = try RecordingFile(path: path, maximumBytes: 10_000)
            file.add(.head(try head()))
            var reasons: [String] = []
            for ticket in 1...5_000 {
                file.add(.input(RecordedInput(.leadershipCheckRequested(ticket: UInt64(ticket))), moment))
                file.add(.effects([]))
                if let reason = file.write() { reasons.append(reason) }
            }
            #expect(reasons == ["it has reached its bound of 0 MiB"])
            #expect(try (5_000...10_000).contains(size(path)))
        }
    }
}
