public import ClusterHealth
import NameResolution

/// What a kind of probe has measured. Each target keeps one, so it is small, and becomes samples only when somebody asks.
public protocol ProbeMetrics: Sendable {
    func samples(of result: ProbeResult) -> [ProbeSample]

    /// The phases as blackbox_exporter reports them for this kind of probe, each name once.
    func phases(of result: ProbeResult) -> [ProbePhase]

    /// The status of an HTTP probe's final response, or 0 without one; nil for other kinds of probe.
    var httpStatus: Int? { get }
}

extension ProbeMetrics {
    public func phases(of result: ProbeResult) -> [ProbePhase] { [] }
    public var httpStatus: Int? { nil }
}

/// One value of a gauge that blackbox_exporter has under the same name.
public struct ProbeSample: Equatable, Sendable {
    public var name: String
    public var help: String
    public var labels: [Target.Label]
    public var value: Double

    public init(_ name: String, help: String, labels: [Target.Label] = [], value: Double) {
        self.name = name
        self.help = help
        self.labels = labels
        self.value = value
    }

    /// The seconds in each phase, with the label `phase`.
    public static func phases(_ name: String, help: String, _ phases: [ProbePhase]) -> [ProbeSample] {
        phases.map { phase in
            ProbeSample(name, help: help, labels: [Target.Label(name: "phase", value: phase.name)], value: phase.duration / .seconds(1))
        }
    }
}

extension ProbeResult {
    /// The samples that every probe has, and those of this probe's kind.
    public var samples: [ProbeSample] {
        [
            ProbeSample("probe_success", help: "Whether the probe succeeded.", value: isSuccess ? 1 : 0),
            ProbeSample("probe_duration_seconds", help: "Duration of the whole probe.", value: duration / .seconds(1)),
        ] + lookupSamples + (metrics?.samples(of: self) ?? [])
    }

    private var lookupSamples: [ProbeSample] {
        guard let lookupDuration else { return [] }
        // FNV-1a.
        let hash = address?.octets.reduce(2_166_136_261 as UInt32) { ($0 ^ UInt32($1)) &* 16_777_619 } ?? 0
        let version: Double = address.map { $0.isIPv6 ? 6 : 4 } ?? 0
        return [
            ProbeSample("probe_dns_lookup_time_seconds", help: "Duration of the name lookup.", value: lookupDuration / .seconds(1)),
            ProbeSample("probe_ip_protocol", help: "IP version of the probed address: 4, 6, or 0 without one.", value: version),
            ProbeSample("probe_ip_addr_hash", help: "Hash of the probed address, which changes with it.", value: Double(hash)),
        ]
    }
}
