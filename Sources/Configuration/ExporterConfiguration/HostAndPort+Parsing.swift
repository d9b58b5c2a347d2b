public import Addresses

extension HostAndPort {
    /// Parses a listen address, such as `:10310`, `127.0.0.1:0`, `[::1]:10311`.
    static func listening(_ text: String) throws(ValueProblem) -> HostAndPort {
        try parse(text, allowed: "host:port or :port, the port from 0 to 65535, an IPv6 address in brackets", mayBeAnywhere: true)
    }

    /// Parses an address to dial, such as `node-a.example:10311`.
    static func dialled(_ text: String) throws(ValueProblem) -> HostAndPort {
        try parse(text, allowed: "host:port, the port from 1 to 65535, an IPv6 address in brackets", mayBeAnywhere: false)
    }

    /// Returns an error message if the text is not an address that members can dial, or nil if it is valid.
    public static func problem(dialling text: String) -> String? {
        do {
            _ = try dialled(text)
            return nil
        } catch {
            return "\(error.found); allowed: \(error.allowed)"
        }
    }

    private static func parse(_ text: String, allowed: String, mayBeAnywhere: Bool) throws(ValueProblem) -> HostAndPort {
        if text.hasPrefix("http://") || text.hasPrefix("https://") { throw ValueProblem(found: "is a URL", allowed: allowed) }
        guard let colon = text.lastIndex(of: ":") else {
            guard UInt16(text) != nil else { throw ValueProblem(found: "has no port", allowed: allowed) }
            let right = mayBeAnywhere ? ":\(text) for all addresses of this machine, or" : "the host before it, as in"
            throw ValueProblem(found: "is a port without a colon", allowed: "\(right) 127.0.0.1:\(text)")
        }
        let digits = text[text.index(after: colon)...]
        guard (1...5).contains(digits.utf8.count), digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }), let port = UInt16(digits),
            port > 0 || mayBeAnywhere
        else { throw ValueProblem(found: "has no usable port", allowed: allowed) }
        let written = String(text[..<colon])
        guard let host = host(written) else { throw ValueProblem(found: "has no usable host", allowed: allowed) }
        let address = HostAndPort(host: host, port: Int(port))
        guard mayBeAnywhere || !address.isWildcard else {
            throw ValueProblem(found: "names no machine that others could dial", allowed: allowed)
        }
        return address
    }

    /// Returns the host in lower case and without brackets, or nil if it is invalid.
    private static func host(_ written: String) -> String? {
        if written.hasPrefix("["), written.hasSuffix("]") {
            let inner = String(written.dropFirst().dropLast())
            return isIPv6(inner) ? inner.lowercased() : nil
        }
        if written.isEmpty { return written }
        guard written.utf8.count <= 253, written.utf8.allSatisfy(isHostCharacter) else { return nil }
        let looksNumeric = written.utf8.allSatisfy { (0x30...0x39).contains($0) || $0 == 0x2E }
        if looksNumeric { return isIPv4(written) ? written : nil }
        return written.hasPrefix(".") || written.hasPrefix("-") ? nil : written.lowercased()
    }

    private static func isHostCharacter(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2D, 0x2E, 0x5F: return true
        default: return false
        }
    }
}
