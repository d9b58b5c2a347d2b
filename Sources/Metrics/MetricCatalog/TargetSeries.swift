import ClusterHealth
import Exposition

/// The series that a metric has for each target. They are appended in place, because there can be tens of thousands.
struct TargetSeries: Sendable {
    /// Appends one target's samples. The arguments are the target, its `member` and `role` labels, and the metric's samples so far.
    typealias Append = @Sendable (TargetFacts, Labels, inout [Sample]) -> Void

    /// The names of the labels that the targets' series have in addition to those of the members' series.
    let labels: [String]
    let append: Append

    static func value(_ read: @escaping @Sendable (TargetFacts) -> (some SampleValue)?) -> TargetSeries {
        .samples { facts, labels, samples in if let value = read(facts) { samples.append(Sample(labels, value.metricValue)) } }
    }

    static func samples(adding labels: String..., append: @escaping Append) -> TargetSeries {
        TargetSeries(labels: ["role"] + labels, append: append)
    }
}

extension TargetFacts {
    /// The states that a target can have.
    static let states: [MemberState] = [.up, .down, .unknown, .maintenance]

    /// The position of the target's state in `states`.
    var statePosition: Int {
        switch state {
        case .up: 0
        case .down: 1
        case .unknown, .suspect, .degraded: 2
        case .maintenance: 3
        }
    }
}

extension Labels {
    /// Appends a target's labels from the target list, except for those that no series has, and those whose name is in `ours`.
    func adding(_ listed: [Target.Label], besides ours: [String]) -> Labels {
        adding(Labels(listed.compactMap { !$0.isOnSeries || ours.contains($0.name) ? nil : ($0.name, $0.value) }))
    }
}
