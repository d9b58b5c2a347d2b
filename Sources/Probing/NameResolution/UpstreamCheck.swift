import EventLoops

/// Checks whether the upstream server of a forwarding name server works, by sending a *control query* for a random name. Confined to the
/// resolver's thread.
///
/// A caller gets the result of a query that was sent after its call, because an earlier one may be older than the server's failure.
/// Callers that wait together share one query.
final class UpstreamCheck {
    private let servers: any NameQueries
    /// The callers that wait for the next control query. The lookups in flight bound their number.
    private var waiting: [(_ isWorking: Bool) -> Void] = []
    private var isBusy: Bool = false

    /// The pause between a response and the next query, so that fifty failures do not cause fifty queries.
    private static let pause: Int64 = 250 * MonotonicClock.millisecond

    init(_ servers: any NameQueries) { self.servers = servers }

    func check(_ completion: @escaping (_ isWorking: Bool) -> Void) {
        waiting.append(completion)
        if !isBusy { askForWaiting() }
    }

    private func askForWaiting() {
        let callers: [(Bool) -> Void] = exchange(&waiting, with: [])
        isBusy = !callers.isEmpty
        guard isBusy else { return }
        servers.askControl(below: "test", .v4) { [self] reply in
            for caller in callers { caller(reply.error == nil) }
            servers.schedule(after: UpstreamCheck.pause, askForWaiting)
        }
    }
}
