import Dispatch
import Foundation
import Glibc
import Synchronization

/// Clients that hold connections, and neither send nor read, all on one thread.
public final class Crowd: Sendable {
    /// Where they go.
    public enum Place: Sendable {
        /// A port of 127.0.0.1.
        case port(UInt16)
        /// A socket in the file system.
        case socket(String)
    }

    private let isDispersed = Atomic(false)
    private let ended = DispatchSemaphore(value: 0)
    private let cuts = Atomic(0)

    /// How often a connection was cut off or refused.
    public var timesCutOff: Int { cuts.load(ordering: .relaxed) }

    /// Sends them off; returns at once.
    public init(of count: Int, at place: Place) {
        Thread.detachNewThread { [self] in
            var clients = (0..<count).map { _ in CrowdClient(place) }
            while !isDispersed.load(ordering: .relaxed) {
                for index in clients.indices where clients[index].takesTurn() {
                    cuts.add(1, ordering: .relaxed)
                }
                usleep(250_000)
            }
            for client in clients { client.leave() }
            ended.signal()
        }
    }

    /// Closes all connections and returns when they are closed.
    public func disperse() {
        isDispersed.store(true, ordering: .relaxed)
        ended.wait()
    }
}

private struct CrowdClient {
    private var descriptor: CInt

    init(_ place: Crowd.Place) {
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        switch place {
        case .port(let port):
            descriptor = socket(AF_INET, kind, 0)
            var address = sockaddr_in()
            address.sin_family = sa_family_t(AF_INET)
            address.sin_port = port.bigEndian
            address.sin_addr = in_addr(s_addr: UInt32(0x7F00_0001).bigEndian)
            unsafe CrowdClient.call(Glibc.connect, descriptor, &address)
        case .socket(let path):
            descriptor = socket(AF_UNIX, kind, 0)
            var address = sockaddr_un()
            address.sun_family = sa_family_t(AF_UNIX)
            unsafe withUnsafeMutableBytes(of: &address.sun_path) { unsafe $0.copyBytes(from: path.utf8) }
            unsafe CrowdClient.call(Glibc.connect, descriptor, &address)
        }
    }

    /// - Returns: whether the connection has ended since the last turn.
    mutating func takesTurn() -> Bool {
        guard descriptor >= 0 else { return false }
        var entry = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        guard unsafe poll(&entry, 1, 0) >= 0 else { return false }
        guard entry.revents & Int16(POLLERR | POLLHUP) != 0 else { return false }
        leave()
        descriptor = -1
        return true
    }

    func leave() { if descriptor >= 0 { close(descriptor) } }

    private static func call<Address>(
        _ function: (CInt, UnsafePointer<sockaddr>?, socklen_t) -> CInt, _ descriptor: CInt, _ address: inout Address
    ) {
        _ = unsafe withUnsafeBytes(of: &address) { bytes in
            unsafe function(descriptor, bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t(bytes.count))
        }
    }
}
