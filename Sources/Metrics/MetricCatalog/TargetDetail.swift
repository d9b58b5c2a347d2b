import Exposition

/// What this node has measured of one target, for `--watch.detail-metrics`.
public struct TargetDetail: Sendable {
    let target: TargetLatency.Name
    let successes: UInt64
    let failures: UInt64
    /// The phases of the latest probe. No name occurs twice.
    public var phases: [(name: String, duration: Duration)] = []
    /// The status of the latest probe's final response, or 0 without one; nil unless that was an HTTP probe.
    public var httpStatus: Int?

    public init(target: TargetLatency.Name, successes: UInt64, failures: UInt64) {
        self.target = target
        self.successes = successes
        self.failures = failures
    }
}

extension ArraySlice<TargetDetail>: MetricFacts {
    static var scope: MetricDefinition.Scope { .everyNode }
}

extension Catalog {
    static let details: [Metric<ArraySlice<TargetDetail>>] = [
        .counter(
            "quorum_target_results_total",
            help: "This node's results for the target, one per interval: success or failure; only with --watch.detail-metrics",
            Series(labels: ["member", "result"]) { details in
                let success: Labels = Labels(("result", "success"))
                let failure: Labels = Labels(("result", "failure"))
                var samples: [Sample] = []
                samples.reserveCapacity(2 * details.count)
                for detail in details {
                    samples.append(Sample(detail.target.labels.adding(success), .unsigned(detail.successes)))
                    samples.append(Sample(detail.target.labels.adding(failure), .unsigned(detail.failures)))
                }
                return samples
            }),
        .gauge(
            "quorum_target_phase_seconds",
            help: "Duration of each phase of this node's latest probe of the target; only with --watch.detail-metrics",
            Series(labels: ["member", "phase"]) { details in
                var rendered: [(name: String, labels: Labels)] = []
                var samples: [Sample] = []
                for detail in details {
                    for (name, duration) in detail.phases {
                        let position: Int = rendered.firstIndex { $0.name == name } ?? rendered.count
                        if position == rendered.count { rendered.append((name, Labels(("phase", name)))) }
                        samples.append(Sample(detail.target.labels.adding(rendered[position].labels), .measured(duration)))
                    }
                }
                return samples
            }),
        .gauge(
            "quorum_target_http_status_code",
            help: "HTTP status of this node's latest probe of the target, or 0 without a response; only with --watch.detail-metrics",
            Series(labels: ["member"]) { details in
                details.compactMap { detail in detail.httpStatus.map { Sample(detail.target.labels, $0.metricValue) } }
            }),
    ]
}
