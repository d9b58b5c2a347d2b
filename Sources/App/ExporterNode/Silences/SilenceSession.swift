import Alerting
import AlertmanagerAPI
import ClusterHealth
import ExporterConfiguration
import RaftCore
import StatusDocuments
import WatchList

/// Reads and changes the silences of all Alertmanagers, for one `alerts silence` or `alerts unsilence` command.
///
/// Alertmanager peers share silences by gossip, so only the first peer is changed.
/// Another peer is changed directly only if the gossip does not reach it in time.
struct SilenceSession {
    private(set) var alertmanagers: [Alertmanager]

    struct Alertmanager: Sendable {
        fileprivate var client: AlertmanagerClient
        fileprivate var gossip: Gossip?
        fileprivate(set) var routing: Routing?
        fileprivate var millisecondsAhead: Int64 = 0
        /// The Alertmanager's silences when the command began, or nil if it did not respond.
        fileprivate(set) var silences: [Silence]?
        fileprivate(set) var alerts: [Alert] = []
        fileprivate(set) var error: String?

        var url: String { client.url.published }
        /// The current time on the Alertmanager's clock, in milliseconds.
        var now: Int64 { SystemClock.wall().milliseconds + millisecondsAhead }
    }

    private static let timeout: Duration = .seconds(4)
    /// The timeout for listing alerts. Up to version 0.29, Alertmanager needs many seconds to list thousands of them.
    private static let alertsTimeout: Duration = .seconds(30)
    private static let gossipTimeout: Duration = .seconds(3)

    /// - Parameter members: as for `AlertmanagerClient.quorumAlerts`.
    init(_ settings: NodeConfiguration.Alerts, readsAlerts: Bool, about members: [String]?) async {
        let clients: [AlertmanagerClient] = settings.alertmanagers.map {
            AlertmanagerClient(url: $0, settings: settings, timeout: Self.timeout)
        }
        alertmanagers = await clients.each { await Self.survey($0, settings, readsAlerts: readsAlerts, about: members) }
    }

    var errors: [String] { alertmanagers.compactMap { one in one.error.map { "\(one.url): \($0)" } } }

    var hasFailedEverywhere: Bool { alertmanagers.allSatisfy { $0.error != nil } }

    /// Creates and expires the silences that `plan` returns for each Alertmanager, and stores the resulting silences in `board`.
    mutating func change(_ board: SilenceBoard, _ plan: (Alertmanager, [Silence]) -> SilencePlan) async {
        var changed: [Gossip] = []
        for position in alertmanagers.indices {
            var one: Alertmanager = alertmanagers[position]
            guard let before = one.silences else { continue }
            var left: SilencePlan = plan(one, before)
            guard !left.isEmpty else { continue }
            do throws(AlertmanagerClient.Failure) {
                let deadline: ContinuousClock.Instant = .now + Self.gossipTimeout
                let isPeer: Bool = changed.contains { $0.reaches(one.gossip) }
                while isPeer, !left.isEmpty, .now < deadline {
                    do { try await Task.sleep(for: .milliseconds(200)) } catch { break }
                    left.subtract(changesFrom: before, to: try await one.client.silences())
                }
                for silence in left.creations { try await one.client.create(silence) }
                for id in left.endings { try await one.client.expire(id) }
                if let gossip = one.gossip { changed.append(gossip) }
                await board.record(try await one.client.silences(), of: position)
            } catch {
                one.error = error.text
            }
            alertmanagers[position] = one
        }
    }

    private static func survey(
        _ client: AlertmanagerClient, _ settings: NodeConfiguration.Alerts, readsAlerts: Bool, about members: [String]?
    ) async -> Alertmanager {
        var one: Alertmanager = Alertmanager(client: client)
        do throws(AlertmanagerClient.Failure) {
            let silences: [Silence] = try await one.client.silences()
            one.millisecondsAhead = one.client.date.map { $0.milliseconds - SystemClock.wall().milliseconds } ?? 0
            if readsAlerts {
                var slowClient: AlertmanagerClient = AlertmanagerClient(url: client.url, settings: settings, timeout: alertsTimeout)
                one.alerts = try await slowClient.quorumAlerts(about: members)
            }
            one.silences = silences
        } catch {
            one.error = error.text
            return one
        }
        // The status is optional: a proxy may hide it, because it contains the configuration. The peers are then unknown and may get a
        // second copy of a silence, which does no harm.
        (one.gossip, one.routing, _) = await one.client.status()
        return one
    }
}
