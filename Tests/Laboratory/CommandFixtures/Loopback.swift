package import Glibc
import NameResolution

/// An IPv4 address with a port, for tests that use sockets directly.
package struct Loopback {
    private let address: NetworkAddress?
    private let port: UInt16

    package init(host: String = "127.0.0.1", port: UInt16) {
        address = NetworkAddress(numeric: host)
        self.port = port
    }

    /// The result of a system call with the address.
    package func withAddress(_ call: (UnsafePointer<sockaddr>, socklen_t) -> CInt) -> CInt {
        unsafe address?.withSocketAddress(port: port, call) ?? -1
    }
}
