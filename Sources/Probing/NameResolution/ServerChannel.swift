import CResolver
import DNSMessages
import EventLoops
import Glibc

/// Runs a c-ares channel to one name server on a loop. Close it before releasing it.
@safe final class ServerChannel {
    private let loop: IOLoop
    private var channel: OpaquePointer?
    private var inFlight: [AddressChoice.Family: Int] = [:]
    private var timer: IOLoop.Timer?
    private let usesTCP: Bool
    /// The latest TCP connection that c-ares has opened for a truncated response, unless the server has sent something on it. c-ares does
    /// not report the truncation itself. `closedAt` is `.max` while the connection is open.
    private var silentFallback: (socket: Int32, closedAt: Int64)?

    private final class Callback {
        let run: (_ kind: Int, _ message: [UInt8]) -> Void

        init(_ run: @escaping (Int, [UInt8]) -> Void) { self.run = run }
    }

    /// Limits the queries in flight, because c-ares spins when it runs out of 16-bit IDs. Each family has its own count, so that ignored
    /// AAAA queries leave room for A queries.
    private static let maximumInFlight = 8_192
    private static let tick = 100 * MonotonicClock.millisecond

    init(to server: String, usesTCP: Bool, timeoutMilliseconds: Int32, tries: Int32, on loop: IOLoop) {
        self.loop = loop
        self.usesTCP = usesTCP
        unsafe channel = quorum_channel_open(
            server, usesTCP ? 1 : 0, timeoutMilliseconds, tries,
            { socket, _, context in
                if let context = unsafe context { unsafe Unmanaged<ServerChannel>.fromOpaque(context).takeUnretainedValue().opened(socket) }
                return 0
            },
            { context, socket, isRead, isWritten in
                guard let context = unsafe context else { return }
                let owner = unsafe Unmanaged<ServerChannel>.fromOpaque(context).takeUnretainedValue()
                owner.watch(socket, for: [isRead != 0 ? .read : [], isWritten != 0 ? .write : []])
            }, Unmanaged.passUnretained(self).toOpaque())
    }

    var isIdle: Bool { inFlight.values.allSatisfy { $0 == 0 } }

    /// Sends an A or AAAA query, unless `type` is set. Records that are no addresses give the reply `noData`.
    ///
    /// - Parameter completion: gets the reply. It runs once, in a later iteration of the event loop, so that nothing re-enters c-ares.
    func query(_ name: String, _ family: AddressChoice.Family, type: RecordType? = nil, completion: @escaping (Reply) -> Void) {
        guard let channel = unsafe channel, inFlight[family, default: 0] < ServerChannel.maximumInFlight else {
            return loop.later { completion(.silence) }
        }
        inFlight[family, default: 0] += 1
        let asked: RecordType = type ?? (family == .v4 ? .a : .aaaa)
        let sentAt: Int64 = loop.now
        let callback = Callback { [self] kind, message in
            inFlight[family, default: 0] -= 1
            let silence: Reply = silentFallback.map { $0.closedAt >= sentAt } == true ? .silenceOverTCP : .silence
            loop.later { completion(ServerChannel.reply(kind, message, asked) ?? silence) }
        }
        unsafe quorum_channel_query(
            channel, name, asked.number,
            { context, status, _, message, size in
                guard let context = unsafe context else { return }
                let bytes = unsafe Array(UnsafeBufferPointer(start: message, count: message == nil ? 0 : Int(size)))
                unsafe Unmanaged<Callback>.fromOpaque(context).takeRetainedValue().run(Int(quorum_reply_kind(status)), bytes)
            }, Unmanaged.passRetained(callback).toOpaque())
        scheduleTimeouts()
    }

    func close() {
        if let channel = unsafe channel.take() { unsafe quorum_channel_close(channel) }
    }

    /// A connection counts as closed until it is watched, because c-ares 1.34 never reports one that is refused at once.
    private func opened(_ socket: Int32) {
        if isFallback(socket) { silentFallback = (socket, loop.now) }
    }

    private func watch(_ socket: Int32, for events: IOLoop.Events) {
        if events.isEmpty, isSilentFallback(socket) { silentFallback?.closedAt = loop.now }
        guard !events.isEmpty else { return loop.unwatch(socket) }
        if events.contains(.write) || silentFallback?.socket == socket, isFallback(socket) { silentFallback = (socket, .max) }
        do {
            try loop.watch(socket, for: events) { [self] ready in
                if isSilentFallback(socket), recv(socket, nil, 1, Int32(MSG_PEEK | MSG_TRUNC)) > 0 { silentFallback = nil }
                process(readable: ready == .write ? -1 : socket, writable: ready.contains(.write) ? socket : -1)
            }
        } catch {
            // The kernel is out of memory. The socket's queries time out, and count as failed lookups.
        }
    }

    private func isFallback(_ socket: Int32) -> Bool { !usesTCP && ServerChannel.isTCP(socket) }

    private func isSilentFallback(_ socket: Int32) -> Bool { silentFallback?.socket == socket && silentFallback?.closedAt == .max }

    private static func isTCP(_ socket: Int32) -> Bool {
        var type: UInt32 = 0
        var size: socklen_t = 4
        return unsafe getsockopt(socket, SOL_SOCKET, SO_TYPE, &type, &size) == 0 && type == SOCK_STREAM.rawValue
    }

    private func scheduleTimeouts() {
        guard timer == nil, !isIdle else { return }
        timer = loop.schedule(at: loop.now + ServerChannel.tick) { [self] in
            timer = nil
            process(readable: -1, writable: -1)
            scheduleTimeouts()
        }
    }

    private func process(readable: Int32, writable: Int32) {
        if let channel = unsafe channel { unsafe quorum_channel_process(channel, readable, writable) }
    }

    private static func reply(_ kind: Int, _ bytes: [UInt8], _ type: RecordType) -> Reply? {
        if kind == QUORUM_REPLY_NONE { return nil }
        if kind == QUORUM_REPLY_NO_NAME { return .noName }
        guard let message = DNSMessage(bytes) else { return .failed("the DNS resolver sent a malformed response") }
        guard message.responseCode == .noError else { return .failed("the DNS resolver responded with \(message.responseCode)") }
        guard !message.answers.isEmpty || !message.isLame else { return .failed("the DNS resolver does not recurse") }
        guard type == .a || type == .aaaa else { return .noData }
        let records = message.answers.filter { $0.type == type && $0.recordClass == .internet }
        guard records.allSatisfy({ $0.data.count == (type == .a ? 4 : 16) }) else {
            return .failed("the DNS resolver sent a malformed response")
        }
        // The answers include the CNAME records that lead to the addresses.
        guard !records.isEmpty, let ttl = message.answers.map(\.ttlSeconds).min() else { return .noData }
        return .found(records.compactMap { NetworkAddress(octets: $0.data) }, ttlSeconds: ttl)
    }
}
