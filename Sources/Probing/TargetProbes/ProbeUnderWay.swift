import CProbes
import ClusterHealth

/// A target as the engine knows it.
struct WatchedTarget {
    /// Nil when the target's address makes no sense.
    let address: TargetAddress?
    /// Set when the host is no name.
    let numeric: NetworkAddress?
    /// Counts failures, so that the next probe tries the next address of a name.
    var choice: UInt8 = 0
    /// When it last showed its certificate.
    var certificateShownAt: Int64 = 0

    init(_ target: Target) {
        address = TargetAddress(target)
        numeric = address.flatMap { NetworkAddress(numeric: $0.host) }
    }
}

/// One probe, from its beginning to its result. Small, because thousands may be under way.
struct ProbeUnderWay {
    var target = TargetID(0)
    /// Tells this probe from earlier ones in the same slot.
    var generation: UInt32 = 0
    var phase = Phase.free
    /// -1 while there is none.
    var socket: Int32 = -1
    var began: Int64 = 0
    /// Nil for probes that say nothing over their connection.
    var exchange: HTTPExchange?

    enum Phase {
        case free
        /// Waits for the first address of its name.
        case naming
        case connecting
        case echoing
        case shakingHands
        case sending
        case reading
    }
}

/// The request and the answer of an HTTP probe.
@safe final class HTTPExchange {
    let request: [UInt8]
    var sent = 0
    var received: [UInt8] = []
    var tls: OpaquePointer?

    /// Bytes that are read at most, in search of the status.
    static let maximumAnswer = 8_192
    /// All that has come is looked at again after each, so a server that sends single bytes must not go on for long.
    static let maximumReads = 100
    var reads = 0

    init(request: [UInt8]) { self.request = request }

    deinit { unsafe quorum_tls_close(tls) }
}

/// Deadlines in the order in which they end. Probes that end earlier stay in it until then.
struct DeadlineQueue {
    private var items: [(at: Int64, key: ProbeKey)] = []
    private var start = 0

    var first: Int64? { start < items.count ? items[start].at : nil }

    /// - Parameter instant: not before that of the last one.
    mutating func append(_ key: ProbeKey, at instant: Int64) { items.append((instant, key)) }

    /// Takes the first one if it has ended.
    mutating func take(before instant: Int64) -> ProbeKey? {
        guard start < items.count, items[start].at <= instant else { return nil }
        defer {
            start += 1
            if start >= 1_024, start * 2 >= items.count {
                items.removeFirst(start)
                start = 0
            }
        }
        return items[start].key
    }
}
