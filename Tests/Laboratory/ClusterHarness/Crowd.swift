import Dispatch
import Foundation
import Glibc
import Synchronization

/// Clients that hold connections and read nothing, all on one thread. One that is cut off may come back.
public final class Crowd: Sendable {
    /// Where they go.
    public enum Place: Sendable {
        /// A port of 127.0.0.1.
        case port(UInt16)
        /// A socket in the file system.
        case socket(String)
    }

    /// Their behaviour.
    public struct Manners: Sendable {
        /// Sent once, when a connection is open.
        public var greeting: [UInt8] = []
        /// Whether each then sends another byte at every turn, four times a second.
        public var drips = false
        public var comesBack = false
        /// Whether they connect from 127.0.0.2, and so count as another host than the test.
        public var isFromAnotherHost: Bool = false

        public init() {}
    }

    private let isDispersed = Atomic(false)
    private let ended = DispatchSemaphore(value: 0)
    private let cuts = Atomic(0)

    /// How often a connection was cut off or refused.
    public var timesCutOff: Int { cuts.load(ordering: .relaxed) }

    /// Sends them off; returns at once.
    public init(of count: Int, at place: Place, _ manners: Manners = Manners()) {
        Thread.detachNewThread { [self] in
            var clients = (0..<count).map { _ in CrowdClient(place, manners) }
            while !isDispersed.load(ordering: .relaxed) {
                for index in clients.indices where clients[index].takesTurn() {
                    cuts.add(1, ordering: .relaxed)
                    if manners.comesBack { clients[index] = CrowdClient(place, manners) }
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
    private let manners: Crowd.Manners
    private var descriptor: CInt
    private var hasGreeted = false

    init(_ place: Crowd.Place, _ manners: Crowd.Manners) {
        self.manners = manners
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        switch place {
        case .port(let port):
            descriptor = socket(AF_INET, kind, 0)
            var address = sockaddr_in()
            address.sin_family = sa_family_t(AF_INET)
            if manners.isFromAnotherHost {
                address.sin_addr = in_addr(s_addr: UInt32(0x7F00_0002).bigEndian)
                unsafe CrowdClient.call(Glibc.bind, descriptor, &address)
            }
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
        if entry.revents & Int16(POLLERR | POLLHUP) != 0 {
            leave()
            descriptor = -1
            return true
        }
        guard entry.revents & Int16(POLLOUT) != 0 else { return false }
        if !hasGreeted {
            hasGreeted = true
            send(manners.greeting)
        } else if manners.drips {
            send([0x61])
        }
        return false
    }

    func leave() { if descriptor >= 0 { close(descriptor) } }

    private func send(_ bytes: [UInt8]) {
        // Whatever fails here shows at the next turn.
        _ = unsafe bytes.withUnsafeBytes { unsafe Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
    }

    private static func call<Address>(
        _ function: (CInt, UnsafePointer<sockaddr>?, socklen_t) -> CInt, _ descriptor: CInt, _ address: inout Address
    ) {
        _ = unsafe withUnsafeBytes(of: &address) { bytes in
            unsafe function(descriptor, bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t(bytes.count))
        }
    }
}
