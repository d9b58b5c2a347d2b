import Dispatch
import DocumentFiles
import EventLoops
import Glibc

/// Carries a `ResolverOutage` through a restart. The file has the wall time at which the outage was last seen, in milliseconds.
///
/// The file is used on its own thread, because a hung disk must not stop lookups. Errors are ignored: a failing disk has its own finding,
/// and without the file a restarted node merely judges as if there had been no outage.
struct OutageFile: Sendable {
    private let path: String
    private let queue: DispatchQueue = DispatchQueue(label: "resolver outage")

    private static let maximumBytes: Int = 32

    init(path: String) { self.path = path }

    /// Reads the file.
    /// - Parameter completion: gets the monotonic time at which the outage was last seen, or nil if the outage excuses nothing any more.
    func read(completion: @escaping @Sendable (Int64?) -> Void) {
        queue.async { completion(ageMilliseconds.map { MonotonicClock.now - $0 * MonotonicClock.millisecond }) }
    }

    /// Records that the outage is seen now.
    func write() {
        let bytes: [UInt8] = Array(String(MonotonicClock.wallMilliseconds).utf8)
        queue.async {
            let descriptor: Int32 = unsafe open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0o600)
            guard descriptor >= 0 else { return }
            _ = unsafe Glibc.write(descriptor, bytes, bytes.count)
            close(descriptor)
        }
    }

    /// A time in the future does not count, or a clock that was once ahead would excuse broken zones after each start.
    private var ageMilliseconds: Int64? {
        guard case .success(let bytes) = Result(catching: { try ListFile.bytes(path, maximumBytes: Self.maximumBytes) }),
            let seenAt = Int64(String(decoding: bytes, as: UTF8.self))
        else { return nil }
        let now: Int64 = MonotonicClock.wallMilliseconds
        let oldest: Int64 = now - ResolverOutage.aftermath / MonotonicClock.millisecond
        return (oldest...now).contains(seenAt) ? now - seenAt : nil
    }
}
