/// How a node's alerts reach Alertmanager: part of its status, and the response to `POST /api/v1/alerts/test`.
public struct AlertingDocument: Codable, Equatable, Sendable {
    public var alertmanagers: [Alertmanager]
    /// Whether the leader's heartbeat shows other settings than this node's, or is missing.
    public var settingsDiffer: Bool

    public struct Alertmanager: Codable, Equatable, Sendable {
        public var url: String
        /// Why it accepts no alerts; absent while it does.
        public var error: String?
        /// Only after a test.
        public var testReceivers: [String]?
        /// Only after a test, and absent when it has no heartbeat.
        public var heartbeatReceivers: [String]?

        enum CodingKeys: String, CodingKey {
            case url, error
            case testReceivers = "test_receivers"
            case heartbeatReceivers = "heartbeat_receivers"
        }

        public init(url: String, error: String? = nil) {
            self.url = url
            self.error = error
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
            let title: String =
                failing.count == all
                ? "No Alertmanager accepts alerts from \(node)."
                : "\(failing.count) of \(all) Alertmanagers \(failing.count == 1 ? "accepts" : "accept") no alerts from \(node)."
            let causes: [String] = failing.map { "\($0.url): \($0.error ?? "")." }
            headline = headline.warning(title, cause: causes.joined(separator: " "), runbook: "QuorumAlertmanagerFailing")
        }
        guard alerting.settingsDiffer else { return headline }
        return headline.warning(
            "The leader does not send alerts with the settings of \(node).",
            cause: "All nodes need the same --alert flags, and must reach the Alertmanagers.", runbook: "QuorumAlertSettingsDiffer")
    }
}
