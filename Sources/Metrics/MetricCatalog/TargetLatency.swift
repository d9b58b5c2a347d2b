import Exposition
import RaftCore

/// How long this node's latest probe of a target took.
public struct TargetLatency: Equatable, Sendable {
    let target: String
    let duration: Duration

    public init(target: String, duration: Duration) {
        self.target = target
        self.duration = duration
    }

    /// In whole microseconds, because further digits are noise that does not compress.
    var sample: Sample { Sample(Labels(("member", target)), .seconds(nanoseconds: duration.wholeNanoseconds / 1_000 * 1_000)) }
}
