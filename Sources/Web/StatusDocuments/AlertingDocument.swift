/// How a node's alerts reach Alertmanager: part of its status, and the response to `POST /api/v1/alerts/test`.
public struct AlertingDocument: Codable, Equatable, Sendable {
    public var alertmanagers: [Alertmanager]
    /// Whether the leader's heartbeat shows other settings than this node's, or is missing.
    public var settingsDiffer: Bool

    public struct Alertmanager: Codable, Equatable, Sendable {
        public var url: String
        /// Why the heartbeat or a critical alert does not arrive.
        public var error: String?
        /// What else is wrong, while pages still leave.
        public var warning: String?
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
    }

    public init(alertmanagers: [Alertmanager], settingsDiffer: Bool) {
        self.alertmanagers = alertmanagers
        self.settingsDiffer = settingsDiffer
    }
}

extension HeadlineDocument {
    /// Adds what keeps the node's alerts from arriving.
    func with(alerting: AlertingDocument?, of node: String) -> HeadlineDocument {
        guard let alerting else { return self }
        var headline: HeadlineDocument = self
        let failing: [AlertingDocument.Alertmanager] = alerting.alertmanagers.filter { $0.error != nil }
        if !failing.isEmpty {
            let all: Int = alerting.alertmanagers.count
            let place: String = failing.count == all ? "every Alertmanager" : "\(failing.count) of \(all) Alertmanagers"
            let title: String = "Alerts from \(node) fail at \(place)."
            let causes: [String] = failing.map { "\($0.url): \($0.error ?? "")." }
            headline = headline.warning(title, cause: causes.joined(separator: " "), runbook: "QuorumAlertmanagerFailing")
        }
        let doubts: [String] = alerting.alertmanagers.compactMap { one in one.warning.map { "\(one.url): \($0)." } }
        if !doubts.isEmpty {
            headline = headline.warning(
                "Not all alerts from \(node) are confirmed.", cause: doubts.joined(separator: " "), runbook: "QuorumAlertsUnconfirmed")
        }
        guard alerting.settingsDiffer else { return headline }
        return headline.warning(
            "The leader does not send alerts with the settings of \(node).",
            cause: "All nodes need the same --alert flags, and must reach the Alertmanagers.", runbook: "QuorumAlertSettingsDiffer")
    }
}
