import ClusterHarness
import Foundation
import Synchronization
import TLS
import Testing
import WireFormat

/// A socket that says what it is told to, well-behaved or not. Its own thread reads until the connection ends.
final class RawPeer: Sendable {
    /// The own end, `address:port`.
    let localAddress: String
    private let state: Mutex<State>

    private struct State {
        /// -1 once it is closed.
        var descriptor: Int32
        var session: TLSSession?
        var received: [UInt8] = []
        /// Waits for the end of the handshake.
        var unsent: [UInt8] = []
        var isClosing: Bool = false

        /// - Returns: the data in what was read.
        mutating func advance(reading input: ArraySlice<UInt8> = []) -> [UInt8] {
            guard let session else {
                write(exchange(&unsent, with: []))
                return Array(input)
            }
            var data: [UInt8] = []
            do {
                try session.decrypt(input, into: &data)
                if session.isEstablished { try session.encrypt(exchange(&unsent, with: [])[...]) }
            } catch {
                // The alert makes the other side close the connection.
                unsent = []
            }
            write(session.takeOutput())
            return data
        }

        /// It fails only when the connection has ended, which the reading thread sees too.
        func write(_ bytes: [UInt8]) { if !bytes.isEmpty { unsafe send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL)) } }
    }

    /// - Parameter onRead: called whenever data has come, with how often that was, from 1. Nothing is read meanwhile.
    init(_ descriptor: Int32, tls: TLSContext?, onRead: @escaping @Sendable (RawPeer, Int) -> Void = { _, _ in }) throws {
        localAddress = TestSockets.address(of: descriptor)
        state = Mutex(State(descriptor: descriptor, session: try tls.map { try TLSSession($0) }))
        Thread.detachNewThread { self.read(descriptor, onRead: onRead) }
    }

    /// Dials, says the bytes and listens.
    static func dial(_ address: String, saying bytes: [UInt8], from host: String? = nil, tls: TLSContext? = nil) throws -> RawPeer {
        let peer = try RawPeer(try TestSockets.connect(to: address, from: host), tls: tls)
        peer.say(bytes)
        return peer
    }

    static func framed(_ frame: Frame) -> [UInt8] {
        let bytes = FrameCoding.encode(frame)
        return unsafe withUnsafeBytes(of: UInt32(bytes.count).bigEndian, Array.init) + bytes
    }

    var isOpen: Bool { state.withLock { $0.descriptor >= 0 } }

    var received: [UInt8] { state.withLock { $0.received } }

    func say(_ bytes: [UInt8]) {
        state.withLock { state in
            state.unsent += bytes
            _ = state.advance()
        }
    }

    /// The TLS records for `sayBelowTLS`.
    func encrypt(_ bytes: [UInt8]) throws -> [UInt8] {
        try state.withLock { state in
            try state.session?.encrypt(bytes[...])
            return state.session?.takeOutput() ?? bytes
        }
    }

    func sayBelowTLS(_ bytes: [UInt8]) { state.withLock { $0.write(bytes) } }

    /// Blocks until the other side's kernel has all that was said.
    func waitForAcknowledgement() {
        let deadline = ContinuousClock.now + .hangLimit
        var left: Int32 = 0
        while unsafe ioctl(state.withLock { $0.descriptor }, UInt(TIOCOUTQ), &left) == 0, left > 0, .now < deadline { usleep(1_000) }
    }

    /// Awaits the other side's end of the connection.
    ///
    /// - Returns: the frames that came before it.
    func framesUntilClosed() async throws -> [Frame] {
        try await waitUntil("the connection is closed") { !isOpen }
        var (rest, frames): (ArraySlice<UInt8>, [Frame]) = (received[...], [])
        while case let length = rest.prefix(4).reduce(0, { $0 * 256 + Int($1) }), rest.count >= 4 + length {
            frames.append(try FrameCoding.decode(Array(rest.dropFirst(4).prefix(length))))
            rest = rest.dropFirst(4 + length)
        }
        return frames
    }

    func close() {
        state.withLock { state in
            state.session?.shutDown()
            state.write(state.session?.takeOutput() ?? [])
        }
        endBelowTLS()
    }

    /// Ends a connection with TLS as the system does for a process that is killed.
    func endBelowTLS() { end(SHUT_WR) }

    /// Ends the connection by a reset, as the system does for a process that leaves something unread.
    func reset() {
        state.withLock { TestSockets.set(SO_LINGER, of: $0.descriptor, to: linger(l_onoff: 1, l_linger: 0)) }
        // This sends nothing, and makes the thread close the socket.
        end(SHUT_RD)
    }

    private func end(_ direction: Int) {
        state.withLock { state in
            state.isClosing = true
            shutdown(state.descriptor, Int32(direction))
        }
    }

    private func read(_ descriptor: Int32, onRead: (RawPeer, Int) -> Void) {
        var (buffer, reads) = ([UInt8](repeating: 0, count: 65_536), 0)
        while case let count = unsafe recv(descriptor, &buffer, buffer.count, 0), count > 0 {
            let hasData = state.withLock { [input = buffer[..<count]] state in
                let data = state.advance(reading: input)
                state.received += data
                return !data.isEmpty && !state.isClosing
            }
            guard hasData else { continue }
            reads += 1
            onRead(self, reads)
        }
        state.withLock { _ = Glibc.close(exchange(&$0.descriptor, with: -1)) }
    }
}

/// For what no event tells.
func waitUntil(_ what: Comment, _ isMet: () async -> Bool) async throws {
    let deadline = ContinuousClock.now + .hangLimit
    while await !isMet() {
        try #require(ContinuousClock.now < deadline, what)
        try await Task.sleep(for: .milliseconds(2))
    }
}
