package import ClusterHealth
package import Findings
import ProbeRuntime
import RaftCore
package import TargetProbes

extension TargetAudit {
    /// One finding for each cause of unknown targets. Targets with too few probers or with a `LoginObstacle` are left out, because they have
    /// alerts of their own.
    package static func unknownTargets(_ view: ClusterHealthView, measurements: ProbeMeasurements?) -> [Finding?] {
        let targetSet: TargetSet = view.targetSet
        guard let time = view.clusterTime, !targetSet.isBlind, case let overview = TargetSetOverview(targetSet, at: time),
            overview.count(.unknown) > 0, let measurements
        else { return [] }
        let withoutProbers: Set<Int> = Set(view.proberLosses.flatMap(\.positions))
        var found: [UnknownCause: Finding] = [:]
        for (position, row) in targetSet.rows.enumerated()
        where overview.states[position] == .unknown && !row.isMissing && !withoutProbers.contains(position) {
            guard let result = measurements.result(of: row.id), let timing = measurements.timing(of: row.id) else { continue }
            guard result.loginObstacle == nil else { continue }
            let haveAllProbed: Bool = .milliseconds(time.millisecondsSince(row.since)) > timing.interval * 2 + timing.timeout
            guard let cause = result.obstacle.map(UnknownCause.init) ?? (haveAllProbed ? .votes : nil) else { continue }
            var finding: Finding =
                found[cause] ?? Finding(.targetsUnknown, of: cause.rawValue, count: 0, cause: result.obstacle?.description)
            finding.count += 1
            if finding.names.count < 3 { finding.names.append(targetSet.targets[position].name) }
            found[cause] = finding
        }
        return UnknownCause.allCases.map { found[$0] }
    }
}

extension UnknownCause {
    fileprivate init(_ obstacle: ProbeObstacle) {
        switch obstacle {
        case .overloaded, .shortage: self = .overload
        case .resolver: self = .resolver
        case .icmpNotPermitted: self = .ping
        case .noCertificateAuthorities: self = .certificates
        case .module: self = .module
        case .token: self = .token
        case .doubtful(.noIPv6Route, _): self = .ipv6
        case .doubtful(.ownPool, _): self = .pooler
        case .stopped, .other: self = .other
        }
    }
}
