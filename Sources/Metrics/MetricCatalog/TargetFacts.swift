import ClusterHealth
import RaftCore

/// A target as the metrics need it. Equal facts give equal series, so a renderer can keep the series of targets that did not change.
public struct TargetFacts: Equatable, Sendable {
    let id: TargetID
    let target: PublishedTarget
    /// The target's verdict; nil while it is unknown.
    let isUp: Bool?
    /// Why the target is down. Set exactly while `isUp` is false.
    let problem: TargetProblem?
    let state: MemberState
    /// When the target entered its state; nil if the view does not record that time.
    let since: WallTime?
    /// The start of the incident in which the target went down; nil unless the target is down.
    let incident: WallTime?
    let timesUp: UInt32
    let timesDown: UInt32
    let isFlapping: Bool
    /// The target's current maintenance, if any.
    let maintenance: TargetsState.Maintenance?
    let certificateExpiry: WallTime?
    /// The target's warnings. Empty during maintenance.
    let warnings: TargetWarnings

    fileprivate init(_ status: TargetStatus, _ maintenance: TargetsState.Maintenance?, certificateExpiry: WallTime?) {
        id = status.id
        target = status.published
        isUp = status.isUp
        problem = status.problem
        state = status.state.asMemberState
        since = status.stateSince
        incident = status.incident
        timesUp = status.timesUp
        timesDown = status.timesDown
        isFlapping = status.isFlapping
        warnings = status.warnings
        self.maintenance = maintenance
        self.certificateExpiry = certificateExpiry
    }
}

/// Everything that the targets' series depend on. The series need no new rendering while this state is unchanged.
public struct TargetsState: Equatable, Sendable {
    /// The revision of the target set. It does not change when maintenance or flapping expires, so those two are listed separately.
    let revision: UInt64
    let maintained: [Maintenance]
    /// The positions of the targets that are flapping.
    let flapping: [Int]
    /// The expiry of the targets' certificates, sorted by target ID.
    let certificates: [ViewFacts.TargetCertificate]
    /// The members' names. A target with a member's name has no series, because a duplicate series would fail the scrape.
    let members: [String]
    let resumedAt: WallTime?

    struct Maintenance: Equatable, Sendable {
        let target: TargetID
        let reason: String
        let end: WallTime?
    }

    /// Extracts from the leader's view the values that decide whether the targets' series must be rendered again.
    ///
    /// - Complexity: linear in the targets that are in maintenance or have a certificate.
    public init(_ facts: ViewFacts) {
        let reading: ViewReading = facts.reading
        revision = reading.view.targetSet.revision
        maintained = reading.maintained.compactMap { position in
            let status: TargetStatus = reading[position]
            return status.maintenance.map { Maintenance(target: status.id, reason: $0.reason, end: reading.view.end(of: $0)) }
        }
        flapping = reading.flapping
        certificates = facts.targetCertificates.sorted { $0.target < $1.target }
        members = reading.isEmpty ? [] : reading.view.rows.map { $0.value.name }
        resumedAt = reading.resumedAt
    }

    /// The targets that have series, sorted by ID.
    ///
    /// - Parameter facts: the facts from which this state was created.
    /// - Complexity: O(targets × members)
    public func targets(in facts: ViewFacts) -> [TargetFacts] {
        var nextMaintained = 0
        var nextCertificate = 0
        var targets: [TargetFacts] = []
        targets.reserveCapacity(facts.reading.count)
        for status in facts.reading {
            // The reading and the two lists are all sorted by target ID, so one pass matches them.
            let id: TargetID = status.id
            while nextMaintained < maintained.count, maintained[nextMaintained].target < id { nextMaintained += 1 }
            while nextCertificate < certificates.count, certificates[nextCertificate].target < id { nextCertificate += 1 }
            let isMaintained = nextMaintained < maintained.count && maintained[nextMaintained].target == id
            let hasCertificate = nextCertificate < certificates.count && certificates[nextCertificate].target == id
            let name: String = status.name
            if members.contains(where: { $0.utf8.count == name.utf8.count && $0 == name }) { continue }
            targets.append(
                TargetFacts(
                    status, isMaintained ? maintained[nextMaintained] : nil,
                    certificateExpiry: hasCertificate ? certificates[nextCertificate].expiry : nil))
        }
        return targets
    }
}
