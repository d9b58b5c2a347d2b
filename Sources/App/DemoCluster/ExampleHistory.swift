import ClusterHealth
import FoundationEssentials
import Glibc
import RaftCore
import ResponseHistory

/// A month of invented response times for the demo's services, so that their charts have something to show from the start.
///
/// All services are slower in the afternoon, and from the prober c. The prober b was off for some hours. The slow service was fast until a
/// deploy four days ago, and since then 13 % of its probes time out.
struct ExampleHistory {
    private let prober: String
    /// The present hour since 1970. The history ends before it.
    private let present: Int64
    private var random: RandomSource

    /// An hour's response times: each part has a factor for the typical time, and its share of the successful probes.
    private static let spread: [(factor: Double, share: Double)] = [(0.8, 0.2), (1, 0.5), (1.25, 0.2), (1.6, 0.08), (2.2, 0.02)]
    private static let probesPerHour: Double = 3_600

    /// Writes one prober's history into its data directory, before its node starts.
    static func write(of prober: String, in directory: String, at time: WallTime) throws(DemoError) {
        let services: [DemoServers.Server] = DemoServers.services.filter {
            $0.probers?.split(separator: ",").contains(Substring(prober)) ?? true
        }
        let present: Int64 = Hours.number(at: time)
        var history: ExampleHistory = ExampleHistory(prober: prober, present: present)
        let month: Hours = Hours(Hours(last: .month, at: time).range.lowerBound..<present)
        do {
            try FileManager.default.createDirectory(
                atPath: directory, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
            try ResponseFile.writeExample(in: directory, names: services.map(\.name), hours: month) {
                history.counts(of: services[$0], in: $1)
            }
        } catch {
            throw .cannotStart("the node \(prober)", reason: "its example data cannot be written: \(error)")
        }
    }

    private init(prober: String, present: Int64) {
        self.prober = prober
        self.present = present
        random = RandomSource(seed: prober.utf8.reduce(0) { $0 &+ UInt64($1) })
    }

    private mutating func counts(of service: DemoServers.Server, in hour: Int64) -> ResponseCounts {
        var counts: ResponseCounts = ResponseCounts()
        let today: Int64 = present - present % 24
        // Older days are kept only as a whole. There, one hour stands for six, so that the demo starts sooner.
        let length: Int64 = hour < today - 8 * 24 ? 6 : 1
        let isOff: Bool = prober == "b" && (today - 44..<today - 36).contains(hour)
        guard hour % length == 0, !isOff else { return counts }
        let isSlowService: Bool = service.name == DemoServers.slowService
        let isDeployed: Bool = isSlowService && hour >= today - 4 * 24 + 14
        let delay: Double = isSlowService ? (isDeployed ? 2 : 0.18) : service.delaySeconds ?? 0
        let rhythm: Double = 1 + 0.25 * sin(Double(hour % 24 - 9) * Double.pi / 12)
        let typical: Double = (delay + 0.001) * rhythm * noise(0.08) * (prober == "c" ? 1.5 : 1)
        let probes: Double = Self.probesPerHour * Double(length)
        let timeouts: Double = isDeployed ? probes * 0.13 * noise(0.2) : 0
        let failures: Double = service.isUnreliable ? probes * 0.2 * noise(0.4) : 0
        counts.add(.timeout(.seconds(5)), times: UInt32(timeouts))
        counts.add(.failure, times: UInt32(failures))
        for (factor, share) in Self.spread {
            counts.add(.success(.seconds(min(typical * factor, 4.9))), times: UInt32((probes - timeouts - failures) * share))
        }
        return counts
    }

    /// A random factor that differs from 1 by at most `reach`.
    private mutating func noise(_ reach: Double) -> Double { 1 + reach * (Double(random.number(below: 2_001)) / 1_000 - 1) }
}
