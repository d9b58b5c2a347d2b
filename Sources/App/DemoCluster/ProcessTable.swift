import CSpawn
import Glibc
import OperatorCommands
import SystemIO

/// The demo's child processes, by name. Only this type starts, signals and reaps them.
struct ProcessTable {
    /// The processes, in the order in which they were added.
    private(set) var processes: [Managed] = []
    private let lifeline: Lifeline
    /// The input pipes of the processes that were started with `takesOrders`, by name.
    private var orders: [String: Lifeline] = [:]
    private let environment: [String]

    /// One process, with its command line and its state.
    struct Managed: Equatable {
        let name: String
        let executable: String
        let arguments: [String]
        /// The file that gets the process's output.
        let logPath: String
        fileprivate(set) var state: State

        var pid: pid_t? {
            switch state {
            case .running(let pid), .frozen(let pid), .stopping(let pid): return pid
            case .ended: return nil
            }
        }
    }

    enum State: Equatable {
        case running(pid_t)
        /// Stopped by SIGSTOP.
        case frozen(pid_t)
        /// Told to stop by SIGTERM.
        case stopping(pid_t)
        case ended(ProcessEnd)
    }

    /// Creates an empty table.
    ///
    /// - Parameter environment: `NAME=value` of each variable the processes get.
    /// - Throws: `DemoError.cannotStart` when the system has no descriptors left.
    init(environment: [String]) throws(DemoError) {
        self.environment = environment
        lifeline = try Lifeline()
    }

    subscript(_ name: String) -> Managed? { processes.first { $0.name == name } }

    /// Adds a process and starts it.
    /// - Parameter takesOrders: whether the process gets an input pipe of its own, to which `order` writes.
    mutating func start(
        name: String, executable: String, arguments: [String], logPath: String, takesOrders: Bool = false
    ) throws(DemoError) {
        precondition(self[name] == nil, "\(name) is started already")
        if takesOrders { orders[name] = try Lifeline() }
        let pid = try spawn(name, executable, arguments, logPath)
        processes.append(
            Managed(name: name, executable: executable, arguments: arguments, logPath: logPath, state: .running(pid)))
    }

    /// Restarts a process that has exited. Does nothing if the process is still alive.
    mutating func restart(_ name: String) throws(DemoError) {
        guard let index = index(of: name), case .ended = processes[index].state else { return }
        let process = processes[index]
        processes[index].state = .running(try spawn(name, process.executable, process.arguments, process.logPath))
    }

    /// Writes a line to the standard input of a process that was started with `takesOrders`.
    func order(_ line: String, to name: String) { orders[name]?.write(line + "\n") }

    /// Sends SIGKILL to the process.
    mutating func kill(_ name: String) {
        guard let index = index(of: name), let pid = processes[index].pid else { return }
        send(SIGKILL, to: name)
        processes[index].state = .stopping(pid)
    }

    /// Sends SIGSTOP to the process, if it is running.
    mutating func freeze(_ name: String) {
        guard let index = index(of: name), case .running(let pid) = processes[index].state else { return }
        send(SIGSTOP, to: name)
        processes[index].state = .frozen(pid)
    }

    /// Sends SIGCONT to the process, if it is frozen.
    mutating func resume(_ name: String) {
        guard let index = index(of: name), case .frozen(let pid) = processes[index].state else { return }
        send(SIGCONT, to: name)
        processes[index].state = .running(pid)
    }

    /// Sends SIGTERM to the process, and then SIGCONT, so that a frozen process can exit too.
    mutating func stop(_ name: String) {
        guard let index = index(of: name), let pid = processes[index].pid else { return }
        send(SIGTERM, to: name)
        send(SIGCONT, to: name)
        processes[index].state = .stopping(pid)
    }

    /// Reaps the processes that have exited since the last call.
    /// - Returns: their names and how each ended.
    mutating func reap() -> [(name: String, end: ProcessEnd)] {
        var ended: [(name: String, end: ProcessEnd)] = []
        for index in processes.indices {
            guard let pid = processes[index].pid, let end = waited(pid) else { continue }
            ended.append((processes[index].name, end))
            processes[index].state = .ended(end)
        }
        return ended
    }

    /// Sends SIGTERM to all processes, and returns once all have exited. After `seconds`, or as soon as `isInterrupted` returns true, the
    /// remaining processes get SIGKILL.
    mutating func stopAll(within seconds: Double, isInterrupted: () -> Bool = { false }) {
        for process in processes { stop(process.name) }
        let deadline = SystemCalls.monotonicSeconds() + seconds
        while processes.contains(where: { $0.pid != nil }), SystemCalls.monotonicSeconds() < deadline, !isInterrupted() {
            _ = reap()
            usleep(10_000)
        }
        for process in processes { kill(process.name) }
        while processes.contains(where: { $0.pid != nil }) {
            _ = reap()
            usleep(1_000)
        }
    }

    private func index(of name: String) -> Int? { processes.firstIndex { $0.name == name } }

    /// Signals a process. Its PID is not reused until it is reaped, so the signal cannot reach an unrelated process.
    private func send(_ signal: Int32, to name: String) {
        guard let pid = self[name]?.pid else { return }
        _ = Glibc.kill(pid, signal)
    }

    private func waited(_ pid: pid_t) -> ProcessEnd? {
        var status: Int32 = 0
        let result = unsafe waitpid(pid, &status, WNOHANG)
        if result == pid { return ProcessEnd(waitStatus: status) }
        return result < 0 && errno == ECHILD ? .unknown : nil
    }

    private func spawn(_ name: String, _ executable: String, _ arguments: [String], _ logPath: String) throws(DemoError) -> pid_t {
        let texts: [String] = [executable] + arguments + environment
        let input: CInt = (orders[name] ?? lifeline).readEnd
        let pid: pid_t = unsafe quorum_spawn(texts.joined(separator: "\0"), texts.count, 1 + arguments.count, input, logPath)
        guard pid > 0 else { throw .cannotStart(executable, reason: systemReason(-pid)) }
        return pid
    }
}

/// A pipe whose read end is the standard input of child processes.
/// They see the end of their input when the demo exits, even if it is killed.
private final class Lifeline {
    let readEnd: CInt
    private let writeEnd: CInt

    init() throws(DemoError) {
        var ends: [CInt] = [-1, -1]
        guard unsafe pipe(&ends) == 0 else { throw .cannotStart("a process", reason: systemReason(errno)) }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        readEnd = ends[0]
        writeEnd = ends[1]
        _ = fcntl(writeEnd, F_SETFL, O_NONBLOCK)
    }

    /// Writes to the pipe, and drops whatever does not fit, so that a frozen reader cannot block the demo.
    func write(_ text: String) { _ = SystemCalls.write(text, to: writeEnd) }

    deinit {
        close(readEnd)
        close(writeEnd)
    }
}
