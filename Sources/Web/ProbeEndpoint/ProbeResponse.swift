import ClusterHealth
import Exposition
package import MetricsServer
package import ProbeRuntime

/// What `/probe` says about a target.
package struct ProbeResponse: Sendable {
    let isUp: Bool
    let isVerdict: Bool
    /// The result of this node's own probe, which may contradict the verdict.
    let result: ProbeResult?
    /// The timeout of this node's probe.
    var timeout: Duration?

    package init(isUp: Bool, isVerdict: Bool, result: ProbeResult?, timeout: Duration? = nil) {
        self.isUp = isUp
        self.isVerdict = isVerdict
        self.result = result
        self.timeout = timeout
    }

    package func rendered(for request: WebRequest) -> WebResponse {
        guard request.queryValue("debug") == "true" else {
            return WebResponse(contentType: request.textFormat.contentType, body: request.textFormat.render(families))
        }
        let metrics = String(decoding: TextFormat(accept: nil).render(families), as: UTF8.self)
        var response = WebResponse.text(
            (["Logs for the probe:"] + log + ["", "Metrics that would have been returned:", metrics]).joined(separator: "\n"))
        response.headers.append(("X-Content-Type-Options", "nosniff"))
        return response
    }

    private var families: [MetricFamily] {
        let own: ProbeResult? = result?.obstacle == nil ? result : nil
        var samples = own?.samples.filter { $0.name != "probe_success" } ?? []
        if let own {
            samples.append(
                ProbeSample("quorum_probe_local_success", help: "Whether this node's latest probe succeeded.", value: own.isSuccess ? 1 : 0)
            )
        }
        if let timeout { samples.append(ProbeSample("probe_timeout_seconds", help: "Timeout of the probe.", value: timeout / .seconds(1))) }
        samples.append(ProbeSample("probe_success", help: "Whether the target is up.", value: isUp ? 1 : 0))
        samples.append(
            ProbeSample(
                "quorum_probe_from_verdict", help: "1 if probe_success is the majority's verdict, 0 if this node has just probed alone.",
                value: isVerdict ? 1 : 0))
        return Dictionary(grouping: samples, by: \.name).sorted { $0.key < $1.key }.map { name, samples in
            let points = samples.map { sample in
                let labels = sample.labels.sorted { $0.name < $1.name }.map { (name: $0.name, value: $0.value) }
                return Sample(Labels(labels), Int64(exactly: sample.value).map(MetricValue.signed) ?? .double(sample.value))
            }
            return MetricFamily(name, help: samples[0].help, .gauge(points))
        }
    }

    private var log: [String] {
        let verdict = isVerdict ? ["the majority's verdict is \(isUp ? "up" : "down")"] : []
        guard let result else { return verdict + ["this node has not probed the target"] }
        let outcome = result.isSuccess ? "succeeded" : result.problem.map { "failed (\($0.label)): " } ?? "has no result: "
        return verdict + [isVerdict ? "this node's latest probe ended \(Self.text(result.age)) ago" : "this node probes now"]
            + result.phases.map { "\($0.name): \(Self.text($0.duration))" } + ["the probe \(outcome)\(result.detail)"]
    }

    private static func text(_ duration: Duration) -> String { "\((duration / .microseconds(100)).rounded() / 10) ms" }
}
