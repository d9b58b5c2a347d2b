import ClusterHealth
package import PublicPage
import RaftCore
import ResponseHistory
import StatusDocuments

extension CollectedResponses {
    /// What the public port may tell about one target. The ranges must be the hours, and then the whole period.
    package func publicLatency(ofTarget target: Int) -> PublicLatency {
        let whole: Int = ranges.count - 1
        return PublicLatency(
            start: Timestamp(milliseconds: ranges[whole].start.milliseconds), total: median(ofTarget: target, range: whole),
            hours: (0..<whole).map { median(ofTarget: target, range: $0) }, isExample: isExample)
    }
}
