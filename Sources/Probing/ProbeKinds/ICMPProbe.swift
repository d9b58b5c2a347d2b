public import Addresses
import ClusterHealth
import NameResolution
public import ProbeOptions
public import ProbeRuntime

/// The `icmp` prober: one echo request.
public struct ICMPProbe: ConfigurableKind {
    private var choice = AddressChoice.any
    private var echo = EchoOptions()

    public static let builtIn = ICMPProbe()
    /// The largest payload that fits into an IPv6 packet.
    private static let maximumPayload = 65_527

    private init() {}

    public init(_ options: OptionSection) throws(OptionError) {
        choice = .preferred(try IPPreference(options))
        echo.source = try options.sourceAddress()
        echo.dontFragment = try options.bool("dont_fragment") ?? false
        if let ttl = try options.integer("ttl", in: 0...255), ttl > 0 { echo.hopLimit = UInt8(ttl) }
        switch try options.integer("payload_size") ?? 0 {
        case 0: break
        case let size where (1...ICMPProbe.maximumPayload).contains(size): echo.payloadSize = size
        default: options.unusable("payload_size", "is not between 0 and \(ICMPProbe.maximumPayload)")
        }
    }

    public var isLight: Bool { true }
    public var usesTCP: Bool { false }

    public func check(_ address: String) throws(AddressError) { _ = try host(address) }

    private func host(_ address: String) throws(AddressError) -> HostPort {
        let host: HostPort = try HostPort(address, allowed: "a host")
        // Only the built-in probe (`choice == .any`) tolerates a port, because its target list may have been written for other probes.
        guard host.port == nil || choice == .any else { throw AddressError("has a port", allowed: "a host") }
        return host
    }

    public func start(_ run: ProbeRun) {
        run.metrics = Metrics()
        guard let target = run.parsedAddress(host) else { return }
        run.resolve(target, choice) { addresses in
            run.sendEcho(to: addresses[0], echo) { hopLimit in
                run.metrics = Metrics(hopLimit: hopLimit)
                run.succeed()
            }
        }
    }

    private struct Metrics: ProbeMetrics {
        var hopLimit: Int?

        func phases(of result: ProbeResult) -> [ProbePhase] { ["resolve", "rtt", "setup"].map { result.total($0) } }

        func samples(of result: ProbeResult) -> [ProbeSample] {
            // The phase in which the probe failed counts as 0, so that a lost packet does not look like a slow one.
            let ended: [ProbePhase] = phases(of: result.isSuccess ? result : result.withoutLastPhase)
            let times = ProbeSample.phases("probe_icmp_duration_seconds", help: "Duration of each phase of the echo.", ended)
            guard let hopLimit else { return times }
            return times + [ProbeSample("probe_icmp_reply_hop_limit", help: "TTL or hop limit of the reply.", value: Double(hopLimit))]
        }
    }
}
