import Glibc
import Synchronization

/// Ports that nobody listens on, below the range from which the system hands out ports of outgoing connections: a node that is killed and
/// started again finds its port still free.
///
/// A process claims a hundred at a time, so that tests that run beside it never get the port of a node that is down for a moment.
public enum FreePorts {
    private static let first = 21_000
    private static let blocks = 0..<110
    private static let blockSize = 100
    private static let state = Mutex(State())

    private struct State {
        var claims: [Claim] = []
        var left: [UInt16] = []
    }

    /// - Returns: that many different ports, none of them given to this process before.
    /// - Throws: `HarnessError` when other processes have claimed all of them.
    public static func take(_ count: Int) throws -> [UInt16] {
        try state.withLock { state in
            var ports: [UInt16] = []
            while ports.count < count {
                if state.left.isEmpty {
                    guard let claim = Claim(oneOf: blocks, named: "ports") else {
                        throw HarnessError(
                            "other processes have claimed all ports from \(first) to \(first + blocks.count * blockSize - 1)")
                    }
                    state.claims.append(claim)
                    let start = first + blockSize * claim.number
                    state.left = (start..<start + blockSize).map { UInt16($0) }
                }
                let port = state.left.removeFirst()
                if isFree(port) { ports.append(port) }
            }
            return ports
        }
    }

    private static func isFree(_ port: UInt16) -> Bool {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        return unsafe withUnsafePointer(to: address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
    }
}
