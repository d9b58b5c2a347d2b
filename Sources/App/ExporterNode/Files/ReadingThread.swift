import FoundationEssentials
import Synchronization

/// Distinguishes a file read that is blocked on the disk from one that is busy parsing, by the kernel's state of its thread.
final class ReadingThread: Sendable {
    /// The thread's directory below `/proc`, while it reads. It is empty if `/proc` is missing.
    private let directory: Mutex<String?> = Mutex(nil)

    func run<Value>(_ read: () -> Value) -> Value {
        let own: Result<String, any Error> = Result { try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/thread-self") }
        directory.withLock { $0 = if case .success(let path) = own { path } else { "" } }
        defer { directory.withLock { $0 = nil } }
        return read()
    }

    /// Whether the reading thread is blocked. Its state is sampled several times, because a busy thread also sleeps briefly.
    func isBlocked() async throws -> Bool {
        for _ in 0..<5 {
            guard let directory = directory.withLock({ $0 }) else { return false }
            let status: Data = FileManager.default.contents(atPath: "/proc/\(directory)/status") ?? Data()
            if String(decoding: status, as: UTF8.self).contains("State:\tR") { return false }
            try await Task.sleep(for: .milliseconds(50))
        }
        return true
    }
}
