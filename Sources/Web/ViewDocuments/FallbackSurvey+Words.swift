import ClusterHealth
import NameResolution
package import ProbeRuntime
package import RaftCore
import StatusDocuments
package import WireFormat

extension FallbackSurvey {
    /// What follows the target's title, such as `fails at 10.0.2.4 (status 503); 1 of 2 addresses works`. Nil when no way fails.
    package var summary: String? {
        func cause(_ entry: Entry) -> String { Words.failure(entry.problem?.label ?? "") }
        let all: [(address: NetworkAddress, entry: Entry)] = byAddress.filter { !$0.entry.isOutOfReach }
        let failing: [String] = all.filter { $0.entry.isFailing }.map { "\($0.address) (\(cause($0.entry)))" }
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
        byAddress.map { address, entry in
            TargetMeasurement.Address(
                address.description, ageMicroseconds: entry.ended.map { UInt64(clamping: (now - $0).wholeNanoseconds / 1_000) },
                reason: entry.problem?.label ?? "",
                certificateExpiry: entry.certificates.map { WallTime(milliseconds: $0.earliest.expiry * 1_000) })
        }
    }

    private var byAddress: [(address: NetworkAddress, entry: Entry)] {
        let all: [(address: NetworkAddress, entry: Entry)] = entries.compactMap { entry in entry.way.address.map { ($0, entry) } }
        return all.sorted { $0.address.octets.lexicographicallyPrecedes($1.address.octets) }
    }
}
