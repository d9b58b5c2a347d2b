import Addresses
import Streams

extension HostAndPort {
    /// The socket address, when the host is numeric: no look-up is needed then.
    var socketAddress: SocketAddress? { SocketAddress(ip: host, port: port) }
}
