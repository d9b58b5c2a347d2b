import Foundation
import ScenarioFiles
import Testing

@testable import ClusterSimulator

/// Plays the stories in `Stories`, and compares their transcripts.
///
/// With `RECORD_SCENARIOS=1` (`make scenarios`), it updates the transcripts instead.
@Suite struct StoryTests {
    static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appending(path: "Stories")
    private static let isRecording = ProcessInfo.processInfo.environment["RECORD_SCENARIOS"] == "1"

    static func names() throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: folder.path).filter { $0.hasSuffix(".txt") }.sorted()
    }

    @Test(arguments: try names())
    func story(name: String) throws {
        let url = Self.folder.appending(path: name)
        let text = try ScenarioText(String(contentsOf: url, encoding: .utf8))
        #expect(!text.commands.isEmpty, "\(name) does nothing")
        #expect(text.heading.contains { !$0.isEmpty }, "\(name) does not say what it shows")
        var story = Story()
        do {
            let transcripts = try text.play(isRecording: Self.isRecording) { command throws(ScenarioWords.ParseError) in
                try story.perform(command)
            }
            if Self.isRecording { try Data(text.recorded(transcripts).utf8).write(to: url) }
        } catch let mistake as ScenarioMistake {
            Issue.record("Tests/Laboratory/ClusterSimulatorTests/Stories/\(name):\(mistake.line): \(mistake.what)")
        }
    }
}

/// The instrument itself: it sees changes, and refuses commands without sense.
@Suite struct StoryInstrumentTests {
    @Test(arguments: [
        "dance", "cluster", "cluster 9", "run", "run soon", "kill", "kill m9", "disk m1 burns", "ask m0 dance m1", "ask m0 promote",
        "servers die s00", "servers dance", "look m0 now=1", "cluster 3 colour=red",
    ])
    func whatMakesNoSenseIsRefused(command: String) throws {
        var story = Story()
        _ = try story.perform("cluster 3")
        #expect(throws: ScenarioWords.ParseError.self) { try story.perform(command) }
    }

    @Test func nothingHappensWithoutACluster() {
        for command in ["run 1s", "look", "kill m0"] {
            var story = Story()
            #expect(throws: ScenarioWords.ParseError.self) { try story.perform(command) }
        }
    }

    @Test func aLookShowsWhatHasChangedSinceTheLastOne() throws {
        var story = Story()
        _ = try story.perform("cluster 3")
        _ = try story.perform("run 5s")
        #expect(try story.perform("look").contains("  m0+m1+m2.status.leader: m0"))
        #expect(try story.perform("look") == [])
        _ = try story.perform("kill m2")
        let news = try story.perform("run 2s")
        #expect(news.last == "6.1 s m0 m1: m2 is down (refused), was suspect")
        let changes = try story.perform("look m0")
        #expect(changes.contains("  view.rows.m2.state: down"))
        #expect(!changes.contains { $0.contains("status.leader") })
    }
}
