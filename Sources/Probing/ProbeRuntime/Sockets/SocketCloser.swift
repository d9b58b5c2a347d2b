import EventLoops
import Glibc

/// Closes the sockets of one thread's probes; confined to that thread.
///
/// Linux's connection tracking keeps a connection for 120 s after an orderly close, and for 10 s after a reset. At an interval of 5 s, a
/// target therefore holds 24 entries or 2. The reset comes only after one side has closed, so a server that still waits for a request
/// reads an ordinary end.
final class SocketCloser {
    private let loop: IOLoop
    private let budget: SocketBudget
    private var waiting: [Int32: IOLoop.Timer] = [:]

    enum Manner {
        case orderly
        case reset
        /// For a server that has responded, and may be about to close. Two FINs that cross are an orderly close.
        case resetAfterServer
    }

    /// A server that closes by itself does so right after its response.
    private static let waitForServer: Int64 = 50 * MonotonicClock.millisecond

    init(_ loop: IOLoop, budget: SocketBudget) {
        self.loop = loop
        self.budget = budget
    }

    func close(_ descriptor: Int32, _ manner: Manner) {
        switch manner {
        case .orderly: break
        case .reset where hasServerClosed(descriptor), .resetAfterServer where hasServerClosed(descriptor):
            var abort: linger = linger(l_onoff: 1, l_linger: 0)
            unsafe setsockopt(descriptor, SOL_SOCKET, SO_LINGER, &abort, socklen_t(MemoryLayout<linger>.size))
        case .reset:
            // The kernel sends a FIN, and a reset once the server has acknowledged the FIN. Source: tcp(7), net/ipv4/tcp_input.c.
            var seconds: Int32 = -1
            unsafe setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_LINGER2, &seconds, socklen_t(MemoryLayout<Int32>.size))
        case .resetAfterServer:
            waiting[descriptor] = loop.schedule(at: loop.now + SocketCloser.waitForServer) { [self] in
                waiting[descriptor] = nil
                // Closing with unread bytes would send the reset without a FIN. With this flag, TCP discards them.
                recv(descriptor, nil, ProbeWorker.bytesPerTurn, Int32(MSG_TRUNC))
                close(descriptor, .reset)
            }
            return
        }
        loop.close(descriptor)
        budget.giveBack()
    }

    func shutDown() {
        for (descriptor, timer) in exchange(&waiting, with: [:]) {
            loop.cancel(timer)
            close(descriptor, .reset)
        }
    }

    /// Asks the kernel, because the loop may not have seen the FIN yet. The state is the first byte of `tcp_info`.
    private func hasServerClosed(_ descriptor: Int32) -> Bool {
        var state: UInt8 = 0
        var size: socklen_t = 1
        guard unsafe getsockopt(descriptor, Int32(IPPROTO_TCP), TCP_INFO, &state, &size) == 0 else { return false }
        return state == TCP_CLOSE_WAIT || state == TCP_CLOSE
    }
}
