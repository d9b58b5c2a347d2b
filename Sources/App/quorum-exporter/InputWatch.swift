import Foundation
import Glibc

/// Ends this process in an orderly way when its standard input ends.
enum InputWatch {
    /// Starts a thread that waits for the end of the input and then sends this process SIGTERM. What comes before is ignored.
    static func start() {
        Thread.detachNewThread {
            var byte: UInt8 = 0
            while true {
                let count = unsafe read(STDIN_FILENO, &byte, 1)
                if count == 0 || (count < 0 && errno != EINTR) { break }
            }
            _ = kill(getpid(), SIGTERM)
        }
    }
}

/// The standard error stream.
enum StandardError {
    /// How long a reader may take for one part of a text.
    private static let patienceMilliseconds: CInt = 1_000

    /// Writes a text and a newline. Gives up when the text cannot be written, or when the other end of a pipe does not read: the process is
    /// about to end, and must end.
    static func write(_ text: String) {
        var rest = Array((text + "\n").utf8)[...]
        while !rest.isEmpty {
            var request = pollfd(fd: STDERR_FILENO, events: Int16(POLLOUT), revents: 0)
            guard unsafe poll(&request, 1, patienceMilliseconds) == 1 else { return }
            // A pipe that has room takes this much without blocking.
            let part = rest.prefix(Int(PIPE_BUF))
            let count = unsafe part.withUnsafeBytes { unsafe Glibc.write(STDERR_FILENO, $0.baseAddress, $0.count) }
            guard count > 0 || errno == EINTR || errno == EAGAIN else { return }
            rest = rest.dropFirst(max(0, count))
        }
    }
}
