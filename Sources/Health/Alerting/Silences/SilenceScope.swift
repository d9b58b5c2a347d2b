public import ClusterHealth
import Findings

/// What `alerts silence` or `alerts unsilence` is about.
public struct SilenceScope: Sendable {
    /// The names of the targets or members, sorted.
    public let names: [String]
    /// The name of an alert, if the scope is all alerts of that name instead of `names`.
    public let alertName: String?
    private var isAllTargets: Bool = false
    /// The `QuorumProbersMissing` alerts that affect only targets in `names`. Each is given by the value of its label `probers`.
    private var losses: [String] = []
    /// The names under which the scope's targets page, sorted. The page of a renamed target keeps the former name.
    private var pagedNames: [String] = []
    /// Those of `names` under which another target still pages, sorted.
    private var foreignNames: [String] = []

    /// Creates the scope of some targets, or of a member.
    public init(_ names: [String], in reading: ViewReading) {
        let sorted: [String] = names.distinct
        func isNamed(_ status: TargetStatus) -> Bool { sorted.position(of: status.name) != nil }
        self.names = sorted
        alertName = nil
        isAllTargets = !reading.isEmpty && reading.allSatisfy(isNamed)
        let ofOthers: [String] = reading.filter { !isNamed($0) }.compactMap(\.outage?.page?.subject.name)
        foreignNames = ofOthers.filter { sorted.position(of: $0) != nil }.sorted()
        pagedNames = reading.filter(isNamed).compactMap(\.outage?.page?.subject.name).sorted()
        losses = reading.view.proberLosses.filter { $0.positions.allSatisfy { isNamed(reading[$0]) } }.map(\.probers)
    }

    /// Creates the scope of all alerts with one name. Returns nil unless the cluster or its Prometheus rules may send such an alert to
    /// people. The check is rough: any name that begins with `Quorum` passes, except those of the heartbeat and `QuorumWatchdog`.
    public init?(alertName: String) {
        guard alertName.hasPrefix("Quorum"), alertName != Alert.Name.heartbeat.rawValue, alertName != "QuorumWatchdog" else { return nil }
        names = []
        self.alertName = alertName
    }

    /// The values that the label `member` can have in the scope's alerts about targets. Nil if it can have any.
    public var members: [String]? { alertName == nil ? names + pagedNames : nil }

    func includes(_ subject: Alert.Subject) -> Bool {
        if let alertName { return subject.name == alertName }
        if subject.name == FindingRow.sharedAlert {
            return subject.member.split(separator: ":", maxSplits: 1).dropFirst().contains { names.position(of: String($0)) != nil }
        }
        switch Alert.Name(rawValue: subject.name) {
        case .test, .receiverFailing: return false
        case .serversUnwatched, .mostServersDown: return isAllTargets
        case .probersMissing:
            let probers: [String] = subject.member.split(separator: ",").map(String.init)
            return isAllTargets || losses.contains(subject.member) || probers.contains { names.position(of: $0) != nil }
        case .serverDown where pagedNames.position(of: subject.member) != nil: return true
        case .serverDown where foreignNames.position(of: subject.member) != nil: return false
        default: return names.position(of: subject.member) != nil
        }
    }
}
