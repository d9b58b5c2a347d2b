import Foundation
import Glibc

/// Shuts this process down cleanly when its standard input ends.
enum InputWatch {
    /// Starts a thread that discards the input, and sends this process SIGTERM when the input ends.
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
    /// How long each write may wait for a slow reader.
    private static let timeoutMilliseconds: CInt = 1_000

    /// Writes a text and a newline. Gives up if the write fails or a pipe is not read, because nothing may keep the process from exiting.
    static func write(_ text: String) {
        var rest = Array((text + "\n").utf8)[...]
        while !rest.isEmpty {
            var request = pollfd(fd: STDERR_FILENO, events: Int16(POLLOUT), revents: 0)
            guard unsafe poll(&request, 1, timeoutMilliseconds) == 1 else { return }
            // Write at most `PIPE_BUF` bytes, which a writable pipe accepts without blocking.
            let part = rest.prefix(Int(PIPE_BUF))
            let count = unsafe part.withUnsafeBytes { unsafe Glibc.write(STDERR_FILENO, $0.baseAddress, $0.count) }
            guard count > 0 || errno == EINTR || errno == EAGAIN else { return }
            rest = rest.dropFirst(max(0, count))
        }
    }
}
