import ClusterHealth
import NameResolution
package import ProbeRuntime
package import RaftCore
import StatusDocuments
package import WireFormat

extension FallbackSurvey {
    /// The words that follow the target's title in a fallback warning, such as `fails at 10.0.2.4 (status 503); 1 of 2 addresses works`.
    /// Nil if neither an address nor gzip fails.
    package var summary: String? {
        func cause(_ entry: Entry) -> String { Words.failure(entry.problem?.label ?? "") }
        let hosts: [String?] = entries.filter(\.isFailing).compactMap(\.alternative.hop).map(\.host)
        let all: [(hop: Hop, entry: Entry)] = byAddress.filter { !$0.entry.isOutOfReach && hosts.contains($0.hop.host) }
        let failing: [String] = all.filter { $0.entry.isFailing }.map { "\($0.hop.words) (\(cause($0.entry)))" }
        guard !failing.isEmpty else {
            return entries.first(where: \.isFailing).map { "fails when asked for gzip, as browsers do (\(cause($0))); it works without" }
        }
        let named: [String] = Array(failing.prefix(2)) + (failing.count > 2 ? ["\(failing.count - 2) more"] : [])
        let working: Int = all.count { $0.entry.ended != nil && $0.entry.problem == nil }
        let untried: Int = all.count { $0.entry.ended == nil }
        return "fails at \(Words.list(named)); \(working) of \(all.count) addresses \(working == 1 ? "works" : "work")"
            + (untried > 0 ? ", and \(untried) \(untried == 1 ? "has" : "have") no result yet" : "")
    }

    package func addresses(at now: MonotonicInstant) -> [TargetMeasurement.Address] {
        byAddress.map { hop, entry in
            TargetMeasurement.Address(
                hop.address.description, host: hop.host ?? "",
                ageMicroseconds: entry.ended.map { UInt64(clamping: (now - $0).wholeNanoseconds / 1_000) },
                reason: entry.problem?.label ?? "",
                certificateExpiry: entry.certificates.map { WallTime(milliseconds: $0.earliest.expiry * 1_000) })
        }
    }

    /// The entries of single addresses, sorted by host and then by address. The target's own host comes first.
    private var byAddress: [(hop: Hop, entry: Entry)] {
        let all: [(hop: Hop, entry: Entry)] = entries.compactMap { entry in entry.alternative.hop.map { ($0, entry) } }
        return all.sorted { one, other in
            guard one.hop.host == other.hop.host else { return one.hop.host ?? "" < other.hop.host ?? "" }
            return one.hop.address.octets.lexicographicallyPrecedes(other.hop.address.octets)
        }
    }
}

extension Hop {
    /// The hop as messages name it, such as `10.0.2.4`, or `10.0.2.4 of www.shop.example` after a redirect.
    package var words: String { address.description + (host.map { " of \($0)" } ?? "") }
}
