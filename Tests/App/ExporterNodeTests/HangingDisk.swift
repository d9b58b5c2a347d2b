import Dispatch

/// A disk that answers no call before it is released, as one of another machine that is gone.
final class HangingDisk: Sendable {
    private let gate = DispatchSemaphore(value: 0)

    func waitForAnswer() {
        gate.wait()
        gate.signal()
    }

    func release() { gate.signal() }
}
