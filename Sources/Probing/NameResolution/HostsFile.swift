/// A parsed hosts file. A name has the addresses of the lines that list it, and of no others. Source: hosts(5).
struct HostsFile {
    private var names: [String: [NetworkAddress]] = [:]

    private static let maximumAddresses = 64
    private static let loopback = ["127.0.0.1", "::1"].compactMap(NetworkAddress.init(numeric:))

    init(_ text: [UInt8] = []) {
        ResolverFiles.forEachLine(of: text) { first, rest in
            guard let address = NetworkAddress(numeric: first) else { return }
            for name in rest.map(HostsFile.key) {
                let known = names[name] ?? []
                if known.count < HostsFile.maximumAddresses, !known.contains(address) { names[name] = known + [address] }
            }
        }
    }

    /// Looks up a host. `localhost` and its subdomains resolve to loopback if the file lacks them. Source: RFC 6761, §6.3.
    func addresses(of host: String) -> [NetworkAddress]? {
        let name = HostsFile.key(host)
        return names[name] ?? (name == "localhost" || name.hasSuffix(".localhost") ? HostsFile.loopback : nil)
    }

    private static func key(_ name: String) -> String { name.hasSuffix(".") ? name.dropLast().lowercased() : name.lowercased() }
}
