import Dispatch
import Glibc
import SystemAddresses

/// Resolves a host name. The ports of the returned addresses are meaningless.
///
/// A lookup blocks its thread while it waits for the name servers, typically for half a minute if they do not respond.
public typealias HostLookup = @Sendable (_ host: String) throws(HostLookupFailure) -> [SocketAddress]

/// Why a name has no address, in plain words.
public enum HostLookupFailure: Error, Equatable, Sendable, CustomStringConvertible {
    /// Neither the hosts file nor the name servers know an address for the name.
    case notFound
    /// The name servers have timed out, or cannot be reached.
    case noResponse
    case failed(String)

    public var description: String {
        switch self {
        case .notFound: "name not found"
        case .noResponse: "no response from the name server"
        case .failed(let reason): "name lookup failed: \(reason)"
        }
    }
}

/// The system's own lookup: the hosts file and the name servers, as `/etc/nsswitch.conf` orders them.
public enum SystemNames {
    /// Resolves a host with `getaddrinfo`, which blocks. Throws instead of returning an empty list.
    public static func addresses(of host: String) throws(HostLookupFailure) -> [SocketAddress] {
        let found: SystemLookup = SystemLookup(host)
        guard found.status == 0 else { throw failure(found.status) }
        guard !found.addresses.isEmpty else { throw .notFound }
        return found.addresses.map { SocketAddress($0, port: 0) }
    }

    /// Resolves the address to listen on. A host name is looked up on another thread, and its first address is used.
    public static func listenAddress(host: String, port: Int) async throws(HostLookupFailure) -> SocketAddress {
        if let address = SocketAddress(ip: host, port: port) { return address }
        let found: Result<[SocketAddress], HostLookupFailure> = await withCheckedContinuation { continuation in
            DispatchQueue(label: "lookup").async {
                continuation.resume(returning: Result { () throws(HostLookupFailure) in try addresses(of: host) })
            }
        }
        guard var address = try found.get().first else { throw .notFound }
        address.port = port
        return address
    }

    static func failure(_ status: CInt) -> HostLookupFailure {
        switch status {
        case _ where SystemLookup.meansMissing(status): .notFound
        case EAI_AGAIN: .noResponse
        default: .failed(unsafe String(cString: gai_strerror(status)))
        }
    }
}
