import Glibc
import Synchronization

/// A fair queue for password checks. It runs one check at a time, in an order in which no host can starve the others.
///
///     guard await turns.enter(host) else { return busy }
///     let isRight = check()
///     turns.leave(host, hasFailed: !isRight)
///
/// 1. Hosts without a failed check come first. So a first login waits only for the check in flight and for other such hosts, even while an
///    attacker tries one password after another.
/// 2. Within each of the two classes, hosts take turns. A host with many requests waits behind its own requests.
/// 3. When the queue is full, a waiting request is evicted: failed hosts lose one first, and then the host with the most requests.
final class Turns: Sendable {
    fileprivate struct Waiter {
        let host: String
        let round: Int
        let enter: CheckedContinuation<Bool, Never>
    }

    fileprivate struct State {
        var isTaken = false
        var round = 0
        var waiting: [Waiter] = []
        /// The hosts whose last password was wrong, each with the sequence number of that failure.
        var failed: [String: Int] = [:]
        var failures = 0
    }

    /// Ranks hosts for eviction from a full queue. The host with the greatest value loses a waiting request.
    fileprivate struct Claim: Comparable {
        let hasFailed: Bool
        let waiting: Int

        static func < (one: Claim, other: Claim) -> Bool {
            one.hasFailed == other.hasFailed ? one.waiting < other.waiting : !one.hasFailed
        }
    }

    private let state = Mutex(State())

    /// The maximum number of waiting requests from all hosts together.
    static let maximum = 64
    static let maximumOfOneHost = 16
    /// The maximum number of failed hosts to remember. Each failure costs a password check, so pushing a host out of this list takes
    /// minutes.
    static let maximumFailed = 4_096

    /// Waits for the caller's turn, which the caller must end with `leave`. Returns `false` if too many requests wait.
    func enter(_ address: String) async -> Bool {
        let host = Turns.host(address)
        return await withCheckedContinuation { continuation in
            let refused: CheckedContinuation<Bool, Never>? = state.withLock { state in
                guard state.isTaken else {
                    state.isTaken = true
                    continuation.resume(returning: true)
                    return nil
                }
                let own = state.waiting.filter { $0.host == host }
                guard own.count < Turns.maximumOfOneHost else { return continuation }
                var displaced: CheckedContinuation<Bool, Never>?
                if state.waiting.count >= Turns.maximum {
                    displaced = state.makeRoom(for: Claim(hasFailed: state.failed[host] != nil, waiting: own.count + 1))
                    if displaced == nil { return continuation }
                }
                let round = (own.map(\.round).max() ?? state.round) + 1
                state.waiting.append(Waiter(host: host, round: round, enter: continuation))
                return displaced
            }
            refused?.resume(returning: false)
        }
    }

    /// Ends the caller's turn, and starts that of the next waiting request.
    ///
    /// - Parameter hasFailed: whether the password was wrong; nil if it was not checked.
    func leave(_ address: String, hasFailed: Bool?) {
        let next: Waiter? = state.withLock { state in
            if let hasFailed { state.note(Turns.host(address), hasFailed: hasFailed) }
            return state.next()
        }
        next?.enter.resume(returning: true)
    }

    var waitingCount: Int { state.withLock { $0.waiting.count } }

    /// The part of an address that identifies a host. For IPv6 this is the /64 prefix, because its owner can choose any address within it.
    static func host(_ address: String) -> String {
        var bytes = [UInt8](repeating: 0, count: 16)
        guard address.contains(":"), unsafe inet_pton(AF_INET6, address, &bytes) == 1 else { return address }
        // Keep an IPv4-mapped address whole. A dual-stack socket reports IPv4 clients in that form.
        guard bytes.prefix(12) != [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF] else { return address }
        return bytes.prefix(8).map { String($0, radix: 16) }.joined(separator: ":")
    }
}

extension Turns.State {
    mutating func next() -> Turns.Waiter? {
        func isBefore(_ one: Turns.Waiter, _ other: Turns.Waiter) -> Bool {
            let hasFailed = (failed[one.host] != nil, failed[other.host] != nil)
            return hasFailed.0 == hasFailed.1 ? one.round < other.round : hasFailed.1
        }
        guard let first = waiting.indices.min(by: { isBefore(waiting[$0], waiting[$1]) }) else {
            isTaken = false
            return nil
        }
        let next = waiting.remove(at: first)
        round = max(round, next.round)
        return next
    }

    /// Evicts the newest waiting request of the host that ranks highest for eviction (`Claim`), and returns its continuation. Returns nil
    /// if the newcomer's own host ranks at least as high.
    mutating func makeRoom(for newcomer: Turns.Claim) -> CheckedContinuation<Bool, Never>? {
        let counts = waiting.reduce(into: [:]) { counts, waiter in counts[waiter.host, default: 0] += 1 }
        let claims = counts.map { host, count in (host: host, claim: Turns.Claim(hasFailed: failed[host] != nil, waiting: count)) }
        guard let last = claims.max(by: { $0.claim < $1.claim }), newcomer < last.claim,
            let position = waiting.lastIndex(where: { $0.host == last.host })
        else { return nil }
        return waiting.remove(at: position).enter
    }

    mutating func note(_ host: String, hasFailed: Bool) {
        guard hasFailed else { return failed[host] = nil }
        failures += 1
        failed[host] = failures
        guard failed.count > Turns.maximumFailed, let oldest = failed.min(by: { $0.value < $1.value }) else { return }
        failed[oldest.key] = nil
    }
}
