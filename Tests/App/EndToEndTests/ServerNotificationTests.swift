import Foundation
import TestSupport
import Testing

extension EndToEnd {
    /// With a real Prometheus and a real Alertmanager; the nodes are made up.
    @Suite struct ServerNotifications {
        @Test(.needs("prometheus", "prometheus-alertmanager", "python3"), arguments: ["rack", "owners"])
        func eachOwnerGetsOneGroupForEachIncident(story: String) async throws {
            // Longer than the script waits for a notification, so that it reports its own error.
            let script: String = Repository.url("Tests/Metrics/Notifications/watched-servers").path
            let outcome = try await Tool.run(script, ["--story", story], within: .seconds(300))
            #expect(outcome.status == 0, "\(outcome.text)")
        }
    }
}
