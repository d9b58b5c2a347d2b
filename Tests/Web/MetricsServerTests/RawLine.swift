import EventLoops
import Foundation
import Glibc
import Streams
import Synchronization
import SystemIO

/// A client's blocking socket. It reads on a thread of its own, because other tests may keep all threads of tasks busy for seconds.
final class RawLine: Sendable {
    /// -1 once the reading thread has closed it.
    private let descriptor: Mutex<Int32>
    /// Nil while it reads only when asked.
    private let pauseMilliseconds: Mutex<UInt32?> = Mutex(nil)
    private let isClosing: Atomic<Bool> = Atomic(false)
    private let permits: DispatchSemaphore = DispatchSemaphore(value: 0)

    private static let readBytes: Int = 65_536
    private static let silenceSeconds: Int = 120

    /// - Parameter chunks: gets each read, and ends with the connection.
    init(to server: SocketAddress, from own: SocketAddress?, chunks: AsyncStream<[UInt8]>.Continuation) throws(SystemError) {
        let opened = socket(server.family, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var (size, on, silence) = (Int32(Self.readBytes), Int32(1), timeval(tv_sec: Self.silenceSeconds, tv_usec: 0))
        unsafe setsockopt(opened, SOL_SOCKET, SO_RCVBUF, &size, 4)
        unsafe setsockopt(opened, Int32(IPPROTO_TCP), TCP_NODELAY, &on, 4)
        for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
            unsafe setsockopt(opened, SOL_SOCKET, option, &silence, socklen_t(MemoryLayout<timeval>.size))
        }
        guard unsafe own?.withRaw({ unsafe bind(opened, $0, $1) }) ?? 0 == 0, unsafe server.withRaw({ unsafe connect(opened, $0, $1) }) == 0
        else {
            defer { Glibc.close(opened) }
            throw SystemError(errno)
        }
        descriptor = Mutex(opened)
        Thread.detachNewThread { self.read(opened, into: chunks) }
    }

    /// Whether the connection has not ended.
    var isOpen: Bool { descriptor.withLock { $0 >= 0 } }

    func send(_ bytes: [UInt8]) throws {
        try descriptor.withLock {
            guard unsafe Glibc.send($0, bytes, bytes.count, Int32(MSG_NOSIGNAL)) == bytes.count else { throw SystemError(errno) }
        }
    }

    /// Sends what the kernel takes at once, and returns its size.
    func offer(_ bytes: [UInt8]) -> Int {
        descriptor.withLock { unsafe max(0, Glibc.send($0, bytes, bytes.count, Int32(MSG_NOSIGNAL | MSG_DONTWAIT))) }
    }

    func finishSending() { _ = descriptor.withLock { shutdown($0, Int32(SHUT_WR)) } }

    func close() {
        isClosing.store(true, ordering: .sequentiallyConsistent)
        _ = descriptor.withLock { shutdown($0, Int32(SHUT_RDWR)) }
        permits.signal()
    }

    /// Asks for what is there, for clients that do not read by themselves.
    func readOnce() { permits.signal() }

    /// From now on, reads without being asked.
    func readSteadily(everyMilliseconds pause: UInt32 = 0) {
        pauseMilliseconds.withLock { $0 = pause }
        permits.signal()
    }

    private func read(_ opened: Int32, into chunks: AsyncStream<[UInt8]>.Continuation) {
        while permits.wait(timeout: .now() + .seconds(Self.silenceSeconds)) == .success, !isClosing.load(ordering: .sequentiallyConsistent)
        {
            let chunk = unsafe [UInt8](unsafeUninitializedCapacity: Self.readBytes) { room, count in
                repeat { count = unsafe recv(opened, room.baseAddress, Self.readBytes, 0) } while count < 0 && errno == EINTR
                count = max(0, count)
            }
            guard !chunk.isEmpty else { break }
            chunks.yield(chunk)
            guard let pause = pauseMilliseconds.withLock({ $0 }) else { continue }
            usleep(pause * 1_000)
            permits.signal()
        }
        descriptor.withLock { $0 = -1 }
        Glibc.close(opened)
        chunks.finish()
    }
}
