import ClusterHarness
import Glibc

/// Accepts every connection to a port, on all addresses, in a process of its own.
enum Listener {
    /// That of the servers.
    static let port: UInt16 = 5_000
    /// How many of the newest connections stay open, so that the prober hangs up first, as from a real server.
    private static let kept: Int = 2_000

    /// Serves until its parent has ended.
    static func serve() throws {
        let socket = Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var place = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        place.sin_port = port.bigEndian
        let isBound = unsafe withUnsafePointer(to: place) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe bind(socket, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
        guard isBound, listen(socket, 4_096) == 0 else { throw HarnessError("no listener for the targets: error \(errno)") }
        var timeout = timeval(tv_sec: 1, tv_usec: 0)
        _ = unsafe setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
        var limit = rlimit(rlim_cur: rlim_t(kept + 100), rlim_max: rlim_t(kept + 100))
        _ = unsafe setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        // A reset instead of a farewell: the kernel keeps nothing of the connection.
        var reset = linger(l_onoff: 1, l_linger: 0)
        var open = [Int32](repeating: -1, count: kept)
        var next = 0
        while getppid() > 1 {
            let connection = accept(socket, nil, nil)
            guard connection >= 0 else { continue }
            _ = unsafe setsockopt(connection, SOL_SOCKET, SO_LINGER, &reset, socklen_t(MemoryLayout<linger>.size))
            if open[next] >= 0 { close(open[next]) }
            open[next] = connection
            next = (next + 1) % kept
        }
    }
}
