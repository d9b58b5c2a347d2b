import EventLoops
import Glibc
import NameResolution
import Synchronization
import SystemIO
import Testing

/// A name server on loopback. Its zone has keys such as `db.test A`; a key without a type is for both families, and `*` for all names.
final class ScriptedNameServer: Sendable {
    let address: String
    private let socket: Int32
    private let zone: Mutex<[String: Response]>
    private let queries = Mutex<[String]>([])
    private let thread: LoopThread<IOLoop>

    enum Response {
        case records([String], cnameTTL: UInt8? = nil, afterMilliseconds: Int64 = 0)
        case serverFailure, noName, refused, silence
    }

    init(_ zone: [String: Response]) throws {
        let socket = Glibc.socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
        var (bound, size) = (sockaddr(), socklen_t(MemoryLayout<sockaddr>.size))
        let status = unsafe NetworkAddress(numeric: "127.0.0.1")?.withSocketAddress(port: 0) { unsafe bind(socket, $0, $1) }
        guard status == 0, unsafe getsockname(socket, &bound, &size) == 0 else { throw SystemError(errno) }
        address = "127.0.0.1:\(Int(UInt8(truncatingIfNeeded: bound.sa_data.0)) << 8 | Int(UInt8(truncatingIfNeeded: bound.sa_data.1)))"
        self.socket = socket
        self.zone = Mutex(zone)
        thread = try LoopThread(name: "name server", makeState: { $0 }, shutDown: { $0.close(socket) })
        thread.execute { loop in
            do { try loop.watch(socket, for: .read) { _ in self.respond(on: loop) } } catch { Issue.record(error) }
        }
    }

    func stop() { thread.stop() }
    func serve(_ new: [String: Response]) { zone.withLock { $0 = new } }
    func count(_ query: String) -> Int { queries.withLock { $0.count { $0 == query } } }

    private func respond(on loop: IOLoop) {
        var query = [UInt8](repeating: 0, count: 512)
        var (client, size) = (sockaddr(), socklen_t(MemoryLayout<sockaddr>.size))
        guard unsafe recvfrom(socket, &query, query.count, 0, &client, &size) > 12, let end = query[12...].firstIndex(of: 0) else { return }
        let name = String(decoding: query[12..<end].dropFirst().map { $0 < 0x20 ? UInt8(ascii: ".") : $0 }, as: UTF8.self)
        let type = query[end + 2]
        let key = name + (type == 1 ? " A" : " AAAA")
        queries.withLock { $0.append(key) }
        var message = Array(query[..<(end + 5)])
        message[2..<12] = [0x81, 0x80, 0, 1, 0, 0, 0, 0, 0, 0]
        var delay: Int64 = 0
        switch zone.withLock({ zone in [key, name, "*"].compactMap { zone[$0] }.first }) ?? .noName {
        case .silence: return
        case .serverFailure: message[3] |= 2
        case .noName: message[3] |= 3
        case .refused: message[3] |= 5
        case .records(let addresses, let cnameTTL, let milliseconds):
            delay = milliseconds * MonotonicClock.millisecond
            var owner: UInt8 = 12
            if let cnameTTL {
                owner = UInt8(message.count + 12)
                message += [0xC0, 12, 0, 5, 0, 1, 0, 0, 0, cnameTTL, 0, 4, 1, 0x78, 0xC0, 12]
                message[7] += 1
            }
            for address in addresses.compactMap(NetworkAddress.init(numeric:)) where address.isIPv6 == (type != 1) {
                // The TTL is an hour.
                message += [0xC0, owner, 0, type, 0, 1, 0, 0, 0x0E, 0x10, 0, UInt8(address.octets.count)]
                message += address.octets
                message[7] += 1
            }
        }
        loop.schedule(at: loop.now + delay) { [socket] in _ = unsafe sendto(socket, message, message.count, 0, &client, size) }
    }
}
