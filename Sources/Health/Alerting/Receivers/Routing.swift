public import ClusterHealth

/// The routes and receivers of one Alertmanager.
///
/// Source: Alertmanager, dispatch/route.go.
public struct Routing: Equatable, Sendable {
    private let root: Route
    private let receivers: [Receiver]
    public var inhibitRules: [InhibitRule] = []

    /// One route, with the settings that it inherits from its parent already filled in.
    public struct Route: Equatable, Sendable {
        public var filter: LabelFilter = LabelFilter()
        public var receiver: String = ""
        /// The label names of `group_by`, or `...` for all labels.
        public var groupBy: [String] = []
        public var groupWait: Duration = .seconds(30)
        public var groupInterval: Duration = .seconds(300)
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

        fileprivate var testedNames: [String] { filter.tests.map(\.matcher.name) + children.flatMap(\.testedNames) }

        /// Whether the route matches an alert with these labels. Nil if that depends on `outageLabels`, whose values are not known before
        /// an outage.
        private func accepts(_ labels: [Target.Label]) -> Bool? {
            let known: [LabelFilter.Test] = filter.tests.filter { !Routing.outageLabels.contains($0.matcher.name) }
            guard known.allSatisfy({ $0.accepts(labels[$0.matcher.name]) }) else { return false }
            return known.count == filter.tests.count ? true : nil
        }

        /// The routes at which an alert with the `known` labels can end, for any values of `outageLabels`.
        fileprivate func possibleLeaves(for known: [Target.Label]) -> [Route] {
            guard accepts(known) != false else { return [] }
            var found: [Route] = []
            var isTaken: Bool = false
            for child in children {
                found += child.possibleLeaves(for: known)
                guard child.accepts(known) == true else { continue }
                isTaken = true
                if !child.continues { break }
            }
            return isTaken ? found : found + [self]
        }
    }

    public struct Receiver: Equatable, Sendable {
        public let name: String
        /// The receiver's integrations, named as in Alertmanager's counters, such as `slack`.
        public let integrations: [String]
        /// The integrations that have a configured entry with `send_resolved: false`.
        let skippingResolves: [String]
        /// The integration of each item of the receiver. An item is one entry in a list such as `email_configs`, and gets a notification of
        /// its own.
        let items: [String]

        /// - Parameter items: the integration of each configured item, or nil if each integration has one item.
        public init(name: String, integrations: [String], skippingResolves: [String] = [], items: [String]? = nil) {
            self.name = name
            self.integrations = integrations
            self.skippingResolves = skippingResolves
            self.items = items ?? integrations
        }

        func isCounted(by key: NotificationCounters.Key) -> Bool { integrations.contains(key.integration) && name == key.receiver ?? name }
    }

    /// Alerts that share their notifications.
    public struct Group: Sendable {
        /// The receiver and the grouping labels. Groups of different routes may have the same key.
        public let key: String
        public let wait: Duration
        public let interval: Duration
    }

    /// The labels of an alert that cannot be derived from the target list. They include `member` and `address`, because an alert keeps its
    /// old values of those two when its target is edited.
    static let outageLabels: [String] = ["member", "address", "reason", "since", "incident", "probers"]

    public init(root: Route, receivers: [Receiver]) {
        self.root = root
        self.receivers = receivers
    }

    /// The longest time between two notifications about one of these alerts, if nothing changes.
    public func repeatInterval(of alerts: [Alert]) -> Duration? {
        alerts.flatMap { root.leaves(for: $0.labels) }.filter(notifies).map(\.repeatInterval).max()
    }

    /// The groups through which an alert notifies somebody.
    public func groups(of alert: Alert) -> [Group] {
        root.leaves(for: alert.labels).filter(notifies).map { route in
            let labels: [Target.Label] = alert.labels.filter { route.groupBy.contains($0.name) || route.groupBy == ["..."] }
            let key: String = ([route.receiver] + labels.map { "\($0.name)=\($0.value)" }).joined(separator: "\0")
            return Group(key: key, wait: route.groupWait, interval: route.groupInterval)
        }
    }

    /// Works out which receivers get this cluster's pages and which get its heartbeat.
    public func roles(for sender: AlertSender, targets: [Target]) -> ReceiverRoles {
        let paging: [Route] = root.leaves(for: sender.pagesFailing.labels).filter(notifies)
        let pages: [Alert.Name] = [.nodeDown, .noLeader, .mostServersDown, .serversUnwatched, .probersMissing]
        let alerts: [Alert] = pages.map { sender.alert($0, ["severity": "critical"]) } + distinctPages(of: targets, sender)
        let owning: [Route] = alerts.flatMap { root.possibleLeaves(for: $0.labels) }.filter(notifies)
        let watchdog: [Target.Label] = [Target.Label](["alertname": "QuorumWatchdog", "severity": "none"])
        // If no route matches `QuorumWatchdog`, that alert goes to the default receiver, which notifies people. So count its receiver as a
        // dead man's switch only if that is not the default receiver.
        let switches: [String] =
            root.leaves(for: sender.heartbeat.labels).map(\.receiver)
            + root.leaves(for: watchdog).map(\.receiver).filter { $0 != root.receiver }
        var roles: ReceiverRoles = ReceiverRoles(
            all: receivers, paging: paging.map(\.receiver), owners: owning.map(\.receiver).distinct, switches: switches,
            pageWait: paging.map(\.groupWait).max() ?? .zero, pageInterval: (paging + owning).map(\.groupInterval).max() ?? .zero)
        roles.mutingRule = inhibitRules.firstIndex { $0.mutesUnrelated(targets, sender) }
        return roles
    }

    /// One sample page for each combination of target labels that the routes distinguish.
    private func distinctPages(of targets: [Target], _ sender: AlertSender) -> [Alert] {
        let tested: [String] = (root.testedNames + ["severity"]).distinct
        var seen: [String] = []
        return targets.compactMap { target in
            // Also check the prefixed name, because an alert may carry a target's label with the prefix `exported_`.
            let deciding: [Target.Label] = target.labels.filter { label in
                tested.contains { $0 == label.name || $0.hasSuffix("exported_" + label.name) }
            }
            let kind: String = deciding.map { "\($0.name)=\($0.value)" }.joined(separator: "\0")
            let position: Int = seen.firstPosition { $0 < kind }
            guard position == seen.count || seen[position] != kind else { return nil }
            seen.insert(kind, at: position)
            let severity: String = target.labels["severity"]
            let own: KeyValuePairs<String, String?> = [
                "severity": severity.isEmpty ? "critical" : severity, "member": nil, "address": nil, "reason": nil, "since": nil,
                "incident": nil,
            ]
            let alert: Alert = sender.alert(.serverDown, own, listed: target.withoutChecks.labels)
            return alert.isCritical ? alert : nil
        }
    }

    private func notifies(_ route: Route) -> Bool { receivers.contains { $0.name == route.receiver && !$0.integrations.isEmpty } }
}
