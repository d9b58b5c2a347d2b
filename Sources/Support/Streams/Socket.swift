import EventLoops
import Glibc
import SystemIO

/// A non-blocking stream socket from a `Listener` or a `Dialler`. Give it to a `ByteStream`; dropping it closes it.
public final class Socket {
    /// The peer's address; nil for the client of a Unix socket.
    public let remoteAddress: SocketAddress?
    /// The file descriptor. It is -1 after closing, so that a late call cannot reach a new socket with the same number.
    private(set) var descriptor: Int32

    init(owning descriptor: Int32, remoteAddress: SocketAddress?) {
        self.descriptor = descriptor
        self.remoteAddress = remoteAddress
    }

    convenience init(family: Int32, remoteAddress: SocketAddress? = nil) throws(SystemError) {
        self.init(owning: try Descriptors.socket(family: family, type: SOCK_STREAM), remoteAddress: remoteAddress)
        // Accepted sockets inherit both options from their listener.
        if family != AF_UNIX { set(TCP_NODELAY, of: Int32(IPPROTO_TCP), to: 1) }
        if family == AF_INET6 { set(IPV6_V6ONLY, of: Int32(IPPROTO_IPV6), to: 0) }
    }

    deinit { if descriptor >= 0 { Glibc.close(descriptor) } }

    /// The socket's own address; nil for a Unix socket or a closed socket.
    public var localAddress: SocketAddress? {
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        return unsafe SocketAddress.written { unsafe getsockname(descriptor, $0, &length) }
    }

    /// `TCP_USER_TIMEOUT`: the connection fails when sent bytes stay unacknowledged for this long.
    public func setUnacknowledgedLimit(_ limit: Duration) {
        set(TCP_USER_TIMEOUT, of: Int32(IPPROTO_TCP), to: Int32(clamping: MonotonicClock.nanoseconds(limit) / MonotonicClock.millisecond))
    }

    /// `SIOCOUTQ`: the bytes that the kernel has taken and the peer has not acknowledged. 0 once the socket is closed.
    public var unacknowledgedBytes: Int {
        var count: Int32 = 0
        return unsafe ioctl(descriptor, UInt(TIOCOUTQ), &count) == 0 ? Int(count) : 0
    }

    /// Limits the kernel's send buffer (`SO_SNDBUF`), which otherwise grows to megabytes.
    public func setSendBuffer(bytes: Int) { set(SO_SNDBUF, of: SOL_SOCKET, to: Int32(clamping: bytes)) }

    /// Sets a socket option and ignores errors. The options in use fail only on a connection that has ended, which its stream reports.
    func set(_ option: Int32, of level: Int32, to value: Int32) {
        var value = value
        unsafe setsockopt(descriptor, level, option, &value, socklen_t(MemoryLayout<Int32>.size))
    }

    func value(of option: Int32, of level: Int32) throws(SystemError) -> Int32 {
        var value: Int32 = 0
        var length: socklen_t = socklen_t(MemoryLayout<Int32>.size)
        guard unsafe getsockopt(descriptor, level, option, &value, &length) == 0 else { throw SystemError(errno) }
        return value
    }

    /// Closes the socket, and ends the loop's watch of it.
    func close(on loop: IOLoop) {
        let former = descriptor
        descriptor = -1
        if former >= 0 { loop.close(former) }
    }
}
