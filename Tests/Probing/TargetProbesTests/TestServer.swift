import Foundation
import Glibc
import Synchronization

/// A server on loopback that behaves in one way with every connection.
final class TestServer: Sendable {
    let port: UInt16
    private let socket: Int32
    private let held: [Int32]
    private let accepted = Count()

    private final class Count: Sendable {
        let value = Atomic(0)
    }

    var connections: Int { accepted.value.load(ordering: .relaxed) }

    enum Behaviour: Sendable {
        case accepts
        /// Takes no connection: its queue is full, and the kernel drops what comes.
        case drops
        /// Nothing listens at the port.
        case refuses
        case hangsUp
        case resets
        case says(String)
        /// Reads the request and says nothing.
        case isSilent
        /// A byte every 50 ms.
        case drips(String)
        /// Begins with a text and does not end.
        case floods(String)
        /// Hands the blocking socket to a function, and closes it afterwards.
        case talks(@Sendable (Int32) -> Void)
    }

    init(_ behaviour: Behaviour, address: String = "127.0.0.1", port wanted: UInt16 = 0) throws {
        socket = Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        port = try TestServer.bind(socket, to: address, port: wanted)
        var held: [Int32] = []
        switch behaviour {
        case .refuses: break
        case .drops:
            listen(socket, 0)
            // One connection is queued. The others wait, and keep the queue full.
            for _ in 0..<4 { held.append(TestServer.connection(to: address, port)) }
        default:
            listen(socket, 64)
            let (socket, accepted) = (socket, accepted)
            Thread.detachNewThread { TestServer.serve(socket, behaviour, accepted) }
        }
        self.held = held
    }

    deinit {
        for connection in held { close(connection) }
        // Wakes the thread that accepts, which closes the socket.
        if shutdown(socket, Int32(SHUT_RDWR)) != 0 { close(socket) }
    }

    static func bind(_ socket: Int32, to address: String, port: UInt16 = 0) throws -> UInt16 {
        var place = sockaddr_in()
        place.sin_port = port.bigEndian
        place.sin_family = sa_family_t(AF_INET)
        place.sin_addr.s_addr = unsafe inet_addr(address)
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isBound = unsafe withUnsafeMutablePointer(to: &place) { pointer in
            let address = unsafe UnsafeMutableRawPointer(pointer).assumingMemoryBound(to: sockaddr.self)
            return unsafe Glibc.bind(socket, address, size) == 0 && getsockname(socket, address, &size) == 0
        }
        guard isBound else { throw Failure(code: errno) }
        return UInt16(bigEndian: place.sin_port)
    }

    struct Failure: Error { let code: Int32 }

    private static func connection(to address: String, _ port: UInt16) -> Int32 {
        let socket = Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var place = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        place.sin_addr.s_addr = unsafe inet_addr(address)
        place.sin_port = port.bigEndian
        _ = unsafe withUnsafePointer(to: &place) { pointer in
            unsafe connect(
                socket, UnsafeRawPointer(pointer).assumingMemoryBound(to: sockaddr.self), socklen_t(MemoryLayout<sockaddr_in>.size))
        }
        return socket
    }

    private static func serve(_ socket: Int32, _ behaviour: Behaviour, _ accepted: Count) {
        while true {
            let connection = Glibc.accept(socket, nil, nil)
            guard connection >= 0 else { break }
            accepted.value.add(1, ordering: .relaxed)
            Thread.detachNewThread {
                answer(connection, behaviour)
                close(connection)
            }
        }
        close(socket)
    }

    private static func answer(_ connection: Int32, _ behaviour: Behaviour) {
        switch behaviour {
        case .accepts, .drops, .refuses, .hangsUp: break
        case .resets:
            var linger = linger(l_onoff: 1, l_linger: 0)
            _ = unsafe setsockopt(connection, SOL_SOCKET, SO_LINGER, &linger, socklen_t(MemoryLayout<linger>.size))
        case .says(let text):
            if readSome(connection) { _ = say(connection, text) }
            _ = readSome(connection)
        case .isSilent: while readSome(connection) {}
        case .drips(let text):
            for character in text {
                guard say(connection, String(character)) else { return }
                usleep(50_000)
            }
        case .floods(let start):
            guard say(connection, start) else { return }
            let much = String(repeating: "a", count: 65_536)
            while say(connection, much) {}
        case .talks(let talk): talk(connection)
        }
    }

    private static func readSome(_ connection: Int32) -> Bool {
        var buffer = [UInt8](repeating: 0, count: 4_096)
        return unsafe recv(connection, &buffer, buffer.count, 0) > 0
    }

    private static func say(_ connection: Int32, _ text: String) -> Bool {
        unsafe send(connection, text, text.utf8.count, Int32(MSG_NOSIGNAL)) > 0
    }
}
