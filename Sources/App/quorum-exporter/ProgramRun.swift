import CSpawn
import Foundation
import OperatorCommands

/// One run of a program on the `PATH`, such as git.
struct ProgramRun {
    /// The exit status, which is 127 if the program is not installed.
    let exitStatus: Int32
    /// The program's standard output and standard error.
    let output: String

    private static let timeoutSeconds: Double = 10
    private static let maximumOutputBytes: Int = 1 << 20

    /// Runs the program and waits for it. Returns nil if no process can be started, if it times out or is killed by a signal, or if its
    /// output cannot be read. A program that is not installed gives the exit status 127 instead.
    init?(_ arguments: [String], input: [UInt8] = []) {
        let source: Int32 = quorum_memory_file()
        let sink: Int32 = quorum_memory_file()
        defer { for descriptor in [source, sink] where descriptor >= 0 { close(descriptor) } }
        guard source >= 0, sink >= 0, unsafe pwrite(source, input, input.count, 0) == input.count else { return nil }
        let words: [String] = ["/usr/bin/env"] + arguments
        let texts: [String] = words + ProcessInfo.processInfo.environment.map { "\($0.key)=\($0.value)" }
        let pid: pid_t = unsafe quorum_spawn(texts.joined(separator: "\0"), texts.count, words.count, source, "/proc/self/fd/\(sink)")
        guard pid > 0 else { return nil }
        let deadline: Double = SystemCalls.monotonicSeconds() + Self.timeoutSeconds
        var status: Int32 = -1
        while unsafe waitpid(pid, &status, WNOHANG) == 0 {
            guard SystemCalls.monotonicSeconds() < deadline else {
                kill(pid, SIGKILL)
                return nil
            }
            usleep(1_000)
        }
        var bytes: [UInt8] = [UInt8](repeating: 0, count: Self.maximumOutputBytes)
        let count: Int = unsafe pread(sink, &bytes, Self.maximumOutputBytes, 0)
        guard status & 0x7F == 0, count >= 0 else { return nil }
        exitStatus = status >> 8
        output = String(decoding: bytes.prefix(count), as: UTF8.self)
    }
}
