public import Glibc
import SystemAddresses

/// An IP address with a port, or the path of a Unix socket.
public struct SocketAddress: Hashable, Sendable, CustomStringConvertible {
    /// The port, from 0 to 65535. It is 0 for a Unix socket.
    public var port: Int
    private let host: Host

    private enum Host: Hashable {
        case ip(NetworkAddress)
        case path([UInt8])
    }

    private static let longestPath: Int = 107

    /// Parses an IP address such as `127.0.0.1` or `::1`. Returns nil for any other text, such as a host name, and for an invalid port.
    public init?(ip: String, port: Int) {
        // `NetworkAddress(numeric:)` would also accept a zone, and short forms such as `1.2.3`.
        let isIPv6: Bool = ip.utf8.contains(UInt8(ascii: ":"))
        var octets: [UInt8] = Array(repeating: 0, count: isIPv6 ? 16 : 4)
        guard (0...65_535).contains(port), !ip.utf8.contains(0), unsafe inet_pton(isIPv6 ? AF_INET6 : AF_INET, ip, &octets) == 1,
            let address = NetworkAddress(octets: octets)
        else { return nil }
        self.init(address, port: port)
    }

    init(_ address: NetworkAddress, port: Int) {
        host = .ip(address)
        self.port = port
    }

    /// Creates the address of a Unix socket. Returns nil if the path is longer than 107 bytes.
    public init?(socketPath: String) {
        guard socketPath.utf8.count <= Self.longestPath else { return nil }
        host = .path(Array(socketPath.utf8))
        port = 0
    }

    /// Reads a complete `sockaddr` of any family. Returns nil unless it holds an IP address.
    init?(raw: UnsafeRawPointer) {
        guard let address = unsafe NetworkAddress(raw.assumingMemoryBound(to: sockaddr.self)) else { return nil }
        // The port has the same offset in `sockaddr_in` and `sockaddr_in6`.
        let port: UInt16 = unsafe raw.loadUnaligned(as: sockaddr_in.self).sin_port
        self.init(address, port: Int(port.bigEndian))
    }

    /// The IP address that a system call writes into a `sockaddr_storage`; nil when it writes none.
    static func written(by call: (UnsafeMutablePointer<sockaddr>) -> Void) -> SocketAddress? {
        var storage = sockaddr_storage()
        return unsafe withUnsafeMutablePointer(to: &storage) { storage in
            unsafe storage.withMemoryRebound(to: sockaddr.self, capacity: 1, call)
            return unsafe SocketAddress(raw: storage)
        }
    }

    /// The IP address as text, without brackets or zone; nil for a Unix socket.
    public var ip: String? {
        guard case .ip(let address) = host else { return nil }
        return address.description
    }

    public var isIPv6: Bool { family == AF_INET6 }

    /// `127.0.0.1:80`, `[::1]:80` or the path.
    public var description: String {
        switch host {
        case .ip(let address): address.isIPv6 ? "[\(address)]:\(port)" : "\(address):\(port)"
        case .path(let bytes): String(decoding: bytes, as: UTF8.self)
        }
    }

    /// `AF_INET`, `AF_INET6` or `AF_UNIX`.
    public var family: Int32 {
        switch host {
        case .ip(let address): address.family
        case .path: AF_UNIX
        }
    }

    /// Passes the address to `call` as a `sockaddr` with its length. The pointer is valid only during the call.
    public func withRaw<Value>(_ call: (UnsafePointer<sockaddr>, socklen_t) -> Value) -> Value {
        switch host {
        case .ip(let address): return unsafe address.withSocketAddress(port: UInt16(clamping: port), call)
        case .path(let bytes):
            var raw = sockaddr_un()
            raw.sun_family = sa_family_t(AF_UNIX)
            unsafe withUnsafeMutableBytes(of: &raw.sun_path) { unsafe $0.copyBytes(from: bytes) }
            let length: socklen_t = socklen_t(MemoryLayout<sa_family_t>.size + bytes.count)
            return unsafe withUnsafePointer(to: raw) { unsafe call(UnsafeRawPointer($0).assumingMemoryBound(to: sockaddr.self), length) }
        }
    }
}
