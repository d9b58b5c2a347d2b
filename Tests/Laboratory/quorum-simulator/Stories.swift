import ClusterSimulator
import Foundation
import ScenarioFiles

/// The stories of a folder, each compared with its transcripts.
enum Stories {
    /// - Returns: the exit status.
    static func play(_ folder: String) throws -> Int32 {
        let names = try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.hasSuffix(".txt") }.sorted()
        guard !names.isEmpty else {
            print("violation: story: there is none in \(folder)")
            return 1
        }
        var status: Int32 = 0
        for name in names {
            let url = URL(fileURLWithPath: folder).appendingPathComponent(name)
            var story = Story()
            do {
                _ = try ScenarioText(String(contentsOf: url, encoding: .utf8)).play { command throws(ScenarioWords.ParseError) in
                    try story.perform(command)
                }
            } catch let mistake as ScenarioMistake {
                print("violation: story: \(name):\(mistake.line): \(mistake.what.replacingOccurrences(of: "\n", with: " | "))")
                status = 1
            }
        }
        return status
    }
}
