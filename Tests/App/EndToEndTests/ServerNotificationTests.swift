import Foundation
import TestSupport
import Testing

extension EndToEnd {
    /// With a real Prometheus and a real Alertmanager; the nodes are made up.
    @Suite struct ServerNotifications {
        @Test(.needs("prometheus", "prometheus-alertmanager", "python3"), arguments: ["rack", "owners", "released-routing"])
        func eachOwnerGetsOneGroupForEachIncident(story: String) async throws {
            let outcome = try await Tool.run(Repository.url("Tests/Metrics/Notifications/watched-servers").path, ["--story", story])
            #expect(outcome.status == 0, "\(outcome.text)")
        }
    }
}
