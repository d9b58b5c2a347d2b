import EventLoops
import Foundation
import Logging
import SystemIO

/// Notifies systemd if it runs the node with `Type=notify`. `systemctl start` then waits for the node, and fails if it cannot start.
enum ServiceManager {
    /// The exit status (`EX_TEMPFAIL`) for a listen address that this machine does not have yet. systemd does not restart the node after
    /// other configuration errors. Here it must, because a VPN or DHCP may bring the address up late.
    static let retryExitStatus: Int32 = 75

    static var isPresent: Bool { socketPath != nil }

    private static var socketPath: String? { ProcessInfo.processInfo.environment["NOTIFY_SOCKET"] }

    /// Reports that the ports are open. It does not wait for a quorum, because the other nodes may be started later. Never blocks.
    static func reportReady(logger: Logger) {
        guard let socketPath else { return }
        do {
            try send("READY=1", to: socketPath)
        } catch {
            logger.warning("cannot tell systemd that the node has started: \(socketPath): \(error)")
        }
    }

    /// Sends a notification to systemd's socket. Source: sd_notify(3).
    private static func send(_ message: String, to path: String) throws(SystemError) {
        let name = path.hasPrefix("@") ? [0] + Array(path.utf8.dropFirst()) : Array(path.utf8)
        var address = sockaddr_un()
        guard name.count < MemoryLayout.size(ofValue: address.sun_path) else { throw SystemError(ENAMETOOLONG) }
        address.sun_family = sa_family_t(AF_UNIX)
        unsafe withUnsafeMutableBytes(of: &address.sun_path) { unsafe $0.copyBytes(from: name) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + name.count)

        let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
        guard descriptor >= 0 else { throw SystemError(errno) }
        defer { close(descriptor) }
        let sent = unsafe withUnsafePointer(to: address) {
            unsafe $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe sendto(descriptor, message, message.utf8.count, 0, $0, length)
            }
        }
        guard sent >= 0 else { throw SystemError(errno) }
    }
}
