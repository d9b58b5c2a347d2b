import Glibc

/// What the C library finds for a name, with every service of `nsswitch.conf`, such as mDNS.
public struct SystemLookup: Sendable {
    /// The addresses that were found; empty if the lookup has failed.
    public private(set) var addresses: [NetworkAddress] = []
    /// Whether a service has said that the name has no address, as opposed to failing.
    let isMissing: Bool
    /// Whether this process had no descriptor or no memory for the lookup, which says nothing about the name.
    let lacksResources: Bool

    private static let maximumAddresses: Int = 16
    /// EAI_NODATA, which glibc returns and shows only to GNU programs.
    private static let noData: Int32 = -5

    /// Looks the host up with `getaddrinfo`. The call blocks, and has no timeout.
    public init(_ host: String) {
        var hints = unsafe addrinfo()
        unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        let status: Int32 = unsafe getaddrinfo(host, nil, &hints, &first)
        lacksResources = status == EAI_MEMORY || (status == EAI_SYSTEM && [EMFILE, ENFILE, ENOMEM].contains(errno))
        isMissing = status == EAI_NONAME || status == SystemLookup.noData
        guard status == 0 else { return }
        defer { unsafe freeaddrinfo(first) }
        var next = unsafe first
        while let entry = unsafe next?.pointee, addresses.count < SystemLookup.maximumAddresses {
            // Convert the address through its text form, which keeps the zone of a link-local address.
            var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            if unsafe getnameinfo(entry.ai_addr, entry.ai_addrlen, &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST) == 0,
                let address = NetworkAddress(
                    numeric: String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)),
                !addresses.contains(address)
            {
                addresses.append(address)
            }
            unsafe next = entry.ai_next
        }
    }
}
