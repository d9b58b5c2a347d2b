import Diagnostics

/// What the outlets may show of a target. Probes and selectors use the `Target`, which has the secrets that the user wrote.
///
///     PublishedTarget(Target(name: "shop", address: "https://shop.example/?token=abc")).address   // https://shop.example/?token=xxxxx
///
/// This file is the only place where a target's address or one of its labels is masked for an outlet.
public struct PublishedTarget: Equatable, Sendable {
    public let name: String
    public let address: String
    /// All labels, sorted by name. The checks are masked here, and the other labels were masked before the list was stored.
    public let labels: [Target.Label]

    public init(_ target: Target) {
        name = target.name
        address = target.publishedAddress
        labels = target.hasChecks ? target.labels.map(\.withMaskedCheck) : target.labels
    }

    /// The labels for metrics and alerts, which leave out the checks.
    public var exportedLabels: [Target.Label] { labels.contains { $0.check != nil } ? labels.filter { $0.check == nil } : labels }

    public var checks: [Target.Label] { labels.filter { $0.check != nil } }

    /// The name for a link. It differs from `name` only in an old list, whose names were stored with their secrets.
    public var linkedName: String { Redaction.prose(name) }

    /// The published value of a label, which is found as by `Target.label`.
    public func label(_ wanted: String) -> String? { Target(name: name, address: address, labels: labels).label(wanted) }
}

extension Target {
    public var publishedAddress: String { Redaction.address(address) }

    /// The value of a label that is shown as text, such as `quorum_title`. Nil if the target lacks the label.
    public func publishedSetting(_ name: String) -> String? { labels.first { $0.name == name }.map { Redaction.label($0.value) } }
}
