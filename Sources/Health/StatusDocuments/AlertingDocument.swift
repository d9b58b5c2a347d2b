/// How a node's alerts reach Alertmanager: part of its status, and the response to `POST /api/v1/alerts/test`.
public struct AlertingDocument: Codable, Equatable, Sendable {
    public var alertmanagers: [Alertmanager]
    /// Whether the leader's heartbeat is missing, or shows alert settings that differ from this node's. False on the leader, and if at
    /// least one Alertmanager has a heartbeat that agrees with this node's settings.
    public var settingsDiffer: Bool
    /// True while the default pagers fail at every Alertmanager that accepts this node's posts, or while `QuorumPagesFailing` still fires.
    /// Absent otherwise, and always absent after a test.
    public var doPagesFail: Bool?

    /// What has become of a test alert that an Alertmanager has accepted.
    public enum TestResult: String, Codable, Sendable {
        case sent, failed
        /// The Alertmanager has not sent the notification itself, because it relies on another Alertmanager of its cluster to send it.
        case peer
        /// The Alertmanager has not tried to notify in time.
        case missing
    }

    public struct Alertmanager: Codable, Equatable, Sendable {
        public var url: String
        /// Why the heartbeat or a critical alert does not arrive. After a test, why the test alert was not accepted or could not be
        /// confirmed.
        public var error: String?
        /// A lesser problem, despite which pages are still delivered. After a test whose alert has arrived, this can instead hold the
        /// status's `error`, or name other receivers that fail.
        public var warning: String?
        public var failingReceivers: [FailingReceiver]?
        /// Why the Alertmanager's counters cannot be read, in which case a failing receiver goes unnoticed.
        public var countersError: String?
        /// The other Alertmanagers that are missing from this Alertmanager's peers, although they and it are set up for clustering.
        public var missingPeers: [String]?
        /// The result of a test alert. Present only after a test, and only if the Alertmanager's counters and configuration can be read.
        public var testResult: TestResult?
        /// The integrations, such as `slack`, that get both the test alert and the heartbeat, so that their counters count both. Present
        /// only after a test.
        public var sharedIntegrations: [String]?
        /// The receivers of the test alert. Present only after a test.
        public var testReceivers: [String]?
        /// The receivers of the heartbeat. Present only after a test, and only if the Alertmanager has a heartbeat.
        public var heartbeatReceivers: [String]?
        /// The receivers that get the test alert or the heartbeat, but are configured to send nothing. Present only after a test, and only
        /// if the configuration can be read.
        public var emptyReceivers: [String]?
        /// Only after a test: whether the test alert is silenced or inhibited.
        public var isTestSuppressed: Bool?

        enum CodingKeys: String, CodingKey {
            case url, error, warning
            case failingReceivers = "failing_receivers"
            case countersError = "counters_error"
            case missingPeers = "missing_peers"
            case testResult = "test_result"
            case sharedIntegrations = "shared_integrations"
            case testReceivers = "test_receivers"
            case heartbeatReceivers = "heartbeat_receivers"
            case emptyReceivers = "empty_receivers"
            case isTestSuppressed = "test_suppressed"
        }

        public init(url: String, error: String? = nil, warning: String? = nil) {
            self.url = url
            self.error = error
            self.warning = warning
        }
    }

    enum CodingKeys: String, CodingKey {
        case alertmanagers
        case settingsDiffer = "settings_differ"
        case doPagesFail = "pages_failing"
    }

    public init(alertmanagers: [Alertmanager], settingsDiffer: Bool) {
        self.alertmanagers = alertmanagers
        self.settingsDiffer = settingsDiffer
    }

    /// A message that names the Alertmanagers with missing peers. Nil if there are none.
    public var missingPeers: String? {
        let parts: [String] = alertmanagers.compactMap { one in one.missingPeers.map { "\(one.url) lacks \(Words.list($0))" } }
        return parts.isEmpty ? nil : parts.joined(separator: "; ") + ". Check --cluster.peer, and port 9094 for TCP and UDP."
    }

    /// One message for each Alertmanager whose counters cannot be read.
    public var notes: [String] {
        alertmanagers.compactMap { one in
            one.countersError.map { "The /metrics of \(one.url) cannot be read, so a failing receiver is not noticed: \($0)." }
        }
    }
}

/// An Alertmanager integration whose notifications fail. Alertmanager's counters usually do not say which of the receivers with that
/// integration is affected.
public struct FailingReceiver: Codable, Equatable, Sendable {
    /// The integration's name, such as `slack`.
    public let integration: String
    /// The receivers that may be affected. Empty if they are not known, as when the configuration cannot be read.
    public let receivers: [String]

    public init(integration: String, receivers: [String]) {
        self.integration = integration
        self.receivers = receivers
    }

    /// A phrase for messages, such as `to pager or tickets (slack)`.
    public var words: String {
        let names: [String] = receivers.count > 4 ? receivers.prefix(3) + ["\(receivers.count - 3) others"] : receivers
        return names.isEmpty ? "by \(integration)" : "to \(Words.list(names, joinedBy: "or")) (\(integration))"
    }
}

extension HeadlineDocument {
    /// The headline with an added finding about the Alertmanager receivers that fail, if any do.
    func with(receiversOf alerting: AlertingDocument?) -> HeadlineDocument {
        guard let alerting else { return self }
        var failing: [FailingReceiver] = []
        for one in alerting.alertmanagers.flatMap({ $0.failingReceivers ?? [] }) where !failing.contains(one) { failing.append(one) }
        guard !failing.isEmpty else { return self }
        let urls: [String] = alerting.alertmanagers.filter { $0.failingReceivers != nil }.map(\.url)
        let what: String = "Notifications \(Words.list(failing.map(\.words))) fail"
        let advice: String = "The log of Alertmanager has the receiver's response."
        guard alerting.doPagesFail == true else {
            return warning(what + ".", cause: "They fail at \(Words.list(urls)). \(advice)", runbook: "QuorumReceiverFailing")
        }
        // The title says "may", because Alertmanager counts failures per integration, not per receiver. So the failed notifications could
        // all be warnings, or could all belong to one of two pagers.
        return adding([
            FindingDocument(
                level: "critical", title: "Pages may reach nobody.", detail: "\(what) at every Alertmanager. \(advice)",
                runbook: "QuorumPagesFailing")
        ])
    }
}
