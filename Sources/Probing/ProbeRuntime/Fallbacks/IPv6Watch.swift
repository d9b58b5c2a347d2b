import NameResolution
public import RaftCore
import Synchronization

/// Tells the loss of this prober's IPv6 from that of a target. The route usually stays, so only the other targets can show whose loss it is.
public final class IPv6Watch: Sendable {
    /// Private networks go on working without the uplink, so their addresses are no evidence for public ones.
    private let state: Mutex<(any: Evidence, global: Evidence)> = Mutex((Evidence(), Evidence()))

    enum Culprit {
        case target, prober
        /// The other names have not been tried since.
        case undecided
    }

    private struct Evidence {
        var lastResponse: MonotonicInstant?
        /// Some of the names that have ever responded.
        var witnesses: [String] = []
        /// Some of the names that have fallen silent since the last response, and how long that counts.
        var silent: [(name: String, until: MonotonicInstant)] = []

        func isLost(at now: MonotonicInstant) -> Bool { silent.count { now < $0.until } >= IPv6Watch.fewestNames }
    }

    private static let fewestNames: Int = 2
    private static let maximumNames: Int = 8
    /// The other names may have left the list, or be probed rarely.
    private static let longestWait: Duration = .seconds(600)
    private static let shortestMemory: Duration = .seconds(900)

    /// Whether several names that have worked over IPv6 are silent, and none has responded since.
    public func isLost(at now: MonotonicInstant) -> Bool { state.withLock { $0.any.isLost(at: now) || $0.global.isLost(at: now) } }

    func responded(_ hop: Hop, of name: String, at now: MonotonicInstant) {
        func note(in evidence: inout Evidence) {
            (evidence.lastResponse, evidence.silent) = (now, [])
            if evidence.witnesses.count < Self.fewestNames, !evidence.witnesses.contains(name) { evidence.witnesses.append(name) }
        }
        state.withLock { state in
            note(in: &state.any)
            if hop.isGlobal { note(in: &state.global) }
        }
    }

    /// Takes the silence of an address that has worked before.
    ///
    /// - Parameters:
    ///   - since: its first failure.
    ///   - pause: between its last two results, which tells when the next one is overdue.
    func judgeSilence(of hop: Hop, of name: String, since: MonotonicInstant, pause: Duration, at now: MonotonicInstant) -> Culprit {
        func judge(by evidence: inout Evidence) -> Culprit {
            if let last = evidence.lastResponse, last > since { return .target }
            evidence.silent.removeAll { $0.name == name }
            evidence.silent = evidence.silent.suffix(Self.maximumNames - 1) + [(name, now + max(Self.shortestMemory, pause * 3))]
            if evidence.isLost(at: now) { return .prober }
            return evidence.witnesses.contains { $0 != name } && now - since < Self.longestWait ? .undecided : .target
        }
        return state.withLock { hop.isGlobal ? judge(by: &$0.global) : judge(by: &$0.any) }
    }
}

extension Hop {
    /// Whether its IPv6 address is in 2000::/3. Source: RFC 4291, §2.4.
    fileprivate var isGlobal: Bool { address.octets[0] >> 5 == 1 }
}
