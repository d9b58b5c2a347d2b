/// The traffic that all probers together cause at one target, estimated from each prober's latest probe.
public struct TrafficDocument: Codable, Equatable, Sendable {
    public var requestsPerDay: Int
    /// The bytes in both directions together.
    public var bytesPerDay: Int
    /// How many probers the sums include.
    public var probers: Int
    /// The estimate as a phrase, such as `about 17,280 requests and 460 MB a day, from 3 probers`.
    public var summary: String

    enum CodingKeys: String, CodingKey {
        case probers, summary
        case requestsPerDay = "requests_per_day"
        case bytesPerDay = "bytes_per_day"
    }

    /// The cap on one prober's estimate, so that the sums cannot overflow.
    private static let largestEstimate: UInt64 = 1 << 50

    /// Sums the probers' estimates. Returns nil if there are none.
    ///
    /// - Parameter all: the number of the target's probers, including those that have given no estimate.
    public init?(_ estimates: [(requests: UInt64, bytes: UInt64)], of all: Int) {
        guard !estimates.isEmpty else { return nil }
        requestsPerDay = estimates.reduce(0) { $0 + Int(min($1.requests, Self.largestEstimate)) }
        bytesPerDay = estimates.reduce(0) { $0 + Int(min($1.bytes, Self.largestEstimate)) }
        probers = estimates.count
        let volume: String = bytesPerDay == 0 ? "" : " and " + Self.size(bytesPerDay)
        let origin: String = probers < all ? "\(probers) of \(all) probers" : probers == 1 ? "1 prober" : "\(probers) probers"
        summary = "about \(Words.number(requestsPerDay)) requests\(volume) a day, from \(origin)"
    }

    /// Formats a size in decimal units, which is how providers bill traffic.
    private static func size(_ bytes: Int) -> String {
        let units: [(name: String, bytes: Double)] = [("TB", 1e12), ("GB", 1e9), ("MB", 1e6), ("kB", 1e3)]
        guard let unit = units.first(where: { Double(bytes) >= $0.bytes }) else { return "\(bytes) bytes" }
        let value: Double = Double(bytes) / unit.bytes
        return value < 10 ? "\((value * 10).rounded() / 10) \(unit.name)" : "\(Words.number(Int(value.rounded()))) \(unit.name)"
    }
}
