import Glibc

/// The addresses that an interface of this machine reaches without a router.
struct Subnet {
    private let address: NetworkAddress
    private let mask: NetworkAddress

    /// Whether each address lies on the subnet of an interface other than the loopback.
    static func areAttached(_ addresses: [NetworkAddress]) -> Bool {
        let subnets: [Subnet] = attached
        return addresses.allSatisfy { address in subnets.contains { $0.contains(address) } }
    }

    /// The subnets of the interfaces. They are not cached, because a running container can be connected to a further network.
    private static var attached: [Subnet] {
        var first: UnsafeMutablePointer<ifaddrs>?
        guard unsafe getifaddrs(&first) == 0 else { return [] }
        defer { unsafe freeifaddrs(first) }
        var subnets: [Subnet] = []
        var next: UnsafeMutablePointer<ifaddrs>? = unsafe first
        while let interface = unsafe next?.pointee {
            unsafe next = interface.ifa_next
            guard unsafe interface.ifa_flags & UInt32(IFF_LOOPBACK) == 0, let address = unsafe NetworkAddress(interface.ifa_addr),
                let mask = unsafe NetworkAddress(interface.ifa_netmask)
            else { continue }
            subnets.append(Subnet(address: address, mask: mask))
        }
        return subnets
    }

    private func contains(_ other: NetworkAddress) -> Bool {
        let first: UInt64 = (other.bytes.0 ^ address.bytes.0) & mask.bytes.0
        let second: UInt64 = (other.bytes.1 ^ address.bytes.1) & mask.bytes.1
        return other.isIPv6 == address.isIPv6 && first == 0 && second == 0
    }
}
