public import ClusterHealth
import Exposition

/// What this node has measured of one target, for `--watch.detail-metrics`.
public struct TargetDetail: Sendable {
    let target: Name
    let successes: UInt64
    let failures: UInt64
    /// The phases of the latest probe that have ended. No name occurs twice.
    public var phases: [(name: String, duration: Duration)] = []
    /// The status of the latest probe's final response, or 0 without one; nil unless that was an HTTP probe.
    public var httpStatus: Int?

    /// A target's name and labels, rendered.
    public struct Name: Sendable {
        let labels: Labels
        /// The name, and the labels that `quorum_member_up` has from the target list.
        let withListed: Labels

        /// A target's labels of these names get the prefix `exported_`. With `honor_labels`, a target's own `job` and `instance` would
        /// replace those of the node, and so merge the series of all probers.
        private static let taken: [String] = ["result", "job", "instance"]

        public init(_ target: Target, alsoTaken: [String] = []) {
            let listed: [Target.Label] = PublishedTarget(target).labels.filter(\.isOnSeries)
            let pairs: [(name: String, value: String)] = listed.filter { $0.name != "member" && $0.name != "role" }.map { label in
                guard Self.taken.contains(label.name) || alsoTaken.contains(label.name) else { return (label.name, label.value) }
                var name: String = label.name
                repeat { name = "exported_" + name } while listed.contains { $0.name == name }
                return (name, label.value)
            }
            labels = Labels(("member", target.name))
            withListed = Labels([("member", target.name)] + pairs)
        }
    }

    public init(target: Name, successes: UInt64, failures: UInt64) {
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
            help: "This node's results for the target, one per interval outside maintenance; only with --watch.detail-metrics",
            Series(labels: ["member", "result"]) { details in
                let success: Labels = Labels(("result", "success"))
                let failure: Labels = Labels(("result", "failure"))
                var samples: [Sample] = []
                samples.reserveCapacity(2 * details.count)
                for detail in details {
                    samples.append(Sample(detail.target.withListed.adding(success), .unsigned(detail.successes)))
                    samples.append(Sample(detail.target.withListed.adding(failure), .unsigned(detail.failures)))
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
