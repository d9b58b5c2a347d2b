/// The echo sockets of one address family.
///
/// A request to a dead host on the prober's own segment stays in the socket's send buffer for seconds, while the kernel waits for an ARP
/// reply. A few hundred fill it, and only a privileged process can enlarge it enough. So a full socket is retired: a new one sends, and
/// the old one receives until its last request has timed out.
struct EchoSockets {
    var sending: EchoSocket?
    private var retired: [(socket: EchoSocket, until: Int64)] = []

    /// A default buffer holds about 250 requests, and at most 10,000 probes are in flight.
    private static let maximumRetired = 128

    var all: [EchoSocket] { retired.map(\.socket) + (sending.map { [$0] } ?? []) }

    /// - Returns: whether the sending socket was full, and has made way for a new one.
    mutating func retireIfFull(until: Int64) -> Bool {
        guard let socket = sending, retired.count < EchoSockets.maximumRetired, socket.isFull else { return false }
        retired.append((socket, until))
        sending = nil
        return true
    }

    mutating func closeRetired(before instant: Int64) { retired.removeAll { $0.until < instant } }
}
