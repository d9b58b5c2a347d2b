import Dispatch

/// Runs a call that blocks, such as one that waits for threads, without holding up a thread of Swift's cooperative pool.
public func onOwnThread(_ body: @escaping @Sendable () -> Void) async {
    await withCheckedContinuation { continuation in
        DispatchQueue(label: "blocking call").async {
            body()
            continuation.resume()
        }
    }
}
