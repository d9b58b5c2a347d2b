import ClusterHarness
import Foundation
import Glibc
import Synchronization

/// Accepts connections on this machine and hands them to a function, one after the other.
final class LocalListener: Sendable {
    /// Its port on 127.0.0.1; 0 at a socket file.
    let port: UInt16
    private let descriptor: CInt
    private let count: Count

    private final class Count: Sendable {
        let value = Atomic(0)
    }

    /// Connections that are over.
    var ended: Int { count.value.load(ordering: .relaxed) }

    /// - Parameters:
    ///   - path: of the socket file; nil for a port that the system chooses.
    ///   - serve: gets the connection's descriptor, which is closed afterwards.
    init(socket path: String? = nil, serve: @escaping @Sendable (_ connection: CInt) -> Void) throws {
        let listener = socket(path == nil ? AF_INET : AF_UNIX, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        let isBound = path.map { LocalListener.bind(listener, at: $0) } ?? LocalListener.bindToLoopback(listener)
        guard isBound, listen(listener, 16) == 0 else { throw HarnessError("cannot listen: errno \(errno)") }
        descriptor = listener
        port = path == nil ? LocalListener.port(of: listener) : 0
        let count = Count()
        self.count = count
        Thread.detachNewThread {
            while case let connection = accept(listener, nil, nil), connection >= 0 {
                serve(connection)
                close(connection)
                count.value.add(1, ordering: .relaxed)
            }
            close(listener)
        }
    }

    func stop() { shutdown(descriptor, Int32(SHUT_RDWR)) }

    /// Connects to a port of this machine, says something, and reads to the end of the connection, for five seconds at most.
    static func ask(port: UInt16, _ bytes: [UInt8]) throws -> [UInt8] {
        let connection = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        defer { close(connection) }
        var limit = timeval(tv_sec: 5, tv_usec: 0)
        unsafe setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
        var address = loopback(port: port)
        guard unsafe withSocketAddress(&address, { unsafe connect(connection, $0, $1) }) == 0 else {
            throw HarnessError("connect: errno \(errno)")
        }
        send(bytes, to: connection)
        var answer: [UInt8] = []
        while case let more = receive(from: connection), !more.isEmpty { answer += more }
        return answer
    }

    /// What arrives next, up to 4 KiB; empty at the end of the connection.
    static func receive(from connection: CInt) -> [UInt8] {
        var chunk = [UInt8](repeating: 0, count: 4_096)
        let count = unsafe read(connection, &chunk, chunk.count)
        return Array(chunk.prefix(max(0, count)))
    }

    static func send(_ bytes: [UInt8], to connection: CInt) {
        var sent = 0
        while sent < bytes.count {
            let count = unsafe bytes[sent...].withUnsafeBytes { rest in
                unsafe Glibc.send(connection, rest.baseAddress, rest.count, Int32(MSG_NOSIGNAL))
            }
            guard count > 0 else { return }
            sent += count
        }
    }

    private static func bind(_ listener: CInt, at path: String) -> Bool {
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        guard path.utf8.count < MemoryLayout.size(ofValue: address.sun_path) else { return false }
        unsafe withUnsafeMutableBytes(of: &address.sun_path) { unsafe $0.copyBytes(from: path.utf8) }
        return unsafe withSocketAddress(&address) { unsafe Glibc.bind(listener, $0, $1) } == 0
    }

    private static func bindToLoopback(_ listener: CInt) -> Bool {
        var address = loopback(port: 0)
        return unsafe withSocketAddress(&address) { unsafe Glibc.bind(listener, $0, $1) } == 0
    }

    private static func port(of listener: CInt) -> UInt16 {
        var address = sockaddr_in()
        _ = unsafe withSocketAddress(&address) { pointer, size in
            var size = size
            return unsafe getsockname(listener, pointer, &size)
        }
        return UInt16(bigEndian: address.sin_port)
    }

    private static func loopback(port: UInt16) -> sockaddr_in {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        return address
    }

    /// Calls `body` with an address as the socket calls want it.
    private static func withSocketAddress<Address>(
        _ address: inout Address, _ body: (UnsafeMutablePointer<sockaddr>, socklen_t) -> CInt
    ) -> CInt {
        unsafe withUnsafeMutablePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { unsafe body($0, socklen_t(MemoryLayout<Address>.size)) }
        }
    }
}
