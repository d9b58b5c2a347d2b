import ClusterHealth
import Exposition
import RaftCore

/// A metric's label names, and how to read its samples from the facts. A value that is nil has no series.
struct Series<Facts: Sendable>: Sendable {
    let labels: [String]
    let samples: @Sendable (Facts) -> [Sample]

    /// One series without labels.
    static func value(_ read: @escaping @Sendable (Facts) -> (some SampleValue)?) -> Series {
        Series(labels: []) { read($0).map { [Sample($0.metricValue)] } ?? [] }
    }

    /// One series with the value 1. `read` returns the values of its labels.
    static func constant(_ labels: String..., read: @escaping @Sendable (Facts) -> [String]?) -> Series {
        Series(labels: labels) { read($0).map { [Sample(Labels(zip(labels, $0).map { ($0, $1) }), .unsigned(1))] } ?? [] }
    }

    /// Any number of series. `read` returns the label values and the value of each.
    static func by(_ labels: String..., read: @escaping @Sendable (Facts) -> [([String], (some SampleValue)?)]) -> Series {
        Series(labels: labels) { facts in
            read(facts).compactMap { texts, value in value.map { Sample(Labels(zip(labels, texts).map { ($0, $1) }), $0.metricValue) } }
        }
    }
}

/// What a sample can hold. A time is in seconds since 1970, and a duration in seconds.
protocol SampleValue: Sendable {
    var metricValue: MetricValue { get }
}

extension MetricValue: SampleValue { var metricValue: MetricValue { self } }
extension Bool: SampleValue { var metricValue: MetricValue { .flag(self) } }
extension Int: SampleValue { var metricValue: MetricValue { .signed(Int64(self)) } }
extension UInt64: SampleValue { var metricValue: MetricValue { .unsigned(self) } }
extension WallTime: SampleValue { var metricValue: MetricValue { .seconds(milliseconds: milliseconds) } }
extension Duration: SampleValue { var metricValue: MetricValue { .seconds(nanoseconds: wholeNanoseconds) } }

extension Sequence {
    /// Keeps only the first element with each name, because a duplicate series would fail the scrape. Takes quadratic time, so use it only
    /// for short lists.
    func unique(by name: (Element) -> String) -> [Element] {
        reduce(into: []) { kept, next in if !kept.contains(where: { name($0) == name(next) }) { kept.append(next) } }
    }
}
