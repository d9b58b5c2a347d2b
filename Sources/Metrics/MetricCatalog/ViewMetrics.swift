import ClusterHealth
import Exposition
import RaftCore

extension Catalog {
    /// The view as a whole.
    static let view: [Metric<ScrapedView>] = [
        .gauge("quorum_view_term", help: "Term of the last log entry applied to the view", .value { $0.facts.term.rawValue }),
        .gauge("quorum_view_index", help: "Index of the last log entry applied to the view", .value { $0.facts.index.rawValue }),
        .counter(
            "quorum_view_handovers_total", help: "Terms that began with a handover of leadership; replicated, so it survives restarts",
            .value { $0.facts.view.handovers }),
        .counter(
            "quorum_view_unplanned_elections_total",
            help: "Leaders that were elected without a handover, excluding the bootstrap; replicated, so it survives restarts",
            .value { $0.facts.view.unplannedElections }),
        .info(
            "quorum_view_election_info", help: "A constant 1 labelled by the cause of the election that the leader won",
            .constant("cause") { $0.facts.view.electionCause(in: $0.facts.term).map { [$0.label] } }),
        .counter(
            "quorum_unwatched_seconds_total",
            help: "Total time in which nothing was monitored, excluding ordinary leader changes; survives a change of leader",
            .value { MetricValue.seconds(milliseconds: Int64(clamping: $0.facts.view.unwatchedMilliseconds)) }),
        .gauge(
            "quorum_cluster_link_up",
            help:
                "Whether `from` reaches the member `to`; for a target, only 0 while probes fail; absent without data and in large clusters",
            Series(labels: ["from", "to"]) { $0.linkSamples + LostTargets($0.facts.targetReports, $0.members, $0.targets).samples }),
    ]
}

extension ScrapedView {
    /// The samples of `quorum_cluster_link_up` between members. There is no link from a member to itself.
    fileprivate var linkSamples: [Sample] {
        guard members.count <= facts.linkMatrixMaximumMembers else { return [] }
        var samples: [Sample] = []
        for observer in members {
            guard let report = facts.view.links[observer.id] else { continue }
            let from = Labels(("from", observer.name))
            for member in members where member.id != observer.id {
                guard let observation = report.observations[member.id] else { continue }
                if observation == .noOpinion { continue }
                samples.append(Sample(from.adding("to", member.name), .flag(!observation.isLost)))
            }
        }
        return samples
    }
}
