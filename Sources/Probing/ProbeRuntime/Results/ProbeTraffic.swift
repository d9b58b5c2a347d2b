import Synchronization

/// What probes have exchanged with their servers. Bytes include TLS, but neither name lookups nor the headers of TCP, UDP and IP.
public struct ProbeTraffic: Equatable, Sendable {
    public var sentBytes: Int = 0
    public var receivedBytes: Int = 0
    /// The number of HTTP requests, including redirects and retries.
    public var httpRequests: Int = 0

    mutating func add(_ other: ProbeTraffic) {
        sentBytes += other.sentBytes
        receivedBytes += other.receivedBytes
        httpRequests += other.httpRequests
    }
}

/// Adds up the traffic of the probes that have ended, on any thread.
public final class TrafficMeter: Sendable {
    private let sum: Mutex<ProbeTraffic> = Mutex(ProbeTraffic())

    public var total: ProbeTraffic { sum.withLock { $0 } }

    func add(_ traffic: ProbeTraffic) { sum.withLock { $0.add(traffic) } }
}
