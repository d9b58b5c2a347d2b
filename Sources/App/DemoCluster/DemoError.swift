/// Why the demo cannot start or go on.
enum DemoError: Error, Equatable, CustomStringConvertible {
    /// Ports are already in use. The values are each port with its purpose, and the flags that choose other ports.
    case portsBusy([String], flags: [String])
    case cannotMakeFolder(String, reason: String)
    case cannotStart(String, reason: String)
    case noPrometheus
    /// All three nodes exited before they ever agreed. The value has the last lines of their logs.
    case nothingRuns([String])
    /// `--duration` ran out before the three nodes agreed.
    case neverAgreed(seconds: Int)

    var description: String {
        switch self {
        case .portsBusy(let ports, let flags):
            return "already in use on 127.0.0.1: \(ports.joined(separator: ", ")). Stop what listens there, or choose other ports with "
                + flags.joined(separator: " and ")
        case .cannotMakeFolder(let path, let reason): return "cannot make a directory at \(path): \(reason)"
        case .cannotStart(let path, let reason): return "cannot start \(path): \(reason)"
        case .noPrometheus: return "no prometheus on the PATH; install it, or run the demo without --prometheus"
        case .nothingRuns(let ends): return (["all three nodes exited unexpectedly:"] + ends).joined(separator: "\n")
        case .neverAgreed(let seconds): return "the three did not agree within \(seconds) s"
        }
    }
}

/// How a process exited.
enum ProcessEnd: Equatable, Sendable, CustomStringConvertible {
    case exited(Int32)
    case signalled(Int32)
    /// The exit status is unknown, because something else has reaped the process.
    case unknown

    /// Decodes a status from `waitpid`. Swift does not import the C macros for that, such as `WEXITSTATUS`.
    init(waitStatus: Int32) {
        let signal = waitStatus & 0x7F
        self = signal == 0 ? .exited((waitStatus >> 8) & 0xFF) : .signalled(signal)
    }

    var description: String {
        switch self {
        case .exited(let status): return status == 0 ? "stopped" : "exited with \(status)"
        case .signalled(9): return "killed"
        case .signalled(let signal): return "killed by signal \(signal)"
        case .unknown: return "exited"
        }
    }
}
