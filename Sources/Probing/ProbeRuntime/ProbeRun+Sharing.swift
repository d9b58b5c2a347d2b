/// Support for a request that several probes need, such as the request for an OAuth2 token.
extension ProbeRun {
    /// Runs a request on this run's thread. It has its own timeout and goes on when this run ends, because others may wait for it.
    public func startShared(timeout: Duration, _ start: @escaping @Sendable (ProbeRun) -> Void, then: @escaping (ProbeResult) -> Void) {
        worker.start(ProbeRequest(address: "", timeout: timeout, secrets: request.secrets, start: start), completion: then)
    }

    /// Waits for a shared request, which may run on any thread. A timeout meanwhile fails the run, because a server is
    /// slow, not the prober.
    ///
    /// - Returns: a function for that thread, which runs `body` on this one unless the run has finished.
    public func waitForShared<Value: Sendable>(_ body: @escaping (Value) -> Void) -> @Sendable (Value) -> Void {
        waitsForShared = true
        return continuation { [self] (value: Value) in
            waitsForShared = false
            body(value)
        }
    }

    /// Starts a run on this run's thread that probes for several runs, and goes on when this run ends. It has this run's connect timeout,
    /// and no timeout afterwards, so the caller must finish it.
    public func startSharedProbe(then: @escaping (ProbeResult) -> Void) -> ProbeRun {
        let shared = ProbeRequest(
            address: address, timeout: .seconds(Int32.max), connectTimeout: connectTimeout, connectAdvice: request.connectAdvice,
            isBuiltIn: request.isBuiltIn, start: { _ in })
        let run: ProbeRun = worker.makeRun(shared, completion: then)
        run.start()
        return run
    }

    /// Waits for a shared probe, which may run on any thread. Its connection counts as this run's, so the whole timeout applies.
    ///
    /// - Returns: a function for that thread, which finishes this run with the same result.
    public func waitForSharedProbe() -> @Sendable (ProbeResult) -> Void {
        connections += 1
        begin("response")
        return waitForShared(finish(as:))
    }
}
