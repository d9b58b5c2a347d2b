extension Target {
    /// A label that defines which responses count as healthy. Only probers apply the check, and the label is left out of metrics and
    /// alerts.
    public enum Check: String, CaseIterable, Sendable {
        case status = "quorum_status"
        case body = "quorum_body"
        case forbiddenBody = "quorum_body_not"
        case json = "quorum_json"
        case followsRedirects = "quorum_follow_redirects"
        case skipsVerification = "quorum_insecure_tls"
    }

    public var hasChecks: Bool { labels.contains { $0.check != nil } }
    public var checkLabels: [Label] { labels.filter { $0.check != nil } }

    public var withoutChecks: Target {
        guard hasChecks else { return self }
        var plain: Target = self
        plain.labels.removeAll { $0.check != nil }
        return plain
    }
}

extension Target.Label {
    public var check: Target.Check? { isSetting ? Target.Check(rawValue: name) : nil }
}
