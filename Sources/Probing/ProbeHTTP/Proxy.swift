import Foundation
import NameResolution
import ProbeOptions
import ProbeRuntime

/// An HTTP, HTTPS or SOCKS5 proxy.
struct Proxy: Sendable {
    let url: HTTPURL
    let isSOCKS: Bool

    /// Parses a proxy's URL. Returns nil if the URL is invalid or has an unsupported scheme.
    init?(_ text: String) {
        let socks = ["socks5://", "socks5h://"].first(where: text.lowercased().hasPrefix)
        guard let url = HTTPURL(String(text.dropFirst(socks?.count ?? 0))) else { return nil }
        self.url = url
        isSOCKS = socks != nil
    }

    var port: UInt16 { isSOCKS ? url.endpoint.port ?? 1080 : url.port }
}

/// The hosts that are reached without a proxy, with the meaning that Go gives to `no_proxy`.
struct ProxyExceptions: Sendable {
    private let rules: [Rule]

    private enum Rule {
        case all
        case network([UInt8], bits: Int, port: UInt16?)
        /// `suffix` begins with a dot.
        case domain(suffix: String, includesItself: Bool, port: UInt16?)
    }

    /// Parses `no_proxy`. Loopback addresses also bypass the proxy, unless `proxy_url` is set without `no_proxy`.
    init(_ options: ProxyOptions) {
        let list = options.noProxy.isEmpty && !options.isFromEnvironment ? "" : options.noProxy + ",localhost,127.0.0.0/8,::1"
        rules = list.lowercased().split(separator: ",").compactMap { Self.rule($0.filter { !$0.isWhitespace }) }
    }

    func contains(host: String, port: UInt16) -> Bool {
        let name = host.lowercased()
        let octets = NetworkAddress(numeric: host)?.octets
        return rules.contains { rule in
            switch rule {
            case .all: return true
            case .network(let network, let bits, let only):
                guard let octets, octets.count == network.count, only ?? port == port else { return false }
                return (0..<bits).allSatisfy { (octets[$0 / 8] ^ network[$0 / 8]) & (0x80 >> ($0 % 8)) == 0 }
            case .domain(let suffix, let includesItself, let only):
                return octets == nil && only ?? port == port && (includesItself ? "." + name : name).hasSuffix(suffix)
            }
        }
    }

    private static func rule(_ text: String) -> Rule? {
        guard text != "*" else { return .all }
        let parts = text.split(separator: "/")
        guard let first = parts.first, let url = HTTPURL(String(first)) else { return nil }
        if let octets = url.endpoint.numeric?.octets {
            guard let bits = parts.count == 1 ? octets.count * 8 : Int(parts[1]), (0...octets.count * 8).contains(bits) else { return nil }
            return .network(octets, bits: bits, port: url.endpoint.port)
        }
        let name = url.host.drop { $0 == "*" || $0 == "." }
        return .domain(suffix: "." + name, includesItself: name == url.host, port: url.endpoint.port)
    }
}

extension HTTPURL {
    /// The URL's credentials as the value of a header.
    public var basicAuthorization: String? { credentials.map { "Basic " + Data($0).base64EncodedString() } }
}
