import Glibc

/// What the C library finds for a name, with every service of `nsswitch.conf`, such as mDNS.
public struct SystemLookup: Sendable {
    /// The result of `getaddrinfo`, which is 0 or an error such as `EAI_AGAIN`.
    public let status: Int32
    /// Whether this process had no descriptor or no memory for the lookup, which says nothing about the name.
    public let lacksResources: Bool
    /// The first addresses that were found, each of them once; empty if the lookup has failed.
    public private(set) var addresses: [NetworkAddress] = []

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
        self.status = status
        guard status == 0 else { return }
        defer { unsafe freeaddrinfo(first) }
        var next = unsafe first
        while let entry = unsafe next?.pointee, addresses.count < SystemLookup.maximumAddresses {
            if let address = unsafe NetworkAddress(entry.ai_addr), !addresses.contains(address) { addresses.append(address) }
            unsafe next = entry.ai_next
        }
    }

    /// Whether a service has said that the name has no address, as opposed to failing.
    public var isMissing: Bool { Self.meansMissing(status) }

    public static func meansMissing(_ status: Int32) -> Bool { status == EAI_NONAME || status == noData }
}
