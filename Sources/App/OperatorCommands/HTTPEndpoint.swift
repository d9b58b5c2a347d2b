import NameResolution
import ProbeHTTP
package import ProbeOptions
import ProbeRuntime

/// An HTTP server's address, with the client that connects to it.
package struct HTTPEndpoint: Sendable {
    /// Scheme, host and port.
    let origin: String
    private(set) var client: HTTPClient

    /// The error for an address that cannot be used.
    struct Unusable: Error, CustomStringConvertible {
        let description: String
    }

    /// Creates the endpoint for an origin such as `https://host:port`.
    ///
    /// - Parameter options: the HTTP client's options. If nil, redirects are not followed.
    package init(origin: String, options: HTTPClientOptions? = nil) {
        var plain = HTTPClientOptions()
        plain.followsRedirects = false
        self.origin = origin
        client = HTTPClient(options ?? plain)
        client.leavesLookupToProxy = true
    }

    /// Resolves the host in advance with the system's resolver, unless the client uses a Unix socket or may use a proxy. If the resolver
    /// finds no address, the HTTP client does its own lookup later, and reports the error.
    mutating func lookUp(_ host: String) {
        if client.looksUpFirstHost { client.knownAddresses = SystemLookup(host).addresses }
    }

    /// A port of 127.0.0.1.
    package static func loopback(port: UInt16) -> HTTPEndpoint { HTTPEndpoint(origin: "http://127.0.0.1:\(port)") }

    /// A socket in the file system.
    /// - Throws: `Unusable` when the path is longer than the system takes.
    static func socket(path: String) throws(Unusable) -> HTTPEndpoint {
        guard let address = UnixAddress(path: path) else {
            throw Unusable(description: "\(path): has \(path.utf8.count) bytes, a socket's path has 1 to \(UnixAddress.maximumBytes)")
        }
        var endpoint = HTTPEndpoint(origin: "http://localhost")
        endpoint.client.socket = address
        return endpoint
    }
}
