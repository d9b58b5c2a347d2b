import ClusterHealth

/// Where a target is asked, and how: its address, taken apart.
struct TargetAddress: Equatable {
    var way: Way
    /// A name, or a numeric address without brackets.
    var host: String
    /// 0 for an echo.
    var port: UInt16
    /// The path and query of a URL, ready to be sent. Empty for other ways.
    var path: String

    enum Way: Equatable {
        case tcp, http, https, echo
    }

    /// - Returns: nil when the address does not fit the kind of probe.
    init?(_ target: Target) {
        switch target.probe {
        case .tcp:
            guard let (host, port) = TargetAddress.hostAndPort(target.address[...]), let port else { return nil }
            self.init(way: .tcp, host: host, port: port, path: "")
        case .icmp:
            // Lists made for other probes may have ports.
            guard let (host, _) = TargetAddress.hostAndPort(target.address[...]) else { return nil }
            self.init(way: .echo, host: host, port: 0, path: "")
        case .http: self.init(url: target.address)
        }
    }

    private init(way: Way, host: String, port: UInt16, path: String) {
        self.way = way
        self.host = host
        self.port = port
        self.path = path
    }

    private init?(url: String) {
        var rest = url[...]
        var way = Way.http
        if let scheme = rest.firstRange(of: "://") {
            switch rest[..<scheme.lowerBound].lowercased() {
            case "http": break
            case "https": way = .https
            default: return nil
            }
            rest = rest[scheme.upperBound...]
        }
        let end = rest.firstIndex { "/?#".contains($0) } ?? rest.endIndex
        var place = rest[..<end]
        if let credentials = place.lastIndex(of: "@") { place = place[place.index(after: credentials)...] }
        guard let (host, port) = TargetAddress.hostAndPort(place) else { return nil }
        let path = rest[end...].prefix { $0 != "#" }
        self.init(
            way: way, host: host, port: port ?? (way == .https ? 443 : 80),
            path: TargetAddress.escaped(path.hasPrefix("/") ? String(path) : "/" + path))
    }

    /// `host`, `host:port`, `[address]`, `[address]:port`, or an IPv6 address alone.
    private static func hostAndPort(_ text: Substring) -> (host: String, port: UInt16?)? {
        var host = text
        var port: Substring?
        if text.first == "[" {
            guard let end = text.firstIndex(of: "]") else { return nil }
            host = text[text.index(after: text.startIndex)..<end]
            let rest = text[text.index(after: end)...]
            guard rest.isEmpty || rest.first == ":" else { return nil }
            port = rest.isEmpty ? nil : rest.dropFirst()
        } else if let colon = text.lastIndex(of: ":"), text.firstIndex(of: ":") == colon {
            host = text[..<colon]
            port = text[text.index(after: colon)...]
        }
        // Bytes that would end a header, or the name in a query.
        guard !host.isEmpty, host.utf8.allSatisfy({ $0 > 32 && $0 != 127 }) else { return nil }
        guard let port else { return (String(host), nil) }
        guard let number = UInt16(port), number > 0 else { return nil }
        return (String(host), number)
    }

    /// Spaces, control characters and everything beyond ASCII as `%20` and so on.
    private static func escaped(_ path: String) -> String {
        guard !path.utf8.allSatisfy({ (33...126).contains($0) }) else { return path }
        let digits = Array("0123456789ABCDEF")
        var escaped = ""
        for byte in path.utf8 {
            if (33...126).contains(byte) {
                escaped.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                escaped += "%\(digits[Int(byte >> 4)])\(digits[Int(byte & 15)])"
            }
        }
        return escaped
    }

    /// The whole request. The answer's body is not wanted, and `GET` is what every server understands.
    func request(userAgent: String) -> [UInt8] {
        let isDefaultPort = port == (way == .https ? 443 : 80)
        let name = (host.contains(":") ? "[\(host)]" : host) + (isDefaultPort ? "" : ":\(port)")
        return Array(
            "GET \(path) HTTP/1.1\r\nHost: \(name)\r\nUser-Agent: \(userAgent)\r\nAccept: */*\r\nConnection: close\r\n\r\n".utf8)
    }
}
