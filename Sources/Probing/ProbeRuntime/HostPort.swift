public import NameResolution

/// A host with an optional port.
public struct HostPort: Equatable, Sendable {
    /// A name, or an IP address without brackets.
    public let host: String
    public let port: UInt16?
    /// Nil when the host is a name.
    public let numeric: NetworkAddress?

    public init(host: String, port: UInt16?) {
        self.host = host
        self.port = port
        numeric = NetworkAddress(numeric: host)
    }

    /// Parses `host`, `host:port`, `[address]`, `[address]:port`, or an IPv6 address alone.
    public init?(_ written: some StringProtocol) {
        let text = Substring(written)
        var host = text
        var port: Substring?
        if text.first == "[" {
            guard let end = text.firstIndex(of: "]") else { return nil }
            host = text[..<end].dropFirst()
            let rest = text[end...].dropFirst()
            guard rest.isEmpty || rest.first == ":" else { return nil }
            port = rest.isEmpty ? nil : rest.dropFirst()
        } else if let colon = text.lastIndex(of: ":"), text.firstIndex(of: ":") == colon {
            host = text[..<colon]
            port = text[colon...].dropFirst()
        }
        // Other bytes would end a header, or the name in a query.
        guard !host.isEmpty, host.utf8.allSatisfy({ $0 > 32 && $0 != 127 }) else { return nil }
        let number = port.map { UInt16($0) ?? HostPort.services[$0] ?? 0 }
        guard number != 0 else { return nil }
        self.init(host: String(host), port: number)
    }

    /// The names of ports that Go knows without `/etc/services`.
    private static let services: [Substring: UInt16] = [
        "ftp": 21, "ssh": 22, "telnet": 23, "smtp": 25, "domain": 53, "gopher": 70, "http": 80, "pop3": 110, "imap2": 143, "imap3": 220,
        "https": 443, "submissions": 465, "ftps": 990, "imaps": 993, "pop3s": 995,
    ]
}
