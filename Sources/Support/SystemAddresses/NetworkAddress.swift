public import Glibc

/// An IPv4 or IPv6 address without a port. Small, because thousands are kept.
public struct NetworkAddress: Hashable, Sendable, CustomStringConvertible {
    public let isIPv6: Bool
    /// The scope ID of a link-local address.
    public let scope: UInt32
    /// The address in network byte order. An IPv4 address is in the first four bytes.
    public let bytes: (UInt64, UInt64)

    /// Parses a numeric IPv4 or IPv6 address. Returns nil for other text, such as a host name.
    public init?(numeric text: String) {
        var hints = unsafe addrinfo()
        unsafe hints.ai_flags = AI_NUMERICHOST
        unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var found: UnsafeMutablePointer<addrinfo>?
        guard unsafe getaddrinfo(text, nil, &hints, &found) == 0 else { return nil }
        defer { unsafe freeaddrinfo(found) }
        unsafe self.init(found?.pointee.ai_addr)
    }

    /// Reads the address from a `sockaddr`. Returns nil unless it is IPv4 or IPv6.
    public init?(_ place: UnsafePointer<sockaddr>?) {
        guard let place = unsafe place else { return nil }
        var bytes: (UInt64, UInt64) = (0, 0)
        switch unsafe Int32(place.pointee.sa_family) {
        case AF_INET:
            bytes.0 = unsafe UInt64(UnsafeRawPointer(place).loadUnaligned(as: sockaddr_in.self).sin_addr.s_addr)
            isIPv6 = false
            scope = 0
        case AF_INET6:
            let place = unsafe UnsafeRawPointer(place).loadUnaligned(as: sockaddr_in6.self)
            bytes = unsafe withUnsafeBytes(of: place.sin6_addr) { unsafe $0.loadUnaligned(as: (UInt64, UInt64).self) }
            isIPv6 = true
            scope = place.sin6_scope_id
        default: return nil
        }
        self.bytes = bytes
    }

    /// Creates an address from its bytes in network order. Returns nil unless there are 4 or 16.
    public init?(octets: some Collection<UInt8>) {
        guard octets.count == 4 || octets.count == 16 else { return nil }
        var bytes: (UInt64, UInt64) = (0, 0)
        unsafe withUnsafeMutableBytes(of: &bytes) { unsafe $0.copyBytes(from: octets) }
        isIPv6 = octets.count == 16
        scope = 0
        self.bytes = bytes
    }

    public var octets: [UInt8] { unsafe withUnsafeBytes(of: bytes) { unsafe Array($0.prefix(isIPv6 ? 16 : 4)) } }

    /// The address as text, without the scope.
    public var description: String {
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        unsafe inet_ntop(family, octets, &text, socklen_t(text.count))
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8($0) }, as: UTF8.self)
    }

    public var family: Int32 { isIPv6 ? AF_INET6 : AF_INET }

    /// Whether the address is `0.0.0.0` or `::`, which the kernel takes for this machine.
    public var isUnspecified: Bool { bytes.0 == 0 && bytes.1 == 0 }

    /// Whether this machine has a route to the address. The check connects a datagram socket, which sends nothing.
    public var isRoutable: Bool {
        let descriptor = socket(family, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return errno != EAFNOSUPPORT }
        defer { close(descriptor) }
        return unsafe withSocketAddress(port: 9) { unsafe connect(descriptor, $0, $1) } == 0
    }

    /// Calls `body` with the address and port as a `sockaddr`, for a system call.
    public func withSocketAddress<Result>(port: UInt16, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result) -> Result {
        if isIPv6 {
            var place = sockaddr_in6()
            place.sin6_family = sa_family_t(AF_INET6)
            place.sin6_port = port.bigEndian
            place.sin6_scope_id = scope
            unsafe withUnsafeMutableBytes(of: &place.sin6_addr) { target in
                unsafe target.storeBytes(of: bytes.0, as: UInt64.self)
                unsafe target.storeBytes(of: bytes.1, toByteOffset: 8, as: UInt64.self)
            }
            return unsafe withUnsafePointer(to: &place) { pointer in
                unsafe body(UnsafeRawPointer(pointer).assumingMemoryBound(to: sockaddr.self), socklen_t(MemoryLayout<sockaddr_in6>.size))
            }
        }
        var place = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        place.sin_port = port.bigEndian
        place.sin_addr.s_addr = UInt32(truncatingIfNeeded: bytes.0)
        return unsafe withUnsafePointer(to: &place) { pointer in
            unsafe body(UnsafeRawPointer(pointer).assumingMemoryBound(to: sockaddr.self), socklen_t(MemoryLayout<sockaddr_in>.size))
        }
    }

    public static func == (lhs: NetworkAddress, rhs: NetworkAddress) -> Bool {
        lhs.isIPv6 == rhs.isIPv6 && lhs.scope == rhs.scope && lhs.bytes == rhs.bytes
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(bytes.0)
        hasher.combine(bytes.1)
    }
}
