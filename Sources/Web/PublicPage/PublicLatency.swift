public import StatusDocuments

/// A target's response times in the last 24 hours. Each figure is the median of the probers. It has no count and no share of probes,
/// because those would tell how many probers there are.
public struct PublicLatency: Encodable, Equatable, Sendable {
    /// The start of the first hour.
    public let start: Timestamp
    /// The percentiles of the whole period. They are absent if no probe had a response time.
    public let p50: Percentile?
    public let p95: Percentile?
    /// The percentiles of each hour, oldest first. An hour without a response time has null.
    public let hourlyP50: [Percentile?]
    public let hourlyP95: [Percentile?]
    /// True if the period has the demo's example data, and otherwise absent.
    public let isExample: Bool?

    /// A worse percentile compares as greater.
    public enum Percentile: Comparable, Encodable, Sendable {
        case seconds(Double)
        /// The percentile is among the timeouts.
        case timeout

        fileprivate init?(seconds: Double?, isTimeout: Bool?) {
            if isTimeout == true {
                self = .timeout
            } else if let seconds {
                self = .seconds(seconds)
            } else {
                return nil
            }
        }

        public func encode(to encoder: any Encoder) throws {
            var container: any SingleValueEncodingContainer = encoder.singleValueContainer()
            switch self {
            case .seconds(let seconds): try container.encode(seconds)
            case .timeout: try container.encode("timeout")
            }
        }

        var text: String {
            switch self {
            case .seconds(let seconds) where seconds < 0.001: "<1 ms"
            case .seconds(let seconds) where seconds < 1: "\(Int((seconds * 1_000).rounded())) ms"
            case .seconds(let seconds): "\((seconds * 10).rounded() / 10) s"
            case .timeout: "timed out"
            }
        }
    }

    enum CodingKeys: String, CodingKey {
        case start, p50, p95
        case hourlyP50 = "hourly_p50"
        case hourlyP95 = "hourly_p95"
        case isExample = "example"
    }

    public init(start: Timestamp, total: ResponseTimesDocument?, hours: [ResponseTimesDocument?], isExample: Bool) {
        self.start = start
        p50 = Percentile(seconds: total?.p50Seconds, isTimeout: total?.p50IsTimeout)
        p95 = Percentile(seconds: total?.p95Seconds, isTimeout: total?.p95IsTimeout)
        hourlyP50 = hours.map { Percentile(seconds: $0?.p50Seconds, isTimeout: $0?.p50IsTimeout) }
        hourlyP95 = hours.map { Percentile(seconds: $0?.p95Seconds, isTimeout: $0?.p95IsTimeout) }
        self.isExample = isExample ? true : nil
    }
}
