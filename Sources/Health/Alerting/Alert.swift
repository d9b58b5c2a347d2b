public import ClusterHealth

/// An alert as Alertmanager keeps it. Its labels are its identity.
public struct Alert: Equatable, Sendable {
    /// Ascending by name, none empty.
    public let labels: [Target.Label]
    public let annotations: [Target.Label]
    /// The labels `alertname` and `member`, or `probers` for `probersMissing`. A cluster has at most one alert for each pair.
    let subject: Subject

    /// What the cluster sends.
    public enum Name: String, Sendable, CaseIterable {
        case mostServersDown = "QuorumMostServersDown"
        case nodeDown = "QuorumNodeDown"
        case serverDown = "QuorumServerDown"
        case serversUnwatched = "QuorumServersUnwatched"
        case probersMissing = "QuorumProbersMissing"
        case serverFlapping = "QuorumServerFlapping"
        case serverUnreliable = "QuorumServerUnreliable"
        case serverSlow = "QuorumServerSlow"
        case serverPartial = "QuorumServerPartial"
        case certificateEnds = "QuorumServerCertificateEnds"
        case proberImpaired = "QuorumProberImpaired"
        case noLeader = "QuorumNoLeader"
        case heartbeat = "QuorumLeaderAlive"
        case test = "QuorumTest"
    }

    struct Subject: Comparable, Sendable {
        let name: String
        let member: String

        static func < (lhs: Subject, rhs: Subject) -> Bool { (lhs.name, lhs.member) < (rhs.name, rhs.member) }
    }

    /// Empty values are dropped, as Alertmanager does with labels.
    public init(labels: [Target.Label], annotations: [Target.Label]) {
        self.labels = labels.filter { !$0.value.isEmpty }.sorted { $0.name < $1.name }
        self.annotations = annotations.filter { !$0.value.isEmpty }
        let name: String = labels.value(of: "alertname") ?? ""
        subject = Subject(name: name, member: labels.value(of: name == Name.probersMissing.rawValue ? "probers" : "member") ?? "")
    }

    public var name: Name? { Name(rawValue: subject.name) }

    /// Whether it lasts until somebody resolves it. The others expire.
    public var isLasting: Bool { name != nil && name != .heartbeat && name != .test }

    /// An order of identities, in which `QuorumMostServersDown` comes before the alerts that it counts.
    func precedes(_ other: Alert) -> Bool {
        guard subject == other.subject else { return subject < other.subject }
        return labels != other.labels && labels.lexicographicallyPrecedes(other.labels) { ($0.name, $0.value) < ($1.name, $1.value) }
    }
}

extension [Target.Label] {
    init(_ pairs: KeyValuePairs<String, String?>) { self = pairs.map { Target.Label(name: $0.key, value: $0.value ?? "") } }

    func value(of name: String) -> String? { first { $0.name == name }?.value }
}

extension Array {
    /// The first position whose element is not before a wanted one, in a sorted array.
    func firstPosition(notBefore isBefore: (Element) -> Bool) -> Int {
        var (low, high): (Int, Int) = (0, count)
        while low < high {
            let middle: Int = (low + high) / 2
            if isBefore(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
