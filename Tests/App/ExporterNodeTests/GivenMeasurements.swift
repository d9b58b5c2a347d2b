import ClusterHealth
import ProbeRuntime

@testable import TargetProbes

extension ProbeMeasurements {
    /// Successful probes of the targets with the numbers from 1 on.
    init(certificateExpiries: [Int64?]) {
        self.init()
        let ids = certificateExpiries.indices.map { TargetID(UInt32($0 + 1)) }
        keep(ids, timings: ids.map { _ in TargetTiming(of: Target(name: "", address: ""), defaults: .standard) })
        for (id, expiry) in zip(ids, certificateExpiries) {
            var result = ProbeResult(outcome: .success)
            result.certificates = expiry.map {
                ShownCertificates(earliest: .init(expiry: $0), mostUrgent: .init(expiry: $0), warningTime: $0 - 14 * 86_400)
            }
            record(Latest(result), recent: RecentProbes(), of: id)
        }
    }
}
