import ClusterHealth

/// The routes and receivers of one Alertmanager.
///
/// Source: Alertmanager, dispatch/route.go.
public struct Routing: Sendable {
    private let root: Route
    private let receivers: [Receiver]

    /// With the settings that it inherits.
    public struct Route: Sendable {
        public var filter: LabelFilter = LabelFilter()
        public var receiver: String = ""
        public var groupWait: Duration = .seconds(30)
        public var repeatInterval: Duration = .seconds(4 * 3_600)
        public var continues: Bool = false
        public var children: [Route] = []

        public init() {}

        fileprivate func leaves(for labels: [Target.Label]) -> [Route] {
            guard filter.matches(labels) else { return [] }
            var found: [Route] = []
            for child in children {
                let own: [Route] = child.leaves(for: labels)
                found += own
                if !own.isEmpty, !child.continues { break }
            }
            return found.isEmpty ? [self] : found
        }
    }

    public struct Receiver: Equatable, Sendable {
        public let name: String
        /// As the counters call them, such as `slack`.
        public let integrations: [String]

        public init(name: String, integrations: [String]) { (self.name, self.integrations) = (name, integrations) }
    }

    public init(root: Route, receivers: [Receiver]) { (self.root, self.receivers) = (root, receivers) }

    /// The longest time between two notifications about one of these alerts, if nothing changes.
    public func repeatInterval(of alerts: [Alert]) -> Duration? {
        alerts.flatMap { root.leaves(for: $0.labels) }.map(\.repeatInterval).max()
    }

    /// What it does with this cluster's alerts.
    public func roles(for sender: AlertSender) -> ReceiverRoles {
        let paging: [Route] = root.leaves(for: sender.pagesFailing.labels)
        let watchdog: [Target.Label] = [Target.Label](["alertname": "QuorumWatchdog", "severity": "none"])
        // Routes without the watchdog's own send it to people, so only a receiver that takes no warnings counts.
        let switches: [String] =
            root.leaves(for: sender.heartbeat.labels).map(\.receiver)
            + root.leaves(for: watchdog).map(\.receiver).filter { $0 != root.receiver }
        return ReceiverRoles(
            all: receivers, paging: paging.map(\.receiver), switches: switches, pageWait: paging.map(\.groupWait).max() ?? .zero)
    }
}

/// Which of an Alertmanager's receivers page, and which feed a dead man's switch.
public struct ReceiverRoles: Equatable, Sendable {
    public let all: [Routing.Receiver]
    /// Names of receivers.
    let paging: [String]
    let switches: [String]
    let pageWait: Duration

    public init(all: [Routing.Receiver], paging: [String], switches: [String], pageWait: Duration) {
        (self.all, self.paging, self.switches, self.pageWait) = (all, paging, switches, pageWait)
    }

    func integrations(of names: [String]) -> [String] { all.filter { names.contains($0.name) }.flatMap(\.integrations).distinct }

    func receivers(with integration: String) -> [String] { all.filter { $0.integrations.contains(integration) }.map(\.name) }

    /// Whether its counters mix heartbeats with people's notifications, so that a success says nothing about either.
    func isShared(_ integration: String) -> Bool {
        let users: [String] = receivers(with: integration)
        return users.contains(where: switches.contains) && users.contains { !switches.contains($0) || paging.contains($0) }
    }
}
