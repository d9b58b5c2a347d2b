public import Glibc

/// An IP address with a port, or the path of a Unix socket.
public struct SocketAddress: Hashable, Sendable, CustomStringConvertible {
    /// The port, from 0 to 65535. It is 0 for a Unix socket.
    public var port: Int
    private let host: Host

    private enum Host: Hashable {
        /// An IPv4 address, in network byte order.
        case v4(UInt32)
        case v6([UInt8], scope: UInt32)
        case path([UInt8])
    }

    private static let longestPath: Int = 107

    /// Parses an IP address such as `127.0.0.1` or `::1`. Returns nil for any other text, such as a host name, and for an invalid port.
    public init?(ip: String, port: Int) {
        var v4: UInt32 = 0
        var v6: [UInt8] = Array(repeating: 0, count: 16)
        guard (0...65_535).contains(port), !ip.utf8.contains(0) else { return nil }
        if unsafe inet_pton(AF_INET, ip, &v4) == 1 {
            host = .v4(v4)
        } else if unsafe inet_pton(AF_INET6, ip, &v6) == 1 {
            host = .v6(v6, scope: 0)
        } else {
            return nil
        }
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
        switch Int32(unsafe raw.load(as: sa_family_t.self)) {
        case AF_INET:
            let address = unsafe raw.load(as: sockaddr_in.self)
            host = .v4(address.sin_addr.s_addr)
            port = Int(address.sin_port.bigEndian)
        case AF_INET6:
            let address = unsafe raw.load(as: sockaddr_in6.self)
            let bytes = unsafe withUnsafeBytes(of: address.sin6_addr) { unsafe Array($0) }
            host = .v6(bytes, scope: address.sin6_scope_id)
            port = Int(address.sin6_port.bigEndian)
        default: return nil
        }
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
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        switch host {
        case .v4(var address): unsafe inet_ntop(AF_INET, &address, &text, socklen_t(INET6_ADDRSTRLEN))
        case .v6(let bytes, _): unsafe inet_ntop(AF_INET6, bytes, &text, socklen_t(INET6_ADDRSTRLEN))
        case .path: return nil
        }
        return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
    }

    public var isIPv6: Bool { family == AF_INET6 }

    /// `127.0.0.1:80`, `[::1]:80` or the path.
    public var description: String {
        switch host {
        case .v4: "\(ip ?? ""):\(port)"
        case .v6: "[\(ip ?? "")]:\(port)"
        case .path(let bytes): String(decoding: bytes, as: UTF8.self)
        }
    }

    /// `AF_INET`, `AF_INET6` or `AF_UNIX`.
    public var family: Int32 {
        switch host {
        case .v4: AF_INET
        case .v6: AF_INET6
        case .path: AF_UNIX
        }
    }

    /// Passes the address to `call` as a `sockaddr` with its length. The pointer is valid only during the call.
    public func withRaw<Value>(_ call: (UnsafePointer<sockaddr>, socklen_t) -> Value) -> Value {
        func lend<Raw>(_ raw: Raw, length: Int = MemoryLayout<Raw>.size) -> Value {
            unsafe withUnsafePointer(to: raw) {
                unsafe call(UnsafeRawPointer($0).assumingMemoryBound(to: sockaddr.self), socklen_t(length))
            }
        }
        let family = sa_family_t(family)
        let port = UInt16(clamping: port).bigEndian
        switch host {
        case .v4(let address):
            var raw = sockaddr_in()
            raw.sin_family = family
            raw.sin_port = port
            raw.sin_addr.s_addr = address
            return lend(raw)
        case .v6(let bytes, let scope):
            var raw = sockaddr_in6()
            raw.sin6_family = family
            raw.sin6_port = port
            raw.sin6_scope_id = scope
            unsafe withUnsafeMutableBytes(of: &raw.sin6_addr) { unsafe $0.copyBytes(from: bytes) }
            return lend(raw)
        case .path(let bytes):
            var raw = sockaddr_un()
            raw.sun_family = family
            unsafe withUnsafeMutableBytes(of: &raw.sun_path) { unsafe $0.copyBytes(from: bytes) }
            return lend(raw, length: MemoryLayout<sa_family_t>.size + bytes.count)
        }
    }
}
