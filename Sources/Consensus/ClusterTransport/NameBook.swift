import Dispatch
import EventLoops
import Streams

/// Resolves and caches the peers' host names. It is confined to the event loop.
///
/// An unresponsive name server blocks a lookup for half a minute. That must not cost any other peer its connection, so:
/// 1. Each lookup has its own thread, and blocks neither the event loop nor another lookup.
/// 2. A name has at most one lookup in flight, which later dials share.
/// 3. A dial waits only briefly, and then uses the name's last known addresses.
///
/// The class is `Sendable` only so that a lookup's thread can carry the reference back to the loop. That thread touches nothing but
/// constants.
final class NameBook: @unchecked Sendable {
    private let executor: LoopExecutor
    private let lookUp: HostLookup
    private var names: [String: Name] = [:]
    private var lastNumber: UInt64 = 0

    /// The maximum number of lookups in flight, each of which has a thread.
    static let maximumLookups = 64
    /// The maximum number of cached names.
    static let maximumNames = 1_024
    /// How long a dial waits for a lookup before it falls back on the name's last known addresses. It applies only if there are such
    /// addresses.
    static let timeoutWithKnownNames: Duration = .milliseconds(50)
    /// How long `isDenied` relies on a lookup's result before it starts another lookup.
    private static let checkInterval: Duration = .seconds(15)

    /// The addresses of a name.
    struct Response: Equatable {
        var addresses: [SocketAddress]
        /// Why the lookup has failed, or nil. After a failure, `addresses` has the last known ones, if any.
        var failure: HostLookupFailure?
    }

    private struct Name {
        var known: [SocketAddress] = []
        /// When the lookup in flight began, or nil if there is none.
        var lookupBegan: SuspendingClock.Instant?
        var dials: [WaitingDial] = []
        var lookupEnded: SuspendingClock.Instant?
        var isDenied: Bool = false
    }

    private struct WaitingDial {
        let number: UInt64
        let expiry: IOLoop.Timer
        let completion: (Response) -> Void
    }

    init(executor: LoopExecutor, lookUp: @escaping HostLookup) {
        self.executor = executor
        self.lookUp = lookUp
    }

    /// Looks a name up.
    ///
    /// - Parameters:
    ///   - timeout: the timeout for a name that has no known address.
    ///   - completion: called once, perhaps before this call returns.
    func find(_ host: String, within timeout: Duration, completion: @escaping (Response) -> Void) {
        let known = names[host]?.known ?? []
        guard let began = names[host]?.lookupBegan ?? beginLookup(of: host) else {
            return completion(Response(addresses: known, failure: .failed("\(NameBook.maximumLookups) others are in flight")))
        }
        let now = SuspendingClock.now
        let deadline = known.isEmpty ? now + timeout : began + NameBook.timeoutWithKnownNames
        guard deadline > now else { return completion(Response(addresses: known, failure: .noResponse)) }
        lastNumber += 1
        let number = lastNumber
        let expiry = executor.loop.schedule(after: deadline - now) { [self] in giveUp(number, host) }
        names[host, default: Name()].dials.append(WaitingDial(number: number, expiry: expiry, completion: completion))
    }

    /// Whether the last lookup found that the name does not exist. A lookup that got no response does not count. If no lookup has ended
    /// recently, this call also starts one, but does not wait for the result.
    func isDenied(_ host: String) -> Bool {
        let isRecent: Bool = names[host]?.lookupEnded.map { SuspendingClock.now - $0 < NameBook.checkInterval } ?? false
        if !isRecent, names[host]?.lookupBegan == nil { _ = beginLookup(of: host) }
        return names[host]?.isDenied ?? false
    }

    /// Remembers the address at which a peer with this host name was reached, unless addresses are already known for the name.
    func reached(_ host: String, at address: SocketAddress) {
        if names[host]?.known.isEmpty ?? true { names[host, default: Name()].known = [address] }
    }

    /// Drops all waiting dials without calling them back. Lookups in flight run to their end, and are ignored.
    func close() {
        for dial in names.values.flatMap(\.dials) { executor.loop.cancel(dial.expiry) }
        names = [:]
    }

    /// Starts a lookup on a new thread. Returns its start time, or nil if too many lookups are in flight.
    private func beginLookup(of host: String) -> SuspendingClock.Instant? {
        forgetSome()
        guard names.values.count(where: { $0.lookupBegan != nil }) < NameBook.maximumLookups else { return nil }
        let now = SuspendingClock.now
        names[host, default: Name()].lookupBegan = now
        // Each lookup gets its own serial queue, and so its own thread.
        DispatchQueue(label: "name lookup").async { [self] in
            let result = Result { () throws(HostLookupFailure) in try lookUp(host) }
            executor.execute { self.ended(host, result) }
        }
        return now
    }

    private func ended(_ host: String, _ result: Result<[SocketAddress], HostLookupFailure>) {
        guard var name = names[host] else { return }
        let dials = name.dials
        name.dials = []
        name.lookupBegan = nil
        let response: Response
        switch result {
        case .success(let addresses):
            name.known = addresses
            response = Response(addresses: addresses)
        case .failure(let failure): response = Response(addresses: name.known, failure: failure)
        }
        name.lookupEnded = .now
        if response.failure != .noResponse { name.isDenied = response.failure == .notFound }
        names[host] = name
        for dial in dials {
            executor.loop.cancel(dial.expiry)
            dial.completion(response)
        }
    }

    private func giveUp(_ number: UInt64, _ host: String) {
        guard let name = names[host], let position = name.dials.firstIndex(where: { $0.number == number }) else { return }
        names[host]?.dials.remove(at: position)
        name.dials[position].completion(Response(addresses: name.known, failure: .noResponse))
    }

    /// Empties a full cache, except for the names that are being looked up. The limit is needed because non-members can advertise any
    /// number of hosts.
    private func forgetSome() {
        if names.count >= NameBook.maximumNames { names = names.filter { $0.value.lookupBegan != nil } }
    }
}
