import Dispatch
import Synchronization

/// Catches Unix signals, which then no longer end the process. Dispatch never restores their former action.
///
///     let hangUps = await SignalTrap([SIGHUP])
///     await hangUps.onEach { await reload() }
public final class SignalTrap: Sendable {
    private let sources: Mutex<[any DispatchSourceSignal]> = Mutex([])
    private let arrivals: AsyncStream<Void>

    /// Installs the signal handlers, and returns once they are active.
    public init(_ signals: [Int32]) async {
        let (arrivals, arrival) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        let queue: DispatchQueue = DispatchQueue(label: "signals")
        self.arrivals = arrivals
        for signal in signals {
            await withCheckedContinuation { (registered: CheckedContinuation<Void, Never>) in
                sources.withLock { sources in
                    let source: any DispatchSourceSignal = DispatchSource.makeSignalSource(signal: signal, queue: queue)
                    source.setEventHandler { arrival.yield() }
                    source.setRegistrationHandler { registered.resume() }
                    source.activate()
                    sources.append(source)
                }
            }
        }
    }

    deinit {
        sources.withLock { for source in $0 { source.cancel() } }
    }

    /// Calls `handle` after each signal, until the task is cancelled. Use it once.
    ///
    /// Signals that arrived before, or while `handle` ran, count as one.
    public func onEach(_ handle: () async -> Void) async {
        for await _ in arrivals where !Task.isCancelled { await handle() }
        withExtendedLifetime(self) {}
    }
}
