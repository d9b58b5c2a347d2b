import Dispatch
import NIOConcurrencyHelpers
import NIOCore
import NIOPosix

/// Where the peers' names lead; confined to the event loop.
///
/// A silent name server blocks a lookup for half a minute. It must cost no other peer its connection, so:
/// 1. Each lookup has a thread of its own. The event loop waits for none, and none waits for another.
/// 2. A name has at most one lookup under way. Later dials wait for its answer as well.
/// 3. A dial waits for a short time only. Then it uses the addresses that the name had last.
final class NameBook {
    private let eventLoop: any EventLoop
    private let lookUp: HostLookup
    private var names: [String: Name] = [:]
    private var lastNumber: UInt64 = 0
    /// Whether the event loop still takes answers. Lookups may end after it did.
    private let isOpen = NIOLockedValueBox(true)

    /// Lookups under way at once, each on its thread.
    static let maximumLookups = 64
    /// Names that are remembered.
    static let maximumNames = 1_024
    /// How long a dial waits for the answer about a name whose last addresses are known.
    static let patienceWithKnownNames: TimeAmount = .milliseconds(50)

    /// The addresses of a name.
    struct Answer: Equatable {
        var addresses: [SocketAddress]
        /// Set when the lookup did not succeed: the addresses are the last known ones then, or there are none.
        var failure: HostLookupFailure?
    }

    private struct Name {
        var known: [SocketAddress] = []
        /// Set while a lookup is under way.
        var lookupBegan: NIODeadline?
        var dials: [WaitingDial] = []
    }

    private struct WaitingDial {
        let number: UInt64
        let expiry: Scheduled<Void>
        let answer: (Answer) -> Void
    }

    init(eventLoop: any EventLoop, lookUp: @escaping HostLookup) {
        self.eventLoop = eventLoop
        self.lookUp = lookUp
    }

    /// Looks a name up.
    ///
    /// - Parameters:
    ///   - patience: the longest wait for a name without a known address.
    ///   - answer: called once, perhaps before this call returns.
    func find(_ host: String, within patience: TimeAmount, answer: @escaping (Answer) -> Void) {
        let known = names[host]?.known ?? []
        guard let began = names[host]?.lookupBegan ?? beginLookup(of: host) else {
            return answer(Answer(addresses: known, failure: .failed("\(NameBook.maximumLookups) others are in flight")))
        }
        let now = NIODeadline.now()
        let deadline = known.isEmpty ? now + patience : began + NameBook.patienceWithKnownNames
        guard deadline > now else { return answer(Answer(addresses: known, failure: .noAnswer)) }
        lastNumber += 1
        let number = lastNumber
        let expiry = eventLoop.assumeIsolated().scheduleTask(deadline: deadline) { [self] in giveUp(number, host) }
        names[host, default: Name()].dials.append(WaitingDial(number: number, expiry: expiry, answer: answer))
    }

    /// A peer was reached by its name at an address. Remembered unless the name itself has led somewhere.
    func reached(_ host: String, at address: SocketAddress) {
        if names[host]?.known.isEmpty ?? true { names[host, default: Name()].known = [address] }
    }

    /// No dial is answered any more; lookups that are under way end by themselves.
    func close() {
        isOpen.withLockedValue { $0 = false }
        for dial in names.values.flatMap(\.dials) { dial.expiry.cancel() }
        names = [:]
    }

    /// - Returns: when it began; nil when too many are under way.
    private func beginLookup(of host: String) -> NIODeadline? {
        forgetSome()
        guard names.values.count(where: { $0.lookupBegan != nil }) < NameBook.maximumLookups else { return nil }
        let now = NIODeadline.now()
        names[host, default: Name()].lookupBegan = now
        let book = NIOLoopBound(self, eventLoop: eventLoop)
        let (lookUp, isOpen, eventLoop) = (lookUp, isOpen, eventLoop)
        // A serial queue of its own gives it a thread of its own.
        DispatchQueue(label: "name lookup").async {
            let result = Result { () throws(HostLookupFailure) in try lookUp(host) }
            isOpen.withLockedValue { isOpen in
                if isOpen { eventLoop.execute { book.value.ended(host, result) } }
            }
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
        names[host] = name
        for dial in dials {
            dial.expiry.cancel()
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

/// Addresses that are known already, for a dial that tries several of them.
struct KnownAddresses: Resolver, Sendable {
    let addresses: [SocketAddress]
    let eventLoop: any EventLoop

    func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { answer(.inet) }

    func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { answer(.inet6) }

    func cancelQueries() {}

    private func answer(_ family: NIOBSDSocket.ProtocolFamily) -> EventLoopFuture<[SocketAddress]> {
        eventLoop.makeSucceededFuture(addresses.filter { $0.protocol == family })
    }
}
