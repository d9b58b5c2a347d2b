import Glibc

/// Sends echo requests (ping) of one family and recognises the answers, for many targets at once.
///
/// The kernel permits that to the groups in `net.ipv4.ping_group_range`, and to processes with CAP_NET_RAW.
final class EchoSocket {
    let descriptor: Int32
    private let isIPv6: Bool
    /// A raw socket sees the echoes of other processes, and the head of IPv4 packets.
    private let isRaw: Bool
    /// In each packet, so that answers to others are not taken for answers to this process.
    private let mark: UInt64

    /// - Returns: nil when there is no such socket, with the reason in `errno`: EACCES or EPERM when the kernel does not permit it.
    init?(isIPv6: Bool) {
        let family = isIPv6 ? AF_INET6 : AF_INET
        let echo = Int32(isIPv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP)
        let flags = Int32(SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
        var socket = Glibc.socket(family, Int32(SOCK_DGRAM.rawValue) | flags, echo)
        isRaw = socket < 0
        if isRaw { socket = Glibc.socket(family, Int32(SOCK_RAW.rawValue) | flags, echo) }
        guard socket >= 0 else { return nil }
        // Thousands of answers may come at once.
        var size: Int32 = 1 << 20
        _ = unsafe setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &size, socklen_t(MemoryLayout<Int32>.size))
        descriptor = socket
        self.isIPv6 = isIPv6
        mark = UInt64.random(in: .min ... .max)
    }

    deinit { close(descriptor) }

    /// Whether requests that the kernel could not send yet take up the send buffer.
    var isFull: Bool {
        var request = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        return unsafe poll(&request, 1, 0) == 0
    }

    /// - Returns: 0, or the system's error.
    func send(_ key: ProbeKey, to address: NetworkAddress) -> Int32 {
        // Type, code, checksum, identifier, sequence; then 16 bytes of our own.
        var packet = [UInt8](repeating: 0, count: 24)
        packet[0] = isIPv6 ? 128 : 8
        packet[4] = UInt8(truncatingIfNeeded: mark)
        packet[5] = UInt8(truncatingIfNeeded: mark >> 8)
        packet[6] = UInt8(truncatingIfNeeded: key.slot >> 8)
        packet[7] = UInt8(truncatingIfNeeded: key.slot)
        unsafe packet.withUnsafeMutableBytes { bytes in
            unsafe bytes.storeBytes(of: mark, toByteOffset: 8, as: UInt64.self)
            unsafe bytes.storeBytes(of: key.word, toByteOffset: 16, as: UInt64.self)
        }
        let sum = EchoSocket.checksum(of: packet)
        packet[2] = UInt8(sum >> 8)
        packet[3] = UInt8(sum & 255)
        let sent = unsafe address.withSocketAddress(port: 0) { place, size in
            unsafe sendto(descriptor, packet, packet.count, Int32(MSG_NOSIGNAL), place, size)
        }
        return sent < 0 ? errno : 0
    }

    /// - Parameter buffer: at least a kilobyte.
    /// - Returns: the probe that the next packet answers; nil inside when it answers none of ours, and nil when no packet is left.
    func receive(_ buffer: UnsafeMutableRawBufferPointer) -> ProbeKey?? {
        let count = unsafe recv(descriptor, buffer.baseAddress, buffer.count, 0)
        guard count > 0 else { return nil }
        let start = unsafe isRaw && !isIPv6 ? Int(buffer[0] & 15) * 4 : 0
        guard count >= start + 24, unsafe buffer[start] == (isIPv6 ? 129 : 0),
            unsafe buffer.loadUnaligned(fromByteOffset: start + 8, as: UInt64.self) == mark
        else { return .some(nil) }
        return unsafe .some(ProbeKey(word: buffer.loadUnaligned(fromByteOffset: start + 16, as: UInt64.self)))
    }

    /// Source: RFC 1071.
    private static func checksum(of packet: [UInt8]) -> UInt16 {
        var sum: UInt32 = 0
        for index in stride(from: 0, to: packet.count, by: 2) { sum += UInt32(packet[index]) << 8 | UInt32(packet[index + 1]) }
        while sum > 0xFFFF { sum = (sum & 0xFFFF) + sum >> 16 }
        return ~UInt16(sum)
    }
}
