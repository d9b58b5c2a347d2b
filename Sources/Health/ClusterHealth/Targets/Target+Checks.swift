extension Target {
    /// A label that defines what a probe asks, or which responses count as healthy. Only probers apply the check, and the label is left out
    /// of metrics and alerts.
    public enum Check: String, CaseIterable, Sendable {
        case status = "quorum_status"
        case body = "quorum_body"
        case forbiddenBody = "quorum_body_not"
        case json = "quorum_json"
        case followsRedirects = "quorum_follow_redirects"
        case skipsVerification = "quorum_insecure_tls"
        case method = "quorum_method"
        case requestBody = "quorum_request_body"
        case headers = "quorum_headers"
        case dnsType = "quorum_dns_type"
        case dnsServer = "quorum_dns_server"
        case dnsAnswer = "quorum_dns_answer"

        /// The longest value of a check, in bytes.
        public static let maximumBytes: Int = 8 << 10
        public static let ofDNS: [Check] = [.dnsType, .dnsServer, .dnsAnswer]
        public static let ofHTTP: [Check] = allCases.filter { !ofDNS.contains($0) }

        /// The `FeatureLevel` from which programs know the label as a check.
        public var level: UInt32 {
            switch self {
            case .status, .body, .forbiddenBody, .json, .followsRedirects, .skipsVerification: FeatureLevel.checks
            case .method, .requestBody, .headers, .dnsType, .dnsServer, .dnsAnswer: FeatureLevel.requests
            }
        }

        /// Whether a target from Prometheus may have the label. Service discovery must not decide what the probers send.
        public var isImportable: Bool { level == FeatureLevel.checks }

        /// Whether the whole value counts as a secret.
        public var isSecret: Bool { self == .requestBody || self == .headers }
    }

    /// The name of the built-in module that looks up the target's address in DNS.
    public static let dnsLookup: String = "dns_lookup"

    public var isDNSLookup: Bool { module == Self.builtInPrefix + Self.dnsLookup }
    public var hasChecks: Bool { labels.contains { $0.check != nil } }
    public var checkLabels: [Label] { labels.filter { $0.check != nil } }
    public var withoutChecks: Target { without { _ in true } }

    /// The words that tell apart the probes of one address and one module: a DNS lookup's type and server, or an HTTP method.
    public var variant: [String] {
        func value(_ check: Check) -> String? { labels.first { $0.name == check.rawValue }?.value }
        if isDNSLookup { return [value(.dnsType)?.uppercased() ?? "A", value(.dnsServer)?.lowercased()].compactMap(\.self) }
        guard let method = value(.method)?.uppercased() else { return [] }
        return module.isEmpty && method == "GET" ? [] : [method]
    }

    /// The `FeatureLevel` at which the probers can apply all of the target's checks, or 0 if it has none. An imported target never needs
    /// more than `FeatureLevel.checks`, because the probers refuse its other checks.
    var levelOfChecks: UInt32 {
        let level: UInt32 = labels.lazy.compactMap(\.check?.level).max() ?? 0
        return source.isEmpty ? level : min(level, FeatureLevel.checks)
    }

    func without(checks isRemoved: (Check) -> Bool) -> Target {
        guard hasChecks else { return self }
        var plain: Target = self
        plain.labels.removeAll { $0.check.map(isRemoved) == true }
        return plain
    }
}

extension Target.Check {
    /// Whether a replica of a cluster with this required level takes the label for a check. Version 2.0 has imported a label that it did
    /// not know as an ordinary one. Stored entries must apply as they did then, and new ones as on a replica of the last release.
    func isKnown(atRequiredLevel required: UInt32) -> Bool { level <= max(required, FeatureLevel.checks) }
}

extension Target.Label {
    public var check: Target.Check? {
        guard isSetting else { return nil }
        // Each pass over a list asks this, and `init(rawValue:)` would compare the bytes of all names.
        let length: Int = name.utf8.count
        return Target.Check.allCases.first { $0.rawValue.utf8.count == length && $0.rawValue == name }
    }
}

extension TargetSet {
    /// Whether some targets have `Target.Check` labels that probers ignore for now, because `requiredLevel` is too low for them.
    public var hasWaitingChecks: Bool { levelOfChecks > requiredLevel }

    /// One of the set's targets without the checks that wait.
    public func asProbed(_ target: Target) -> Target {
        hasWaitingChecks && target.levelOfChecks > requiredLevel ? target.without { $0.level > requiredLevel } : target
    }
}
