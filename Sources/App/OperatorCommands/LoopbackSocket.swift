import Glibc
import NameResolution

/// TCP sockets on loopback addresses.
package enum LoopbackSocket {
    /// Creates a bound, non-blocking socket that does not listen yet.
    /// - Parameters:
    ///   - address: such as `127.0.0.1`.
    ///   - port: 0 lets the system choose.
    /// - Returns: nil when the port is taken; `errno` says more.
    package static func bound(to address: String = "127.0.0.1", port: UInt16 = 0) -> CInt? {
        precondition(address.hasPrefix("127."), "\(address) is not on this machine only")
        guard let host = NetworkAddress(numeric: address) else { return nil }
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_NONBLOCK.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        let descriptor = socket(AF_INET, kind, 0)
        guard descriptor >= 0 else { return nil }
        // Without SO_REUSEADDR, closed connections would keep a socket that has stopped listening from listening again.
        var yes: CInt = 1
        unsafe setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<CInt>.size))
        guard unsafe host.withSocketAddress(port: port, { unsafe bind(descriptor, $0, $1) }) == 0 else {
            let problem = errno
            close(descriptor)
            errno = problem
            return nil
        }
        return descriptor
    }

    /// The port of a bound socket.
    package static func port(of descriptor: CInt) -> UInt16 {
        var address = sockaddr_in()
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        _ = unsafe withUnsafeMutablePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { unsafe getsockname(descriptor, $0, &size) }
        }
        return UInt16(bigEndian: address.sin_port)
    }
}
