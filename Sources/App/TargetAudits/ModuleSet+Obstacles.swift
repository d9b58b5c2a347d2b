import Addresses
package import ClusterHealth
import DocumentFiles
package import ProbeKinds
import ProbeRuntime

extension ModuleSet {
    /// One line for each module that these targets need and this node cannot run.
    ///
    /// - Parameter local: true selects the modules for which this machine only lacks a file, and false selects the others.
    func obstacles(for targets: [Target], local: Bool) -> [String] {
        unavailable(for: targets, local: local).map { Self.line($0.count, $0.reason) }
    }

    /// One line for each target whose module cannot use its address, for at most 20 targets.
    func invalidAddresses(among targets: [Target]) -> [String] {
        let lines = targets.lazy.compactMap { target -> String? in
            do throws(AddressError) {
                if case .success(let module) = module(for: target) { try module.kind.check(target.address) }
                return nil
            } catch {
                return "\(target.address.quoted) \(error.found), so it is down; the module \(target.module.quoted) allows: \(error.allowed)"
            }
        }
        return Array(lines.prefix(20))
    }

    /// One line that says how many targets cannot be probed with their module, and gives the most frequent causes. Nil if all can be.
    package func obstacleSummary(for targets: [Target]) -> String? {
        let all = unavailable(for: targets)
        guard !all.isEmpty else { return nil }
        let shown = all.prefix(3).map(\.reason)
        let more = all.count > shown.count ? "; and \(all.count - shown.count) more" : ""
        return Self.line(all.reduce(0) { $0 + $1.count }, shown.joined(separator: "; ") + more)
    }

    private func unavailable(for targets: [Target], local: Bool? = nil) -> [(count: Int, reason: String)] {
        var checked: TargetModules = TargetModules(self)
        var counts: [String: Int] = [:]
        // Labels with checks, such as `quorum_status`, can prevent probing only for a target that was imported from Prometheus. So they are
        // ignored here for other targets.
        for target in targets where !target.module.isEmpty || !target.source.isEmpty {
            if case .failure(let reason) = target.source.isEmpty ? module(for: target) : checked.module(for: target),
                reason.isLocal == local ?? reason.isLocal
            {
                counts[reason.description, default: 0] += 1
            }
        }
        let found: [(count: Int, reason: String)] = counts.map { ($1, $0) }
        return found.sorted { ($1.count, $0.reason) < ($0.count, $1.reason) }
    }

    private static func line(_ count: Int, _ cause: String) -> String {
        "\(count) target\(count == 1 ? "" : "s") cannot be probed: \(cause)"
    }
}
