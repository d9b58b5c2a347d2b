public import Addresses
import ClusterHealth
public import NameResolution

/// A host with an optional port.
public struct HostPort: Equatable, Sendable {
    /// A name, or an IP address without brackets.
    public let host: String
    public let port: UInt16?
    /// The parsed IP address; nil when the host is a name.
    public let numeric: NetworkAddress?

    public init(host: String, port: UInt16?) {
        self.host = host
        self.port = port
        numeric = NetworkAddress(numeric: host)?.unmapped
    }

    /// Parses `host` or `host:port`, and rejects a URL.
    ///
    /// - Parameter allowed: the forms that the caller accepts, as text for the error message.
    public init(_ text: String, allowed: String) throws(AddressError) {
        let address: Address = try Address(text)
        guard !address.isURL else { throw AddressError("is a URL", allowed: allowed) }
        self.init(host: address.host, port: address.port)
    }
}

extension NetworkAddress {
    /// The IPv4 address that `::ffff:a.b.c.d` stands for, as in Go. Any other address is returned unchanged.
    public var unmapped: NetworkAddress {
        guard isIPv6, bytes.0 == 0, octets[8..<12] == [0, 0, 0xFF, 0xFF] else { return self }
        return NetworkAddress(octets: octets[12...]) ?? self
    }
}

extension ProbeRun {
    /// The target's address as `parse` reads it, once for all its probes. An invalid one fails the run.
    public func parsedAddress<Value: Sendable>(_ parse: (String) throws(AddressError) -> Value) -> Value? {
        switch prepared({ Result { () throws(AddressError) -> Value in try parse(address) } }) {
        case .success(let value): return value
        case .failure(let error):
            fail(.invalidAddress, "the address \(error.found); allowed: \(error.allowed)")
            return nil
        }
    }
}
