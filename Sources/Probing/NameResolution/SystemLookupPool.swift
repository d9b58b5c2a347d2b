import Dispatch
import EventLoops

/// Runs `SystemLookup` on other threads, at most one for each name. Confined to the resolver's thread.
///
/// Avahi takes 5 s to report a host that is off. So names that were missing last time have threads of their own, and delay no others.
final class SystemLookupPool {
    private let resolver: Resolver
    private let loop: IOLoop
    /// The caller of each queued or running lookup, by host name.
    private var callers: [String: Caller] = [:]
    private var ordinary: Lane = Lane()
    private var missing: Lane = Lane()

    private struct Caller {
        let timer: IOLoop.Timer
        let completion: (SystemLookup) -> Void
    }

    private struct Lane {
        /// The names that wait for a thread. The cache's size bounds their number.
        var queued: ArraySlice<String> = []
        var running: Int = 0
    }

    /// The most threads in each lane. A call that hangs keeps its thread and its socket.
    private static let maximumThreads: Int = 32
    /// systemd-resolved takes nearly 8 s to give up on a host that is off.
    private static let timeout: Int64 = 10 * MonotonicClock.second

    init(_ resolver: Resolver, on loop: IOLoop) {
        self.resolver = resolver
        self.loop = loop
    }

    /// Queues a lookup through the C library. If one is already pending for the name, this caller takes over its result instead.
    ///
    /// - Parameters:
    ///   - overdue: runs if the call is slow. The call goes on, because nothing can interrupt it.
    ///   - completion: runs when the call returns, also after `overdue`.
    func start(_ host: String, wasMissing: Bool, overdue: @escaping () -> Void, completion: @escaping (SystemLookup) -> Void) {
        let caller: Caller = Caller(timer: loop.schedule(at: loop.now + SystemLookupPool.timeout, overdue), completion: completion)
        guard callers.updateValue(caller, forKey: host) == nil else { return }
        self[wasMissing].queued.append(host)
        startNext(wasMissing: wasMissing)
    }

    func returned(_ host: String, wasMissing: Bool, _ result: SystemLookup) {
        self[wasMissing].running -= 1
        startNext(wasMissing: wasMissing)
        guard let caller = callers.removeValue(forKey: host) else { return }
        loop.cancel(caller.timer)
        caller.completion(result)
    }

    private func startNext(wasMissing: Bool) {
        guard self[wasMissing].running < SystemLookupPool.maximumThreads, let host = self[wasMissing].queued.popFirst() else { return }
        self[wasMissing].running += 1
        // Use a new serial queue for each call, because Dispatch gives such a queue a thread even if it already has one for each CPU.
        DispatchQueue(label: "system lookup").async { [resolver] in
            let result: SystemLookup = SystemLookup(host)
            resolver.runningThread()?.execute { $0.system.returned(host, wasMissing: wasMissing, result) }
        }
    }

    private subscript(wasMissing: Bool) -> Lane {
        get { wasMissing ? missing : ordinary }
        set { if wasMissing { missing = newValue } else { ordinary = newValue } }
    }
}
