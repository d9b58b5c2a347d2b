import NameResolution
import ProbeHTTP
package import ProbeOptions
import ProbeRuntime

/// A server to ask, and how it is reached.
package struct HTTPEndpoint: Sendable {
    /// Scheme, host and port.
    let origin: String
    private(set) var client: HTTPClient

    /// Why a server cannot be asked.
    struct Unusable: Error, CustomStringConvertible {
        let description: String
    }

    /// - Parameter options: the HTTP client's options. If nil, redirects are not followed.
    package init(origin: String, options: HTTPClientOptions? = nil) {
        var plain = HTTPClientOptions()
        plain.followsRedirects = false
        self.origin = origin
        client = HTTPClient(options ?? plain)
        client.leavesLookupToProxy = true
    }

    /// Asks the system for the host's addresses. If it has none, the client's own lookup reports why.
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
