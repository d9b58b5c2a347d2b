import Glibc
import Synchronization

/// Lets one in at a time, in an order in which nobody can keep others out.
///
///     guard await turns.enter(host) else { return busy }
///     let isRight = check()
///     turns.leave(host, hasFailed: !isRight)
///
/// 1. Hosts that have not failed come first. So a first login waits for the check under way and for other first ones, whatever those do
///    that try one password after the other.
/// 2. Among the others, hosts take turns. A host with many questions waits behind its own.
/// 3. When all places are taken, somebody of the host with the most of them gives way.
final class Turns: Sendable {
    fileprivate struct Visitor {
        let host: String
        let round: Int
        let enter: CheckedContinuation<Bool, Never>
    }

    fileprivate struct State {
        var isTaken = false
        var round = 0
        var waiting: [Visitor] = []
        /// Hosts whose last answer was wrong, each with the number of that failure.
        var failed: [String: Int] = [:]
        var failures = 0
    }

    /// How far back a host stands when places are given away; the greatest gives way.
    fileprivate struct Claim: Comparable {
        let hasFailed: Bool
        let waiting: Int

        static func < (one: Claim, other: Claim) -> Bool {
            one.hasFailed == other.hasFailed ? one.waiting < other.waiting : !one.hasFailed
        }
    }

    private let state = Mutex(State())

    /// The most that wait, of all hosts and of one.
    static let maximum = 64
    static let maximumOfOneHost = 16
    /// Failed hosts that are remembered. A failure takes the time of a check, so that many of them take minutes to forget one.
    static let maximumFailed = 4_096

    /// Returns when it is this one's turn, which ends with `leave`. `false` when too many wait.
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
                state.waiting.append(Visitor(host: host, round: round, enter: continuation))
                return displaced
            }
            refused?.resume(returning: false)
        }
    }

    /// Lets the next one in.
    ///
    /// - Parameter hasFailed: whether the answer was wrong; nil when nothing was found out.
    func leave(_ address: String, hasFailed: Bool?) {
        let next: Visitor? = state.withLock { state in
            if let hasFailed { state.note(Turns.host(address), hasFailed: hasFailed) }
            return state.next()
        }
        next?.enter.resume(returning: true)
    }

    /// How many wait.
    var waitingCount: Int { state.withLock { $0.waiting.count } }

    /// The part of an address that its owner cannot choose: whoever has an IPv6 address has the 2^64 beside it, too.
    static func host(_ address: String) -> String {
        var bytes = [UInt8](repeating: 0, count: 16)
        guard address.contains(":"), unsafe inet_pton(AF_INET6, address, &bytes) == 1 else { return address }
        // An IPv4 address as a socket for both shows it.
        guard bytes.prefix(12) != [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF] else { return address }
        return bytes.prefix(8).map { String($0, radix: 16) }.joined(separator: ":")
    }
}

extension Turns.State {
    mutating func next() -> Turns.Visitor? {
        func isBefore(_ one: Turns.Visitor, _ other: Turns.Visitor) -> Bool {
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

    /// Takes a place from the host with the greatest claim; nil when it is not greater than this one.
    mutating func makeRoom(for newcomer: Turns.Claim) -> CheckedContinuation<Bool, Never>? {
        let counts = waiting.reduce(into: [:]) { counts, visitor in counts[visitor.host, default: 0] += 1 }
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
