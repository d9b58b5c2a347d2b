import ClusterHealth
import Foundation
import NodeReplica
import RaftCore
import Testing

@testable import ExporterNode

/// The file that a node's recorder leaves.
@Suite struct FlightRecorderTests {
    @Test func whatWasRecordedReplays() throws {
        try inFolder { path in
            let lines = LogLines()
            let (recorder, replica) = try recorder(path, lines)
            feed(recorder, replica, count: 40)
            recorder.finish(within: .seconds(120))
            #expect(lines.all == [], "an end in order is no news")
            #expect(try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int == 0o600)
            let found = try replay(path)
            #expect(found.inputs == 41)
            #expect(found.difference == nil)
            #expect(found.end == .stopped)
        }
    }

    @Test func anotherBehaviourIsSeen() throws {
        try inFolder { path in
            var (recorder, replica) = try recorder(path)
            recorder.record(.start, at: moment(0))
            recorder.record(replica.start(at: moment(0)))
            recorder.record(RecordedInput(.leadershipCheckRequested(ticket: 1)), at: moment(1))
            recorder.record([])
            recorder.finish(within: .seconds(120))
            let difference = try #require(try replay(path).difference)
            #expect(difference.description == "input 2, effect 1: recorded was none, replayed is respondToLeadershipCheck")
        }
    }

    @Test func theFileIsBoundedAndSaysSo() throws {
        try inFolder { path in
            let lines = LogLines()
            let (recorder, replica) = try recorder(path, maximumBytes: 10_000, lines)
            feed(recorder, replica, count: 5_000)
            recorder.finish(within: .seconds(120))
            #expect(try Data(contentsOf: URL(filePath: path)).count <= 10_000)
            let found = try replay(path)
            #expect(found.end == .full)
            #expect(found.difference == nil)
            #expect(found.inputs > 20)
            #expect(lines.all.count { $0.contains("bound") } == 1)
        }
    }

    @Test func whatComesFasterThanItIsWrittenEndsTheRecording() throws {
        try inFolder { path in
            let lines = LogLines()
            let (recorder, replica) = try recorder(path, lines)
            recorder.queue.suspend()
            feed(recorder, replica, count: FlightRecorder.maximumWaiting)
            recorder.queue.resume()
            recorder.finish(within: .seconds(120))
            let found = try replay(path)
            #expect(found.end == .dropped)
            #expect(found.difference == nil)
            #expect(found.inputs < FlightRecorder.maximumWaiting)
            #expect(lines.all.count { $0.contains("faster") } == 1)
        }
    }

    /// A megabyte each: more than may wait at once, but each is written before the next one comes.
    @Test func inputsThatAreWrittenInTimeAreAllRecordedHoweverManyTheyAre() throws {
        try inFolder { path in
            let lines = LogLines()
            let (recorder, _) = try recorder(path, lines)
            let count = FlightRecorder.maximumWaitingBytes >> 20 + 4
            recorder.record(.start, at: moment(0))
            for number in 1...count { record(bytes: 1 << 20, number, recorder) }
            recorder.finish(within: .seconds(120))
            #expect(lines.all == [])
            #expect(try FileManager.default.attributesOfItem(atPath: path)[.size] as? Int ?? 0 > count << 20)
        }
    }

    @Test func longInputsThatWaitAreBoundedByTheirBytes() throws {
        try inFolder { path in
            let lines = LogLines()
            let (recorder, _) = try recorder(path, lines)
            recorder.queue.suspend()
            for number in 1...4 { recorder.record(input(bytes: FlightRecorder.maximumWaitingBytes / 3, number), at: moment(number)) }
            recorder.queue.resume()
            recorder.queue.sync {}
            #expect(lines.all.count { $0.contains("faster") } == 1)
        }
    }

    @Test func theEndOfAProcessWaitsOnlyAMomentForADiskThatHangs() throws {
        try inFolder { path in
            let lines = LogLines()
            let (recorder, _) = try recorder(path, lines)
            recorder.queue.suspend()
            recorder.record(.start, at: moment(0))
            recorder.finish()
            recorder.queue.resume()
            #expect(lines.all == ["warning recording \(path): not written to its end, the disk hangs"])
            recorder.queue.sync {}
        }
    }

    /// Records a long message, and waits until it is written.
    private func record(bytes: Int, _ number: Int, _ recorder: FlightRecorder) {
        recorder.record(input(bytes: bytes, number), at: moment(number))
        recorder.queue.sync {}
    }

    private func input(bytes: Int, _ number: Int) -> RecordedInput {
        let entry = LogEntry(index: LogIndex(1), term: Term(1), content: .command([UInt8](repeating: 1, count: bytes)))
        let request = AppendRequest(previousIndex: .zero, previousTerm: .zero, entries: [entry], commit: .zero)
        return .input(.received(Message(term: Term(1), body: .append(request)), health: nil, from: NodeID(UInt64(number))))
    }

    @Test func theFileOfTheProcessBeforeIsKept() throws {
        try inFolder { path in
            for count in [3, 5, 7] {
                let (recorder, replica) = try recorder(path)
                feed(recorder, replica, count: count)
                recorder.finish(within: .seconds(120))
            }
            #expect(try replay(path).inputs == 8)
            #expect(try replay(path + ".previous").inputs == 6)
        }
    }

    @Test func aFileThatCannotBeMadeIsNamed() throws {
        try inFolder { path in
            let error = try #require(throws: RecordingFile.Failure.self) { _ = try recorder(path + "/none/file") }
            #expect(error.description.hasPrefix("--debug.record: \(path)/none/file: cannot be written: "))
        }
    }

    @Test func aFolderInThePlaceOfTheFileStays() throws {
        try inFolder { path in
            for place in [path, path + ".previous"] {
                try FileManager.default.createDirectory(atPath: place + "/kept", withIntermediateDirectories: true)
                let error = try #require(throws: RecordingFile.Failure.self) { _ = try recorder(path) }
                #expect(error.description.hasSuffix("cannot be written: \(place) exists and is no file"))
                #expect(FileManager.default.fileExists(atPath: place + "/kept"))
                try FileManager.default.removeItem(atPath: place)
            }
        }
    }

    // MARK: Helpers

    private func inFolder(_ body: (String) throws -> Void) throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "recording-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        try body(folder.appending(path: "recording").path())
        try FileManager.default.removeItem(at: folder)
    }

    private func recorder(
        _ path: String, maximumBytes: Int = RecordingFile.usualMaximumBytes, _ lines: LogLines = LogLines()
    ) throws -> (FlightRecorder, Replica) {
        let configuration = ReplicaConfiguration(
            raft: try RaftConfiguration(heartbeatInterval: .milliseconds(100), electionTimeout: .seconds(1)), observer: .standard,
            rounds: .standard, verdict: VerdictSettings())
        let head = RecordingHead(
            programVersion: "test", id: NodeID(3), configuration: configuration, recovered: RecoveredState(), seed: 5, moment: moment(0))
        return (try FlightRecorder(path: path, head: head, maximumBytes: maximumBytes, logger: lines.logger), try head.replica())
    }

    private func moment(_ milliseconds: Int) -> Moment {
        Moment(
            monotonic: MonotonicInstant(nanoseconds: Int64(milliseconds) * 1_000_000), wall: WallTime(milliseconds: Int64(milliseconds)))
    }

    private func feed(_ recorder: FlightRecorder, _ replica: Replica, count: Int) {
        var replica = replica
        recorder.record(.start, at: moment(0))
        recorder.record(replica.start(at: moment(0)))
        for number in 1...count {
            let input = ReplicaInput.leadershipCheckRequested(ticket: UInt64(number))
            recorder.record(RecordedInput(input), at: moment(number))
            recorder.record(replica.handle(input, at: moment(number)))
        }
    }

    private func replay(_ path: String) throws -> (inputs: Int, difference: ReplayDifference?, end: RecordingEnd?) {
        var replay = try RecordingReplay([UInt8](try Data(contentsOf: URL(filePath: path))))
        var inputs = 0
        while let step = try replay.next() {
            switch step {
            case .input(let number, _, _, _): inputs = number
            case .effects: break
            case .difference(let difference): return (inputs, difference, nil)
            case .ended(let end): return (inputs, nil, end)
            }
        }
        return (inputs, nil, nil)
    }
}
