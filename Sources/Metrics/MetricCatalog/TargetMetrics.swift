import ClusterHealth
import Exposition
import RaftCore

extension Catalog {
    /// The metrics about targets. They have no series until there is a target list or a target source. Each target's state is in `states`.
    static let targets: [Metric<ScrapedView>] = [
        .gauge(
            "quorum_targets", help: "Targets in each state",
            .by("state") { view in
                var counts = TargetFacts.states.map { _ in UInt64(0) }
                for position in view.targets.indices { counts[view.targets[position].statePosition] += 1 }
                return !view.hasTargetSet ? [] : zip(TargetFacts.states, counts).map { ([$0.label], $1) }
            }),
        .gauge(
            "quorum_targets_blind", help: "Whether too few probers are ready, so that the state of every target is unknown",
            .value { !$0.hasTargetSet ? nil : $0.facts.reading.isBlind }),
        .info(
            "quorum_target_list_info",
            help: "A constant 1 labelled by the active target list, its source node, and whether it was set by file or by hand",
            .constant("digest", "source", "by") {
                $0.list.map { [$0.digest.checksum.hexadecimal, $0.source, $0.isByHand ? "hand" : "file"] }
            }),
        .gauge("quorum_target_list_timestamp_seconds", help: "When the target list became active", .value { $0.list?.wallTime }),
        .gauge(
            "quorum_member_certificate_expiry_timestamp_seconds", help: "When the target's longest-lived valid certificate chain expires",
            .noMembers, targets: .value { $0.certificateExpiry }),
        .gauge(
            "quorum_target_incident_timestamp_seconds",
            help: "Start of the incident in which the target went down; absent while it is not down",
            .noMembers, targets: .value { $0.incident }),
        .gauge(
            "quorum_target_warning",
            help: "1 for each warning of a target: unreliable, slow, partial, certificate or fallback; absent in maintenance",
            .noMembers,
            targets: .samples(adding: "kind") { facts, labels, samples in
                guard !facts.warnings.isEmpty else { return }
                for kind in facts.warnings.labels { samples.append(Sample(labels.adding("kind", kind), .unsigned(1))) }
            }),
        .gauge(
            "quorum_prober_warning", help: "1 while a running voter cannot probe properly: isolated, overloaded or not_ready",
            Series(labels: ["member", "kind"]) { view in
                view.members.compactMap { member in
                    let trouble: ProberTrouble? = member.row.isUp == false ? nil : view.facts.view.targetSet.warnings.probers[member.id]
                    return trouble.map { Sample(member.labels.adding("kind", $0.label), .unsigned(1)) }
                }
            }),
        .gauge(
            "quorum_targets_with_named_probers", help: "Targets with the label quorum_probers; absent while there are none",
            .value { view -> Int? in
                let targetSet: TargetSet = view.facts.view.targetSet
                return targetSet.hasNamedProbers
                    ? targetSet.proberGroups.reduce(0) { $0 + ($1.names == nil ? 0 : $1.positions.count) } : nil
            }),
        .gauge(
            "quorum_targets_without_probers",
            help: "Targets that are unknown because too few of their named probers are left; planned is true if maintenance is why",
            .by("probers", "missing", "titles", "planned") { view in
                view.facts.view.proberLosses.map { loss -> ([String], Int?) in
                    ([loss.probers, loss.missing, loss.titles { view.facts.reading[$0].title }, "\(loss.isPlanned)"], loss.positions.count)
                }
            }),
        .gauge(
            "quorum_target_routing_checksum",
            help: "Hash of a target's labels other than quorum_*; only while it is down, is flapping or has a warning", .noMembers,
            targets: .value { $0.problem != nil || $0.isFlapping || !$0.warnings.isEmpty ? $0.routingChecksum : nil }),
    ]
}

extension ScrapedView {
    fileprivate var list: TargetSetChange.ListMark? { facts.view.targetSet.list }
    fileprivate var hasTargetSet: Bool { list != nil || !facts.view.targetSet.sources.isEmpty }
}

extension TargetFacts {
    /// Hashes the labels that Alertmanager can route by to 32 bits, which a sample can hold exactly.
    fileprivate var routingChecksum: UInt64 {
        var checksum = WordChecksum(purpose: 0x6c61_6265_6c73)
        for label in target.labels where !label.isSetting {
            checksum.add(Array(label.name.utf8))
            checksum.add(Array(label.value.utf8))
        }
        return checksum.value >> 32
    }
}
