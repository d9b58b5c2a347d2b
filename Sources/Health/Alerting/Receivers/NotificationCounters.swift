/// What one process of Alertmanager has counted. It counts by integration, such as `slack`, and says nothing else about a failure.
///
/// Source: Alertmanager, `RetryStage` in the package notify.
public struct NotificationCounters: Equatable, Sendable {
    /// Alertmanager lists some integrations only after their first request.
    private(set) var counts: [Count] = []
    /// The values of `process_start_time_seconds` and `alertmanager_config_hash`, as they are written.
    private var startedAt: String = ""
    private(set) var configurationHash: String?

    struct Count: Equatable, Sendable {
        let integration: String
        var requests: UInt64 = 0
        var failures: UInt64 = 0
        /// Notifications that were refused for good, or retried until their time was up.
        var abandoned: UInt64 = 0

        var successes: UInt64 { requests - min(requests, failures) }
    }

    private static let maximumIntegrations: Int = 64
    private static let prefix: String = "alertmanager_notification"

    /// Reads `/metrics`. Nil if that is not Alertmanager's.
    ///
    /// - Complexity: O(bytes)
    public init?(metrics: [UInt8]) {
        for line in metrics.split(separator: UInt8(ascii: "\n")) where line.first != UInt8(ascii: "#") {
            let name: ArraySlice<UInt8> = line.prefix { $0 != UInt8(ascii: "{") && $0 > 32 }
            // The labels of these series have no braces in their values, except for the name of a receiver.
            let rest: ArraySlice<UInt8> = line[name.endIndex...]
            let labels: ArraySlice<UInt8> = rest[..<(rest.lastIndex(of: UInt8(ascii: "}")).map { $0 + 1 } ?? rest.startIndex)]
            let value: String = String(decoding: line[labels.endIndex...].drop { $0 <= 32 }.prefix { $0 > 32 }, as: UTF8.self)
            switch String(decoding: name, as: UTF8.self) {
            case "process_start_time_seconds": startedAt = value
            case "alertmanager_config_hash": configurationHash = value
            case Self.prefix + "_requests_total": add(value, labels) { $0.requests &+= $1 }
            case Self.prefix + "_requests_failed_total": add(value, labels) { $0.failures &+= $1 }
            case Self.prefix + "s_failed_total": add(value, labels) { $0.abandoned &+= $1 }
            default: break
            }
        }
        if counts.isEmpty, configurationHash == nil { return nil }
    }

    /// What has been counted since. A restart begins at 0, and so can a reload.
    func changes(since former: NotificationCounters) -> [Count] {
        counts.map { new in
            guard startedAt == former.startedAt, let old = former.counts.first(where: { $0.integration == new.integration }),
                old.requests <= new.requests, old.failures <= new.failures, old.abandoned <= new.abandoned
            else { return new }
            return Count(
                integration: new.integration, requests: new.requests - old.requests, failures: new.failures - old.failures,
                abandoned: new.abandoned - old.abandoned)
        }
    }

    /// Later versions split a counter by further labels, which are added up.
    private mutating func add(_ value: String, _ labels: ArraySlice<UInt8>, with sum: (inout Count, UInt64) -> Void) {
        let key: [UInt8] = Array(#"integration=""#.utf8)
        guard let number = Double(value).flatMap({ UInt64(exactly: $0) }),
            let label = labels.dropFirst().split(separator: UInt8(ascii: ",")).first(where: { $0.starts(with: key) })
        else { return }
        let integration: String = String(decoding: label.dropFirst(key.count).prefix(32).prefix { $0 != UInt8(ascii: "\"") }, as: UTF8.self)
        if !counts.contains(where: { $0.integration == integration }), counts.count < Self.maximumIntegrations {
            counts.append(Count(integration: integration))
        }
        if let position = counts.firstIndex(where: { $0.integration == integration }) { sum(&counts[position], number) }
    }
}
