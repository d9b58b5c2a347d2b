import Synchronization

/// An ICMP echo request whose identifier and sequence number differ from those before. Source: RFC 792 and RFC 4443, §4.
struct EchoRequest {
    /// The packet: type, code, checksum, identifier, sequence number, payload.
    private(set) var bytes: [UInt8]
    private let isIPv6: Bool

    private static let counter = Atomic(UInt64.random(in: .min ... .max))

    init(isIPv6: Bool, payloadSize: Int) {
        self.isIPv6 = isIPv6
        let number = EchoRequest.counter.wrappingAdd(1, ordering: .relaxed).newValue
        bytes = [UInt8](repeating: 0, count: 8 + payloadSize)
        bytes[0] = isIPv6 ? 128 : 8
        // The modulus is a prime, so that with any usual number of targets, no target soon gets the same identifier again.
        store(1 + number % 65_521, at: 4)
        store(number, at: 6)
        for index in 0..<min(8, payloadSize) { bytes[8 + index] = UInt8(truncatingIfNeeded: number >> (8 * index)) }
        // The checksum needs only 16 bytes, because the rest of the payload is zero. Source: RFC 1071.
        var sum: UInt64 = 0
        for (index, byte) in bytes.prefix(16).enumerated() { sum += UInt64(byte) << (index.isMultiple(of: 2) ? 8 : 0) }
        while sum > 0xFFFF { sum = (sum & 0xFFFF) + (sum >> 16) }
        store(~sum, at: 2)
    }

    /// Whether `packet` is the echo reply to this request.
    ///
    /// - Parameter isRaw: whether the packet comes from a raw socket, which includes the IPv4 header. On a datagram socket, the kernel
    ///   chooses and checks the identifier.
    func matchesReply(_ packet: ArraySlice<UInt8>, isRaw: Bool) -> Bool {
        let reply = packet.dropFirst(isRaw && !isIPv6 ? Int((packet.first ?? 0) & 15) * 4 : 0)
        let start = isRaw ? 4 : 6
        return reply.first == (isIPv6 ? 129 : 0) && reply.dropFirst(start) == bytes[start...]
    }

    private mutating func store(_ value: UInt64, at index: Int) {
        bytes[index] = UInt8(truncatingIfNeeded: value >> 8)
        bytes[index + 1] = UInt8(truncatingIfNeeded: value)
    }
}
