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
}
