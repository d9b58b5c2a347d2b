/// The notification counters of one Alertmanager process. They are all that Alertmanager's API reveals about failed notifications.
///
/// Source: Alertmanager, `RetryStage` in the package notify.
public struct NotificationCounters: Equatable, Sendable {
    /// The counters, except for those that are still 0.
    private(set) var counts: [Count] = []
    /// In seconds since 1970: when the process started, and when it last loaded its configuration.
    private var startedAt: Double?
    private var loadedAt: Double?
    /// The value of `alertmanager_config_hash`, as text.
    private(set) var configurationHash: String?
    /// How many of Alertmanager's pings its peers have responded to. It sends about one per second. Nil if it runs without gossip.
    private(set) var gossipPings: Double?

    /// What one counter counts: an integration such as `slack`, in one receiver or in all.
    struct Key: Equatable, Sendable {
        let integration: String
        /// The receiver's name. Nil unless Alertmanager runs with the feature `receiver-name-in-metrics`.
        var receiver: String?

        func covers(_ other: Key) -> Bool { integration == other.integration && (receiver == nil || receiver == other.receiver) }
    }

    struct Count: Equatable, Sendable {
        let key: Key
        /// Alertmanager counts a notification when it begins, and each request of the notification when that request ends.
        var notifications: Int64 = 0
        var requests: Int64 = 0
        var failures: Int64 = 0
        /// The notifications that were permanently refused, or were retried until they timed out.
        var abandoned: Int64 = 0
        /// The total time of the requests that have ended.
        var requestMilliseconds: Int64 = 0

        var requestSeconds: Double { Double(requestMilliseconds) / 1_000 }
        var successes: Int64 { max(0, requests - failures) }
        /// The notifications that have neither succeeded nor been abandoned. A resolved notification that is skipped because of
        /// `send_resolved: false` stays in this number for ever.
        var unfinished: Int64 { notifications - abandoned - successes }
    }

    static let maximumCounts: Int = 1_024
    /// The greatest counter value that is accepted, so that sums cannot overflow.
    private static let maximumValue: Int64 = 1 << 53
    private static let prefix: String = "alertmanager_notification"
    private static let longestStartSeconds: Double = 30

    /// Parses Alertmanager's `/metrics`. Returns nil if the text does not come from an Alertmanager.
    public init?(metrics: [UInt8]) {
        var hasCounters: Bool = false
        for line in metrics.split(separator: UInt8(ascii: "\n")) where line.first != UInt8(ascii: "#") {
            let name: ArraySlice<UInt8> = line.prefix { $0 != UInt8(ascii: "{") && $0 > 32 }
            // The labels of these series have no braces in their values, except for the name of a receiver.
            let rest: ArraySlice<UInt8> = line[name.endIndex...]
            let labels: ArraySlice<UInt8> = rest[..<(rest.lastIndex(of: UInt8(ascii: "}")).map { $0 + 1 } ?? rest.startIndex)]
            let value: String = String(decoding: line[labels.endIndex...].drop { $0 <= 32 }.prefix { $0 > 32 }, as: UTF8.self)
            hasCounters = hasCounters || name.starts(with: Self.prefix.utf8)
            switch String(decoding: name, as: UTF8.self) {
            case "process_start_time_seconds": startedAt = Double(value)
            case "alertmanager_config_last_reload_success_timestamp_seconds": loadedAt = Double(value)
            case "alertmanager_config_hash": configurationHash = value
            // This metric shows that gossip is on. The ping series appear only after the first response.
            case "alertmanager_cluster_members": gossipPings = gossipPings ?? 0
            case "alertmanager_cluster_pings_seconds_count": gossipPings = (gossipPings ?? 0) + (Double(value) ?? 0)
            case Self.prefix + "s_total": add(Double(value), labels, to: \.notifications)
            case Self.prefix + "_requests_total": add(Double(value), labels, to: \.requests)
            case Self.prefix + "_requests_failed_total": add(Double(value), labels, to: \.failures)
            case Self.prefix + "s_failed_total": add(Double(value), labels, to: \.abandoned)
            case Self.prefix + "_latency_seconds_sum":
                add(Double(value).map { ($0 * 1_000).rounded() }, labels, to: \.requestMilliseconds)
            default: break
            }
        }
        if !hasCounters, configurationHash == nil { return nil }
    }

    /// Whether Alertmanager has neither restarted nor reloaded since `former` was read.
    func continues(_ former: NotificationCounters) -> Bool { startedAt == former.startedAt && loadedAt == former.loadedAt }

    /// Whether a counter may include notifications of an earlier configuration. A reload resets only the counters that have a receiver
    /// label.
    func hasOutlivedReload(_ key: Key, after former: NotificationCounters?) -> Bool {
        guard key.receiver == nil, let startedAt, let loadedAt else { return false }
        return former?.startedAt == startedAt || loadedAt - startedAt > Self.longestStartSeconds
    }

    /// The increase of each counter since `former`, in the order of `counts`.
    func changes(since former: NotificationCounters) -> [Count] {
        counts.map { new in
            let isContinued: Bool = new.key.receiver == nil ? startedAt == former.startedAt : continues(former)
            guard isContinued, let old = former.counts.first(where: { $0.key == new.key }),
                old.notifications <= new.notifications, old.requests <= new.requests, old.failures <= new.failures,
                old.abandoned <= new.abandoned
            else { return new }
            return Count(
                key: new.key, notifications: new.notifications - old.notifications, requests: new.requests - old.requests,
                failures: new.failures - old.failures, abandoned: new.abandoned - old.abandoned,
                requestMilliseconds: max(0, new.requestMilliseconds - old.requestMilliseconds))
        }
    }

    /// Adds one series to its counter. Later versions of Alertmanager split a counter by further labels, and those series are summed.
    private mutating func add(_ value: Double?, _ labels: ArraySlice<UInt8>, to field: WritableKeyPath<Count, Int64>) {
        guard let number = value.flatMap({ Int64(exactly: $0) }), (1...Self.maximumValue).contains(number),
            let integration = Self.value(of: "integration", in: labels)
        else { return }
        let key: Key = Key(
            integration: String(integration.unicodeScalars.prefix(32)), receiver: Self.value(of: "receiver_name", in: labels))
        let position: Int = counts.firstIndex { $0.key == key } ?? counts.count
        guard position < Self.maximumCounts else { return }
        if position == counts.count { counts.append(Count(key: key)) }
        counts[position][keyPath: field] = min(Self.maximumValue, counts[position][keyPath: field] + number)
    }

    /// - Parameter labels: the label set of a series, such as `{a="1",b="2"}`.
    private static func value(of name: String, in labels: ArraySlice<UInt8>) -> String? {
        var rest: ArraySlice<UInt8> = labels
        while let quote = rest.firstIndex(of: UInt8(ascii: "\"")) {
            let isWanted: Bool = rest[..<quote].dropFirst().dropLast().elementsEqual(name.utf8)
            var value: [UInt8] = []
            rest = rest[(quote + 1)...]
            while let byte = rest.popFirst(), byte != UInt8(ascii: "\"") {
                let escaped: UInt8? = byte == UInt8(ascii: "\\") ? rest.popFirst() : nil
                value.append(escaped == UInt8(ascii: "n") ? UInt8(ascii: "\n") : escaped ?? byte)
            }
            if isWanted { return String(decoding: value, as: UTF8.self) }
        }
        return nil
    }
}
