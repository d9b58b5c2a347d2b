package import Alerting
package import ClusterHealth
import DocumentFiles

extension AlertmanagerClient {
    private struct Status: Decodable {
        let cluster: Cluster?
        let config: Configuration?
        let versionInfo: Build?

        struct Cluster: Decodable {
            let name: String?
            let peers: [Peer]?
        }
        struct Peer: Decodable { let name: String }
        struct Build: Decodable { let version: String? }
        struct Configuration: Decodable { let original: String }
    }

    package mutating func inspect(_ sender: AlertSender, targets: [Target]) async -> Inspection {
        let counters: Result<NotificationCounters, Failure> = await counters()
        let (gossip, routing, version): (Gossip?, Routing?, String?) = await status()
        var inspection: Inspection = Inspection(counters: counters, roles: routing?.roles(for: sender, targets: targets), gossip: gossip)
        inspection.version = version
        inspection.routing = routing
        return inspection
    }

    package mutating func counters() async -> Result<NotificationCounters, Failure> {
        do {
            return NotificationCounters(metrics: try await request("/metrics")).map { .success($0) }
                ?? .failure(Failure(text: "its response has no counters of notifications"))
        } catch {
            return .failure(error)
        }
    }

    /// Reads Alertmanager's `/api/v2/status`. Each part of the result is nil if it cannot be read.
    package mutating func status() async -> (gossip: Gossip?, routing: Routing?, version: String?) {
        let status: Status
        do {
            status = try await read(Status.self, "/api/v2/status")
        } catch {
            return (nil, nil, nil)
        }
        let name: String = status.cluster?.name ?? ""
        return (
            name.isEmpty ? nil : Gossip(name: name, peers: status.cluster?.peers?.map(\.name) ?? []),
            status.config.flatMap { Routing(configuration: $0.original) }, status.versionInfo?.version
        )
    }
}
