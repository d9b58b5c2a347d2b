import Alerting
import ClusterHealth
import StatusDocuments

// An operator who silences, and receivers that break.
extension DeliverySimulation {
    mutating func disturbPeople() {
        for subject in targets + members {
            if subject.downSince != nil, chance(once: 90) { silence(subject.name) }
            if chance(once: 400) { unsilence(subject.name) }
        }
        if leader == nil, chance(once: 150) { silence(Alert.Name.noLeader.rawValue) }
        for receiver in ["pager", "heartbeat"] where chance(once: broken[receiver] == nil ? 1_200 : 200) {
            set(receiver, isBroken: broken[receiver] == nil)
        }
    }

    /// `alerts silence`, for longer than a run.
    mutating func silence(_ name: String) {
        guard let view,
            let scope = SilenceScope(alertName: name) ?? Optional(SilenceScope([listedName(of: name, in: view)], in: ViewReading(view)))
        else { return }
        let found = servers.indices.flatMap { servers[$0].model.notifier.firing(at: clock(of: $0)) }
        let existing = servers.flatMap(\.model.notifier.silences)
        let chosen = FiringAlerts(found, in: scope, due: DueAlerts(ViewReading(view), sender: sender(0)), silences: existing) { _ in nil }
            .chosen
        guard !chosen.isEmpty else { return }
        let wanted = Silence(author: "ann", comment: "on it", end: Timestamp(milliseconds: 0))
        for position in servers.indices {
            let own = servers[position].model.notifier.silences
            servers[position].model.notifier.change(SilencePlan(silencing: chosen, as: wanted, sender: sender(0), existing: own))
        }
        receipts.silenced(name, at: now)
        story.silenced[name] = chosen.filter { $0.who == name }.compactMap(outage(of:))
    }

    mutating func unsilence(_ name: String) {
        guard let view else { return }
        story.silenced[name] = nil
        let (scope, due) = (
            SilenceScope([listedName(of: name, in: view)], in: ViewReading(view)), DueAlerts(ViewReading(view), sender: sender(0))
        )
        for position in servers.indices {
            let own = servers[position].model.notifier.silences
            servers[position].model.notifier.change(SilencePlan(unsilencing: scope, due: due, existing: own) { _ in nil })
        }
    }

    private func listedName(of name: String, in view: ClusterHealthView) -> String {
        view.targetSet.targets.first { $0.name.hasPrefix(name) }?.name ?? name
    }

    /// Warnings go to the pager's URL too, as with the files of `init`.
    mutating func set(_ receiver: String, isBroken: Bool) {
        (broken[receiver], receiversChangedAt) = (isBroken ? now : nil, now)
        for position in servers.indices {
            servers[position].model.notifier.failing = Set(broken.keys).union(broken["pager"] == nil ? [] : ["tickets"])
        }
    }
}
