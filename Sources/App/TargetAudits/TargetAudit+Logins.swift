package import ClusterHealth
package import Findings
import ProbeRuntime
package import TargetProbes

extension TargetAudit {
    /// One finding for each reason why MySQL servers do not let this prober log in.
    package static func refusedLogins(_ targetSet: TargetSet, measurements: ProbeMeasurements?) -> [Finding?] {
        LoginObstacle.allCases.map { obstacle in
            guard let positions = measurements?.positions(with: obstacle, among: targetSet.rows), !positions.isEmpty else { return nil }
            let kind: FindingKind =
                switch obstacle {
                case .missingAccount: .mysqlAccountMissing
                case .blocked: .mysqlBlocked
                }
            return Finding(kind, count: positions.count, names: positions.prefix(3).map { targetSet.targets[$0].name })
        }
    }
}
