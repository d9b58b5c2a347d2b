/// How a node's alerts reach Alertmanager: part of its status, and the response to `POST /api/v1/alerts/test`.
public struct AlertingDocument: Codable, Equatable, Sendable {
    public var alertmanagers: [Alertmanager]
    /// Whether the leader's heartbeat shows other settings than this node's, or is missing.
    public var settingsDiffer: Bool
    /// True while every page fails at the receivers of every Alertmanager; otherwise absent.
    public var doPagesFail: Bool?

    /// What has become of a test alert that an Alertmanager has accepted.
    public enum TestResult: String, Codable, Sendable {
        case sent, failed
        /// It leaves the notification to a peer.
        case peer
        /// It has not tried in time.
        case missing
    }

    public struct Alertmanager: Codable, Equatable, Sendable {
        public var url: String
        /// Why the heartbeat or a critical alert does not arrive.
        public var error: String?
        /// What else is wrong, while pages still leave.
        public var warning: String?
        public var failingReceivers: [FailingReceiver]?
        /// Why its counters cannot be read, so that a failing receiver would not be noticed.
        public var countersError: String?
        /// The other Alertmanagers that are not its peers, although both are set up for peers.
        public var missingPeers: [String]?
        /// Only after a test, and absent unless its counters and its configuration can be read.
        public var testResult: TestResult?
        /// Only after a test: its integrations whose counters count heartbeats too.
        public var sharedIntegrations: [String]?
        /// Only after a test.
        public var testReceivers: [String]?
        /// Only after a test, and absent when it has no heartbeat.
        public var heartbeatReceivers: [String]?
        /// Only after a test: those of both kinds that send nothing. Absent when its configuration cannot be read.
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

    /// Names the Alertmanagers that are no peers; nil when there are none.
    public var missingPeers: String? {
        let parts: [String] = alertmanagers.compactMap { one in one.missingPeers.map { "\(one.url) lacks \(Words.list($0))" } }
        return parts.isEmpty ? nil : parts.joined(separator: "; ") + ". Check --cluster.peer, and port 9094 for TCP and UDP."
    }

    /// Names the Alertmanagers whose counters cannot be read.
    public var notes: [String] {
        alertmanagers.compactMap { one in
            one.countersError.map { "The /metrics of \(one.url) cannot be read, so a failing receiver is not noticed: \($0)." }
        }
    }
}

/// An integration of Alertmanager whose notifications fail. The counters do not tell which of its receivers that is.
public struct FailingReceiver: Codable, Equatable, Sendable {
    /// Such as `slack`.
    public let integration: String
    /// Empty when the configuration cannot be read.
    public let receivers: [String]

    public init(integration: String, receivers: [String]) { (self.integration, self.receivers) = (integration, receivers) }

    /// Such as `to pager or tickets (slack)`.
    public var words: String {
        let names: [String] = receivers.count > 4 ? receivers.prefix(3) + ["\(receivers.count - 3) others"] : receivers
        return names.isEmpty ? "by \(integration)" : "to \(Words.list(names, joinedBy: "or")) (\(integration))"
    }
}

extension HeadlineDocument {
    /// Adds the receivers that fail.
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
        // The counters go by integration, so the failures may be those of warnings, or of one pager of two.
        return adding([
            FindingDocument(
                level: "critical", title: "Pages may reach nobody.", detail: "\(what) at every Alertmanager. \(advice)",
                runbook: "QuorumPagesFailing")
        ])
    }
}
