import Foundation
import TestSupport
import Testing

struct ServerNotificationTests {
    /// With a real Prometheus and a real Alertmanager; the nodes are made up.
    @Test(
        .needs("prometheus", "prometheus-alertmanager", "python3"), .timeLimit(.minutes(5)),
        arguments: ["rack", "owners", "released-routing"])
    func eachOwnerGetsOneGroupForEachIncident(story: String) throws {
        let process = Process()
        let pipe = Pipe()
        process.executableURL = Repository.url("Tests/Metrics/Notifications/watched-servers")
        process.arguments = ["--story", story]
        process.standardOutput = pipe
        process.standardError = pipe
        try process.run()
        let output = try pipe.fileHandleForReading.readToEnd() ?? Data()
        process.waitUntilExit()
        #expect(process.terminationStatus == 0, "\(String(decoding: output, as: UTF8.self))")
    }
}
