import CProbes
import Glibc

/// The descriptors on which the thread of the probes sleeps, and the bell that wakes it.
final class Bell: Sendable {
    /// The kernel's list of sockets that the thread waits for.
    let epoll: Int32
    /// Ready after `ring`.
    let descriptor: Int32

    init() throws(ProbeLoopError) {
        epoll = quorum_epoll_open()
        descriptor = quorum_bell_open()
        guard epoll >= 0, descriptor >= 0 else { throw ProbeLoopError(description: systemReason(errno)) }
    }

    deinit {
        for opened in [epoll, descriptor] where opened >= 0 { close(opened) }
    }

    func ring() { quorum_bell_ring(descriptor) }

    /// Makes it silent until it is rung again.
    func silence() { quorum_bell_silence(descriptor) }
}

/// The system's words for an error.
func systemReason(_ code: Int32) -> String {
    unsafe strerror(code).map { unsafe String(cString: $0) } ?? "error \(code)"
}
