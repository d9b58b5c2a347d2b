import Dispatch
import EventLoops
import Streams

/// Where the peers' names lead; confined to the event loop.
///
/// A silent name server blocks a lookup for half a minute. It must cost no other peer its connection, so:
/// 1. Each lookup has a thread of its own. The event loop waits for none, and none waits for another.
/// 2. A name has at most one lookup under way. Later dials wait for its answer as well.
/// 3. A dial waits for a short time only. Then it uses the addresses that the name had last.
///
/// It is `Sendable` only so that a lookup's thread can carry the reference back to the loop. That thread touches nothing but constants.
final class NameBook: @unchecked Sendable {
    private let executor: LoopExecutor
    private let lookUp: HostLookup
    private var names: [String: Name] = [:]
    private var lastNumber: UInt64 = 0

    /// Lookups under way at once, each on its thread.
    static let maximumLookups = 64
    /// Names that are remembered.
    static let maximumNames = 1_024
    /// How long a dial waits for the answer about a name whose last addresses are known.
    static let patienceWithKnownNames: Duration = .milliseconds(50)
    /// How often `isDenied` looks a name up.
    private static let checkInterval: Duration = .seconds(15)

    /// The addresses of a name.
    struct Answer: Equatable {
        var addresses: [SocketAddress]
        /// Set when the lookup did not succeed: the addresses are the last known ones then, or there are none.
        var failure: HostLookupFailure?
    }

    private struct Name {
        var known: [SocketAddress] = []
        /// Set while a lookup is under way.
        var lookupBegan: SuspendingClock.Instant?
        var dials: [WaitingDial] = []
        var lookupEnded: SuspendingClock.Instant?
        var isDenied: Bool = false
    }

    private struct WaitingDial {
        let number: UInt64
        let expiry: IOLoop.Timer
        let answer: (Answer) -> Void
    }

    init(executor: LoopExecutor, lookUp: @escaping HostLookup) {
        self.executor = executor
        self.lookUp = lookUp
    }

    /// Looks a name up.
    ///
    /// - Parameters:
    ///   - patience: the longest wait for a name without a known address.
    ///   - answer: called once, perhaps before this call returns.
    func find(_ host: String, within patience: Duration, answer: @escaping (Answer) -> Void) {
        let known = names[host]?.known ?? []
        guard let began = names[host]?.lookupBegan ?? beginLookup(of: host) else {
            return answer(Answer(addresses: known, failure: .failed("\(NameBook.maximumLookups) others are in flight")))
        }
        let now = SuspendingClock.now
        let deadline = known.isEmpty ? now + patience : began + NameBook.patienceWithKnownNames
        guard deadline > now else { return answer(Answer(addresses: known, failure: .noAnswer)) }
        lastNumber += 1
        let number = lastNumber
        let expiry = executor.loop.schedule(after: deadline - now) { [self] in giveUp(number, host) }
        names[host, default: Name()].dials.append(WaitingDial(number: number, expiry: expiry, answer: answer))
    }

    /// Whether the last answer was that the name does not exist. An old answer is renewed for later calls.
    func isDenied(_ host: String) -> Bool {
        let isRecent: Bool = names[host]?.lookupEnded.map { SuspendingClock.now - $0 < NameBook.checkInterval } ?? false
        if !isRecent, names[host]?.lookupBegan == nil { _ = beginLookup(of: host) }
        return names[host]?.isDenied ?? false
    }

    /// A peer was reached by its name at an address. Remembered unless the name itself has led somewhere.
    func reached(_ host: String, at address: SocketAddress) {
        if names[host]?.known.isEmpty ?? true { names[host, default: Name()].known = [address] }
    }

    /// No dial is answered any more; lookups that are under way end by themselves.
    func close() {
        for dial in names.values.flatMap(\.dials) { executor.loop.cancel(dial.expiry) }
        names = [:]
    }

    /// - Returns: when it began; nil when too many are under way.
    private func beginLookup(of host: String) -> SuspendingClock.Instant? {
        forgetSome()
        guard names.values.count(where: { $0.lookupBegan != nil }) < NameBook.maximumLookups else { return nil }
        let now = SuspendingClock.now
        names[host, default: Name()].lookupBegan = now
        // A serial queue of its own gives it a thread of its own.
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
        let answer: Answer
        switch result {
        case .success(let addresses):
            name.known = addresses
            answer = Answer(addresses: addresses)
        case .failure(let failure): answer = Answer(addresses: name.known, failure: failure)
        }
        name.lookupEnded = .now
        if answer.failure != .noAnswer { name.isDenied = answer.failure == .notFound }
        names[host] = name
        for dial in dials {
            executor.loop.cancel(dial.expiry)
            dial.answer(answer)
        }
    }

    private func giveUp(_ number: UInt64, _ host: String) {
        guard let name = names[host], let position = name.dials.firstIndex(where: { $0.number == number }) else { return }
        names[host]?.dials.remove(at: position)
        name.dials[position].answer(Answer(addresses: name.known, failure: .noAnswer))
    }

    /// Strangers may name many hosts. Names are forgotten when there are too many, except for those that are looked up right now.
    private func forgetSome() {
        if names.count >= NameBook.maximumNames { names = names.filter { $0.value.lookupBegan != nil } }
    }
}
