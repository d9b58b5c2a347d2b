public import Glibc
public import SystemIO

/// Keeps sockets from using up the file descriptors. The store needs some for each write, and Dispatch traps when it cannot open a file.
///
/// The kernel always gives out the lowest free number. So refusing sockets with the highest numbers reserves those numbers for files.
public enum Descriptors {
    /// The lowest usable limit of open files. A node needs about half of these descriptors for itself.
    public static let minimumLimit: Int = 64

    public enum Use: Sendable {
        /// A client of a web port. Such sockets must leave descriptors free for the node's own connections.
        case client
        /// A socket for another member, a probe or an operator's command.
        case own
    }

    /// Raises the limit of open files as far as the process may, and returns it.
    public static func raiseLimit() -> Int {
        var raised: rlimit = limits
        raised.rlim_cur = raised.rlim_max
        _ = unsafe setrlimit(resource, &raised)
        return Int(clamping: limits.rlim_cur)
    }

    /// Whether a socket may keep this descriptor, because its number is below the reserved range.
    public static func allows(_ descriptor: Int32, for use: Use) -> Bool {
        // Most numbers are far below any limit, and need no system call.
        guard descriptor >= minimumLimit / 2 else { return true }
        let limit: Int = Int(clamping: limits.rlim_cur)
        return descriptor < limit - (use == .client ? min(limit / 4, 256) : min(limit / 8, 32))
    }

    /// Like `socket(2)`, but non-blocking and closed on exec. It fails with `EMFILE` when only the reserve is left.
    public static func socket(family: Int32, type: __socket_type, protocol number: Int32 = 0) throws(SystemError) -> Int32 {
        let descriptor: Int32 = Glibc.socket(family, Int32(type.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), number)
        guard descriptor >= 0 else { throw SystemError(errno) }
        guard allows(descriptor, for: .own) else {
            close(descriptor)
            throw SystemError(EMFILE)
        }
        return descriptor
    }

    private static let resource: __rlimit_resource_t = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)

    private static var limits: rlimit {
        var limits: rlimit = rlimit(rlim_cur: 1_024, rlim_max: 1_024)
        _ = unsafe getrlimit(resource, &limits)
        return limits
    }
}
