import CEpoll
import Glibc
import SystemIO

/// Starts a POSIX thread for an event loop. Dispatch's queues share a limited pool, and a loop would occupy one of its threads forever.
final class ThreadStart {
    private let name: String
    private let body: @Sendable () -> Void

    private init(name: String, body: @escaping @Sendable () -> Void) {
        self.name = name
        self.body = body
    }

    static func run(named name: String, _ body: @escaping @Sendable () -> Void) throws(SystemError) {
        let start = unsafe Unmanaged.passRetained(ThreadStart(name: name, body: body))
        var thread: pthread_t = 0
        let code = unsafe pthread_create(&thread, nil, { unsafe ThreadStart.main($0) }, start.toOpaque())
        guard code == 0 else {
            unsafe start.release()
            throw SystemError(code)
        }
        pthread_detach(thread)
    }

    private static func main(_ pointer: UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? {
        guard let pointer = unsafe pointer else { return nil }
        let start = unsafe Unmanaged<ThreadStart>.fromOpaque(pointer).takeRetainedValue()
        unsafe quorum_thread_prepare(start.name)
        start.body()
        return nil
    }
}
