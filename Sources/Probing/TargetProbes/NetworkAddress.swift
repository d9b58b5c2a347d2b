import CProbes
import Glibc

/// An IPv4 or IPv6 address without a port. Small, because thousands are kept.
struct NetworkAddress: Hashable, Sendable {
    let isIPv6: Bool
    /// Of a link-local address.
    let scope: UInt32
    /// In the order of the network; an IPv4 address is in the first four bytes.
    let bytes: (UInt64, UInt64)

    /// - Parameter text: a numeric address.
    /// - Returns: nil when it is a name.
    init?(numeric text: String) {
        var hints = unsafe addrinfo()
        unsafe hints.ai_flags = AI_NUMERICHOST
        unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var found: UnsafeMutablePointer<addrinfo>?
        guard unsafe getaddrinfo(text, nil, &hints, &found) == 0 else { return nil }
        defer { unsafe freeaddrinfo(found) }
        guard let place = unsafe found?.pointee.ai_addr else { return nil }
        var bytes: (UInt64, UInt64) = (0, 0)
        switch unsafe Int32(place.pointee.sa_family) {
        case AF_INET:
            bytes.0 = unsafe UInt64(UnsafeRawPointer(place).loadUnaligned(as: sockaddr_in.self).sin_addr.s_addr)
            (isIPv6, scope) = (false, 0)
        case AF_INET6:
            let place = unsafe UnsafeRawPointer(place).loadUnaligned(as: sockaddr_in6.self)
            bytes = unsafe withUnsafeBytes(of: place.sin6_addr) { unsafe $0.loadUnaligned(as: (UInt64, UInt64).self) }
            (isIPv6, scope) = (true, place.sin6_scope_id)
        default: return nil
        }
        self.bytes = bytes
    }

    init(_ found: quorum_address) {
        (isIPv6, scope, bytes) = (found.is_ipv6 != 0, found.scope, found.bytes)
    }

    var family: Int32 { isIPv6 ? AF_INET6 : AF_INET }

    /// Hands over the address with a port, as system calls want it.
    func withSocketAddress<Result>(port: UInt16, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result) -> Result {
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

    static func == (lhs: NetworkAddress, rhs: NetworkAddress) -> Bool {
        lhs.isIPv6 == rhs.isIPv6 && lhs.scope == rhs.scope && lhs.bytes == rhs.bytes
    }

    func hash(into hasher: inout Hasher) {
        hasher.combine(bytes.0)
        hasher.combine(bytes.1)
    }
}
