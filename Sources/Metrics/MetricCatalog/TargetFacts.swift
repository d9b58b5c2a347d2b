import ClusterHealth
import RaftCore

/// A target as the metrics need it. Equal facts give equal series, so a renderer can keep the series of targets that did not change.
public struct TargetFacts: Equatable, Sendable {
    let id: TargetID
    let target: Target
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
    fileprivate(set) var warnings: TargetWarnings = []

    fileprivate init(
        _ target: Target, _ row: TargetRow, isBlind: Bool, isFlapping: Bool, _ maintenance: TargetsState.Maintenance?,
        certificateExpiry: WallTime?, resumedAt: WallTime?
    ) {
        id = row.id
        self.target = target.withoutChecks
        isUp = isBlind ? nil : row.isUp
        problem = isBlind ? nil : row.problem
        state = maintenance != nil ? .maintenance : isUp.map { $0 ? .up : .down } ?? .unknown
        // The row only records when the target last went up or down, not when its maintenance or the lack of data began.
        since = isBlind || maintenance != nil ? nil : row.shownSince(resumedAt: resumedAt)
        incident = problem == nil ? nil : row.incident
        timesUp = row.timesUp
        timesDown = row.timesDown
        self.isFlapping = isFlapping
        self.maintenance = maintenance
        self.certificateExpiry = certificateExpiry
    }
}

/// Everything that the targets' series depend on. The series need no new rendering while this state is unchanged.
public struct TargetsState: Equatable, Sendable {
    /// The revision of the target set. It does not change when maintenance or flapping expires, so those two are listed separately.
    let revision: UInt64
    let maintained: [Maintenance]
    let flapping: [TargetID]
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
    /// - Complexity: O(targets), with a small constant.
    public init(_ facts: ViewFacts) {
        let view = facts.view
        let time = view.clusterTime ?? ClusterTime(milliseconds: 0)
        revision = view.targetSet.revision
        maintained = view.targetSet.maintained.compactMap { item in
            guard let maintenance = item.maintenance, maintenance.holds(at: time) else { return nil }
            return Maintenance(target: item.target, reason: maintenance.reason, end: view.end(of: maintenance))
        }
        flapping = view.targetSet.rows.filter { $0.isFlapping(at: time) }.map(\.id)
        certificates = facts.targetCertificates.sorted { $0.target < $1.target }
        members = view.targetSet.rows.isEmpty ? [] : view.rows.map { $0.value.name }
        resumedAt = view.targetsResumedAt
    }

    /// The targets that have series, sorted by ID.
    ///
    /// - Parameter facts: the facts from which this state was created.
    /// - Complexity: O(targets × members)
    public func targets(in facts: ViewFacts) -> [TargetFacts] {
        let targetSet = facts.view.targetSet
        var nextMaintained = 0
        var nextFlapping = 0
        var nextCertificate = 0
        var targets: [TargetFacts] = []
        targets.reserveCapacity(targetSet.rows.count)
        for (position, row) in targetSet.rows.enumerated() {
            // The rows and the three lists are all sorted by target ID, so one pass matches them.
            while nextMaintained < maintained.count, maintained[nextMaintained].target < row.id { nextMaintained += 1 }
            while nextFlapping < flapping.count, flapping[nextFlapping] < row.id { nextFlapping += 1 }
            while nextCertificate < certificates.count, certificates[nextCertificate].target < row.id { nextCertificate += 1 }
            let isMaintained = nextMaintained < maintained.count && maintained[nextMaintained].target == row.id
            let hasCertificate = nextCertificate < certificates.count && certificates[nextCertificate].target == row.id
            let target = targetSet.targets[position]
            if members.contains(where: { $0.utf8.count == target.name.utf8.count && $0 == target.name }) { continue }
            targets.append(
                TargetFacts(
                    target, row, isBlind: targetSet.isBlind || row.hasNoData,
                    isFlapping: nextFlapping < flapping.count && flapping[nextFlapping] == row.id,
                    isMaintained ? maintained[nextMaintained] : nil,
                    certificateExpiry: hasCertificate ? certificates[nextCertificate].expiry : nil, resumedAt: resumedAt))
            if !isMaintained, let item = targetSet.warnings.item(of: row.id) { targets[targets.count - 1].warnings = item.kinds }
        }
        return targets
    }
}
