import Exposition
import RaftCore

/// How long this node's latest probe of a target took.
public struct TargetLatency: Equatable, Sendable {
    let target: Name
    let duration: Duration

    /// A target's name, rendered as a label.
    public struct Name: Equatable, Sendable {
        let labels: Labels

        public init(_ name: String) { labels = Labels(("member", name)) }
    }

    public init(target: Name, duration: Duration) {
        self.target = target
        self.duration = duration
    }

    var sample: Sample { Sample(target.labels, .measured(duration)) }
}

extension MetricValue {
    /// A probe's duration, truncated to whole microseconds, because further digits are noise that does not compress.
    static func measured(_ duration: Duration) -> MetricValue { .seconds(nanoseconds: duration.wholeNanoseconds / 1_000 * 1_000) }
}
