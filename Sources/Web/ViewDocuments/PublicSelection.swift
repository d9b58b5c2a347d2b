package import ClusterHealth
package import PublicPage
import RaftCore
import StatusDocuments

/// The targets that the user has published. This is the only way from the view to the public port.
package struct PublicSelection {
    /// The published targets, sorted by group and then by title.
    private var listed: [(group: DictionaryKey, title: DictionaryKey, position: Int)] = []
    /// Why targets with `quorum_public` are missing, for the log.
    package private(set) var warnings: [String] = []

    /// The maximum number of published targets, which bounds the work of building each public document.
    static let maximumTargets: Int = 500
    /// The maximum number of maintenance plans shown for each target.
    private static let maximumPlans: Int = 3

    package init(_ targets: [Target]) {
        var untitled: [Int] = []
        for (position, target) in targets.enumerated() where target.label("quorum_public")?.lowercased() == "true" {
            if let title = target.chosenTitle {
                listed.append((DictionaryKey(target.publishedSetting("quorum_group") ?? ""), DictionaryKey(title), position))
            } else {
                untitled.append(position)
            }
        }
        listed.sort { $0 < $1 }
        let surplus: [Int] = listed.dropFirst(Self.maximumTargets).map(\.position)
        listed.removeLast(surplus.count)
        let causes: [([Int], String)] = [
            (untitled, "quorum_title is missing"), (surplus, "the page has room for \(Self.maximumTargets)"),
        ]
        warnings = causes.compactMap { positions, cause in
            let more: String = positions.count > 1 ? " and \(positions.count - 1) more" : ""
            return positions.first.map { "the public page leaves out \(PublishedTarget(targets[$0]).linkedName)\(more): \(cause)" }
        }
    }

    /// The positions of the published targets in the target set.
    package var positions: [Int] { listed.map { $0.position } }

    /// The target's public title; nil if the target is not on the public page.
    package func title(at position: Int) -> String? { listed.first { $0.position == position }?.title.text }

    /// Builds the public page's document for the published targets.
    ///
    /// - Parameter reading: that of the view whose targets were selected.
    package func document(
        _ reading: ViewReading, isStale: Bool, staleAfter: Duration, showsDegraded: Bool = false, latencies: [TargetID: PublicLatency] = [:]
    ) -> PublicDocument {
        let view: ClusterHealthView = reading.view
        guard view.clusterTime != nil, let wall = view.wallTime else {
            return PublicDocument(updatedAt: nil, isStale: true, staleAfter: staleAfter, targets: [])
        }
        let targetSet: TargetSet = view.targetSet
        let plans: [MaintenancePlan] = targetSet.schedule.upcoming
        let targets: [PublicDocument.Target] = listed.map { group, title, position in
            let status: TargetStatus = reading[position]
            let own: Target = status.target
            let state: TargetState = status.state
            var target: PublicDocument.Target = PublicDocument.Target(title: title.text, group: group.text, state: Self.state(state))
            target.key = own.publishedSetting("quorum_key").flatMap { $0.isEmpty ? nil : $0 }
            if showsDegraded {
                target.isDegraded = state == .flapping || (state == .up && !status.warnings.isDisjoint(with: [.unreliable, .slow]))
            }
            target.maintenanceUntil = status.maintenance.flatMap { view.end(of: $0) }.map {
                Self.timestamp(Self.end(ofMaintenanceUntil: $0, of: own, in: targetSet.schedule))
            }
            target.plannedMaintenance = plans.lazy.filter { $0.covers(own) }.prefix(Self.maximumPlans).map {
                PublicDocument.Planned(
                    start: Self.timestamp($0.start), end: Self.timestamp($0.end),
                    announced: view.maintenanceDates.announcement(of: $0).map(Self.timestamp))
            }
            target.latency = latencies[status.id]
            if let ledger = view.uptime?.targets { Self.addHistory(of: UInt64(status.id.rawValue), in: ledger, at: wall, to: &target) }
            return target
        }
        var document: PublicDocument = PublicDocument(
            updatedAt: Self.timestamp(wall), isStale: isStale, staleAfter: staleAfter, targets: targets)
        document.notices = targetSet.notices.kept(at: wall).reversed().map { notice in
            PublicDocument.Notice(
                text: notice.text, title: notice.target.isEmpty ? nil : notice.target,
                start: Self.timestamp(notice.start), end: notice.end.map(Self.timestamp), isActive: notice.isActive(at: wall))
        }
        return document
    }

    /// When the target's maintenance ends, including all plans that continue the current maintenance without a gap.
    private static func end(ofMaintenanceUntil present: WallTime, of target: Target, in schedule: MaintenanceSchedule) -> WallTime {
        let exemption: WallTime = schedule.exemption(of: target) ?? WallTime(milliseconds: .min)
        return schedule.plans.reduce(present) { end, plan in
            // Allow a gap of less than a second, because the current maintenance's end is rounded down to a second.
            guard plan.end > max(end, plan.start), plan.start > exemption, plan.start.milliseconds &- end.milliseconds < 1_000 else {
                return end
            }
            return (plan.given == nil ? plan.covers(target) : plan.includes(target)) ? plan.end : end
        }
    }

    private static func addHistory(of id: UInt64, in ledger: UptimeLedger, at wall: WallTime, to target: inout PublicDocument.Target) {
        for window in UptimeWindow.allCases { target.uptime[window.rawValue] = ledger.totals(of: id, last: window.milliseconds).ratio }
        for (_, day) in ledger.days(of: id, wall: wall) {
            target.addDay(up: day.up, down: day.down, maintenance: day.maintenance, noData: day.noData)
        }
        target.outages = ledger.outages(of: id).filter {
            wall.milliseconds &- ($0.end ?? wall).milliseconds < UptimeWindow.quarter.milliseconds
        }
        .map { PublicDocument.Outage(start: timestamp($0.start), end: $0.end.map(timestamp), downMilliseconds: $0.downMilliseconds) }
    }

    private static func state(_ state: TargetState) -> PublicDocument.State {
        switch state {
        case .down: .down
        case .unknown: .unknown
        case .maintenance: .maintenance
        case .up, .flapping: .up
        }
    }

    private static func timestamp(_ time: WallTime) -> Timestamp { Timestamp(milliseconds: time.milliseconds) }
}
