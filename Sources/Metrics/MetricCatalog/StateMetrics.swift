import ClusterHealth
import Exposition
import RaftCore

extension Catalog {
    /// The state of each member and each target.
    static let states: [Metric<ScrapedView>] = [
        .gauge(
            "quorum_member_up", help: "Whether the member or target is up according to a majority of observers; absent while unknown",
            .perMember { $0.row.isUp },
            targets: .samples { facts, labels, samples in
                guard let isUp = facts.isUp else { return }
                samples.append(Sample(labels.adding(facts.target.exportedLabels, besides: ["member", "role"]), .flag(isUp)))
            }),
        .gauge(
            "quorum_member_state",
            help: "1 for the member's current state, 0 for every other; a target has only the series of its current state",
            .perMember(by: "state") { member in MemberState.allCases.map { ($0.label, $0 == member.row.state) } },
            targets: .samples { [states = TargetFacts.states.map { Labels(("state", $0.label)) }] facts, labels, samples in
                samples.append(Sample(labels.adding(states[facts.statePosition]), .unsigned(1)))
            }),
        .gauge(
            "quorum_member_state_since_timestamp_seconds", help: "When the member or target entered its current state",
            .perMember { $0.since }, targets: .value { $0.since }),
        .gauge(
            "quorum_member_observers_reaching", help: "Other observers that reached the member in the last health round",
            .perMember { UInt64($0.row.observersReaching) }),
        .counter(
            "quorum_member_transitions_total",
            help: "Times the member or target entered the state; replicated, so it survives leader changes",
            // Omit `to="unknown"`, because no transition leads to that state.
            .perMember(by: "to") { zip(MemberState.allCases, $0.row.transitionsTo).filter { $0.0 != .unknown }.map { ($0.label, $1) } },
            targets: .samples { [up = Labels(("to", "up")), down = Labels(("to", "down"))] facts, labels, samples in
                samples.append(Sample(labels.adding(up), .unsigned(UInt64(facts.timesUp))))
                samples.append(Sample(labels.adding(down), .unsigned(UInt64(facts.timesDown))))
            }),
        .info(
            "quorum_member_down_info", help: "A constant 1 labelled by why the member or target is down; absent while it is not down",
            .constantPerMember("reason") { $0.row.downReason?.label },
            targets: .samples(adding: "address") { facts, labels, samples in
                guard let problem = facts.problem else { return }
                let reason = labels.adding(Labels(("reason", problem.label), ("address", facts.target.address)))
                let all: Labels = reason.adding(facts.target.exportedLabels, besides: ["member", "role", "reason", "address"])
                samples.append(Sample(all, .unsigned(1)))
            }),
        .gauge(
            "quorum_member_flapping", help: "Whether the member or target is flapping",
            .perMember { $0.row.flapping }, targets: .value { $0.isFlapping ? true : nil }),
        .info(
            "quorum_member_maintenance_info",
            help: "A constant 1 labelled by why the member or target is in maintenance; absent outside maintenance",
            .constantPerMember("reason") { $0.maintenance?.reason },
            targets: .samples { facts, labels, samples in
                if let reason = facts.maintenance?.reason { samples.append(Sample(labels.adding("reason", reason), .unsigned(1))) }
            }),
        .gauge(
            "quorum_member_maintenance_end_timestamp_seconds",
            help: "When the maintenance of the member or target expires; absent outside maintenance",
            .perMember { $0.maintenance?.end }, targets: .value { $0.maintenance?.end }),
        .info(
            "quorum_member_version_info", help: "A constant 1 labelled by the version the member runs",
            .constantPerMember("version") { $0.report.flatMap { $0.version.isEmpty ? nil : $0.version } }),
        .gauge(
            "quorum_member_report_timestamp_seconds", help: "When the member's latest report was measured, by its own clock",
            .perMember { $0.report?.measuredAt }),
    ]
}
