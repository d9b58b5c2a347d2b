import Glibc
import NameResolution

/// Looks up names with every source of `nsswitch.conf`, such as mDNS. It blocks, so probes cannot use it.
enum SystemLookup {
    private static let maximumAddresses = 16

    /// Empty if the lookup fails.
    static func addresses(of host: String) -> [NetworkAddress] {
        var hints = unsafe addrinfo()
        unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        guard unsafe getaddrinfo(host, nil, &hints, &first) == 0 else { return [] }
        defer { unsafe freeaddrinfo(first) }
        var found: [NetworkAddress] = []
        var next = unsafe first
        while let entry = unsafe next?.pointee, found.count < maximumAddresses {
            // The text keeps the zone of a link-local address.
            var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            if unsafe getnameinfo(entry.ai_addr, entry.ai_addrlen, &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST) == 0,
                let address = NetworkAddress(
                    numeric: String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self))
            {
                found.append(address)
            }
            unsafe next = entry.ai_next
        }
        return found
    }
}
