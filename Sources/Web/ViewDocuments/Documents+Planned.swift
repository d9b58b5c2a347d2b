package import ClusterHealth
import Diagnostics
import RaftCore
import StatusDocuments
import WatchList

extension Documents {
    /// The planned maintenance within the scope; nil if nothing is planned.
    func plannedMaintenance(_ view: ClusterHealthView, _ scope: TargetScope?) -> [PlannedMaintenanceDocument]? {
        let all: [PlannedMaintenanceDocument] = view.targetSet.schedule.plans
            .filter { $0.start < $0.end && scope?.includes($0) != false }.map { document($0, view) }
        return all.isEmpty ? nil : all
    }

    func nextPlan(in view: ClusterHealthView, where covers: (MaintenancePlan) -> Bool) -> PlannedMaintenanceDocument? {
        view.targetSet.schedule.plans.first { $0.start < $0.end && $0.given == nil && covers($0) }.map { document($0, view) }
    }

    func document(_ plan: MaintenancePlan, _ view: ClusterHealthView) -> PlannedMaintenanceDocument {
        var item: PlannedMaintenanceDocument = PlannedMaintenanceDocument(
            title: "", start: timestamp(plan.start), end: timestamp(plan.end), reason: plan.reason, isRecurring: plan.isRecurring)
        item.hasBegun = plan.given != nil
        if view.targetSet.isStranded(plan) { item.hasNoTarget = true }
        switch plan.subject {
        case .member(let id):
            item.title = view.membership?.member(id)?.name ?? id.description
            item.member = item.title
        case .target(let name):
            let namesake: Target? = view.targetSet.targets.first { $0.name == name }
            let published: String = (namesake ?? view.targetSet.targets.first(where: plan.covers))?.name ?? name.published
            item.title = reader.titles(of: view.targetSet).title(of: published)
            item.target = published
        case .labels(let labels):
            item.title = Self.title(of: labels)
            let titles: TargetTitles = reader.titles(of: view.targetSet)
            item.labels = LabelsDocument(labels.map { ($0.name, titles.published($0.withMaskedCheck.value)) })
        }
        return item
    }

    /// Describes the targets that the labels select, such as `targets with env=prod, team=db`.
    package static func title(of labels: [Target.Label]) -> String {
        let shown: [String] = labels.map { "\($0.name)=\(Redaction.text($0.withMaskedCheck.value))" }
        return shown.isEmpty ? "all targets" : "targets with " + shown.joined(separator: ", ")
    }
}
