import Addresses
import EventLoops
import Glibc
import Streams
import SystemIO
import Testing

@testable import ClusterTransport

/// Blocking sockets on loopback. Their callers close them.
enum TestSockets {
    /// - Parameter timeout: after so many microseconds it throws `EINPROGRESS`; 0 waits.
    static func connect(to address: String, from host: String? = nil, timeout: Int = 0) throws -> Int32 {
        let place = try #require(HostAndPort(address)?.socketAddress)
        return try open { descriptor in
            if let host { try bind(descriptor, to: host) }
            set(SO_SNDTIMEO, of: descriptor, to: timeval(tv_sec: 0, tv_usec: timeout))
            try unsafe check(place.withRaw { unsafe Glibc.connect(descriptor, $0, $1) })
        }
    }

    static func listen(backlog: Int32 = 128) throws -> Int32 {
        try open { descriptor in
            set(SO_RCVBUF, of: descriptor, to: Int32(4_096))
            try bind(descriptor, to: TestNode.freshHost())
            try check(Glibc.listen(descriptor, backlog))
        }
    }

    /// The own end, `address:port`.
    static func address(of descriptor: Int32) -> String {
        var (raw, length) = (sockaddr(), socklen_t(MemoryLayout<sockaddr>.size))
        unsafe getsockname(descriptor, &raw, &length)
        let bytes = unsafe withUnsafeBytes(of: raw.sa_data) { unsafe $0.map(Int.init) }
        return bytes[2..<6].map(String.init).joined(separator: ".") + ":\(bytes[0] << 8 | bytes[1])"
    }

    static func set(_ option: Int32, level: Int32 = SOL_SOCKET, of descriptor: Int32, to value: some BitwiseCopyable) {
        _ = unsafe withUnsafeBytes(of: value) { unsafe setsockopt(descriptor, level, option, $0.baseAddress, socklen_t($0.count)) }
    }

    private static func open(_ prepare: (Int32) throws -> Void) throws -> Int32 {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        try check(descriptor)
        set(TCP_NODELAY, level: Int32(IPPROTO_TCP), of: descriptor, to: Int32(1))
        do { try prepare(descriptor) } catch {
            close(descriptor)
            throw error
        }
        return descriptor
    }

    private static func bind(_ descriptor: Int32, to host: String) throws {
        try unsafe check(try #require(SocketAddress(ip: host, port: 0)).withRaw { unsafe Glibc.bind(descriptor, $0, $1) })
    }

    private static func check(_ result: Int32) throws { if result < 0 { throw SystemError(errno) } }
}
