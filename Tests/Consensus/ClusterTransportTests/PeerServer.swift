import CSockets
import Foundation
import NodeReplica
import RaftCore
import TLS
import Testing
import WireFormat

/// Listens where a peer is expected, and does with each connection what a test wants.
final class PeerServer: Sendable {
    /// Where it is dialled.
    let address: String
    private let listener: Int32

    /// - Parameter onRead: called with each connection whenever bytes have come on it, and how often that was, from 1.
    init(tls: TLSContext? = nil, onRead: @escaping @Sendable (RawPeer, Int) -> Void) throws {
        listener = try TestSockets.listen()
        address = TestSockets.address(of: listener)
        Thread.detachNewThread { [self] in
            while let accepted = accept() { #expect(throws: Never.self) { try RawPeer(accepted, tls: tls, onRead: onRead) } }
        }
    }

    /// Answers each connection's first bytes; nil answers nothing.
    ///
    /// - Parameter pause: after the answer, it reads only when this has been signalled.
    convenience init(tls: TLSContext? = nil, answer: [UInt8]?, pause: DispatchSemaphore? = nil) throws {
        try self.init(tls: tls) { peer, count in
            guard count == 1 else { return }
            peer.say(answer ?? [])
            pause?.wait()
        }
    }

    deinit { Glibc.close(listener) }

    func close() { shutdown(listener, Int32(SHUT_RDWR)) }

    /// The endpoint under which others dial it as member b.
    var endpoint: PeerEndpoint { PeerEndpoint(id: NodeID(2), name: "b", address: address) }

    /// What member b says first.
    static func greeting() -> [UInt8] { RawPeer.framed(.hello(TestNode.hello("b", incarnation: 2))) }

    /// A blocking socket that no child process inherits; nil after `close`.
    private func accept() -> Int32? {
        var remote = [sockaddr](repeating: sockaddr(), count: MemoryLayout<sockaddr_storage>.size / MemoryLayout<sockaddr>.size)
        let accepted = unsafe quorum_accept(listener, &remote)
        return accepted >= 0 && fcntl(accepted, F_SETFL, 0) == 0 ? accepted : nil
    }
}
