import ClusterHealth
import EventLoops
public import Glibc
import SystemIO

/// A socket in the file system. No target or redirect can name one.
public struct UnixAddress: Sendable {
    public static let maximumBytes = MemoryLayout.size(ofValue: sockaddr_un().sun_path) - 1

    private let path: String

    /// Creates the address of a socket file. Returns nil unless the path has 1 to `maximumBytes` bytes.
    public init?(path: String) {
        guard (1...Self.maximumBytes).contains(path.utf8.count) else { return nil }
        self.path = path
    }

    /// Calls `body` with the address as a `sockaddr`, for a system call.
    public func withSocketAddress<Result>(_ body: (UnsafePointer<sockaddr>, socklen_t) -> Result) -> Result {
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        unsafe withUnsafeMutableBytes(of: &address.sun_path) { unsafe $0.copyBytes(from: path.utf8) }
        return unsafe withUnsafePointer(to: &address) {
            unsafe body(UnsafeRawPointer($0).assumingMemoryBound(to: sockaddr.self), socklen_t(MemoryLayout<sockaddr_un>.size))
        }
    }
}

extension ProbeRun {
    /// Connects to a Unix socket, which succeeds or fails at once. The detail of a failure is the system's text for `errno`.
    public func connect(to address: UnixAddress, then: @escaping (ProbeConnection) -> Void) {
        begin("connect")
        do throws(SocketError) {
            let socket = try ProbeSocket(for: self, to: nil, type: SOCK_STREAM)
            let code = unsafe address.withSocketAddress { unsafe Glibc.connect(socket.descriptor, $0, $1) == 0 ? 0 : errno }
            guard code == 0 else { return fail(TargetProblem(.unreachable), systemReason(code)) }
            try socket.watch(isStream: true)
            connections += 1
            hasOpenedStream = true
            let connection = ProbeConnection(socket, error: 0)
            connection.handle(.write) { then(connection) }
        } catch {
            fail(error, at: nil)
        }
    }
}
