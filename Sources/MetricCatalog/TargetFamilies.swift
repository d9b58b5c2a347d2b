import ClusterHealth
public import Exposition
import RaftCore
import Redaction

extension Catalog {
    /// The series of single targets: for any targets the same families in the same order, some without series.
    ///
    /// In a scrape they stand behind the members' series of the same families. Linear in the number of targets.
    public static func targetFamilies(_ targets: ArraySlice<TargetFacts>) -> [MetricFamily] {
        var samples = TargetSamples(targets.count)
        for position in targets.indices { samples.add(targets[position]) }
        return samples.families
    }

    /// The families about all targets together; without series where no list was ever in force.
    static func rosterFamilies(_ roster: Roster, _ targets: [TargetFacts]) -> [MetricFamily] {
        guard let list = roster.list else { return TargetMetrics.all.map { $0.family([]) } }
        var counts = TargetSamples.states.map { _ in UInt64(0) }
        for position in targets.indices { counts[TargetSamples.position(of: targets[position].state)] += 1 }
        let source = Labels(
            ("digest", list.digest.hexadecimal), ("source", list.source), ("by", list.isByHand ? "hand" : "file"))
        return [
            TargetMetrics.count.family(zip(TargetSamples.states, counts).map { Sample($0, .unsigned($1)) }),
            TargetMetrics.blind.family(.flag(roster.isBlind)),
            TargetMetrics.listInfo.family([Sample(source, .unsigned(1))]),
            TargetMetrics.listTimestamp.family(seconds(list.wallTime)),
            TargetMetrics.certificateExpiry.family([]), TargetMetrics.incident.family([]), TargetMetrics.labels.family([]),
        ]
    }
}

/// The samples of single targets, gathered target by target.
private struct TargetSamples {
    private var up: [Sample] = []
    private var state: [Sample] = []
    private var stateSince: [Sample] = []
    private var transitions: [Sample] = []
    private var downInfo: [Sample] = []
    private var flapping: [Sample] = []
    private var maintenanceInfo: [Sample] = []
    private var maintenanceEnd: [Sample] = []
    private var certificateExpiry: [Sample] = []
    private var incident: [Sample] = []
    private var ownLabels: [Sample] = []

    /// The states that a target can have, by the position that `position(of:)` gives.
    static let states = [MemberState.up, .down, .unknown, .maintenance].map { Labels(("state", $0.label)) }
    private static let toUp = Labels(("to", MemberState.up.label))
    private static let toDown = Labels(("to", MemberState.down.label))

    init(_ targets: Int) {
        up.reserveCapacity(targets)
        state.reserveCapacity(targets)
        stateSince.reserveCapacity(targets)
        transitions.reserveCapacity(2 * targets)
    }

    static func position(of state: MemberState) -> Int {
        switch state {
        case .up: 0
        case .down: 1
        case .unknown, .suspect, .degraded: 2
        case .maintenance: 3
        }
    }

    mutating func add(_ facts: TargetFacts) {
        let labels = Labels(("member", facts.target.name), ("role", "target"))
        if let isUp = facts.isUp {
            up.append(Sample(labels.adding(facts.target.labels, besides: ["member", "role"]), .flag(isUp)))
        }
        state.append(Sample(labels.adding(TargetSamples.states[TargetSamples.position(of: facts.state)]), .unsigned(1)))
        if let since = facts.since { stateSince.append(Sample(labels, seconds(since))) }
        transitions.append(Sample(labels.adding(TargetSamples.toUp), .unsigned(UInt64(facts.timesUp))))
        transitions.append(Sample(labels.adding(TargetSamples.toDown), .unsigned(UInt64(facts.timesDown))))
        if let problem = facts.problem {
            let reason = labels.adding(Labels(("reason", problem.label), ("address", Redaction.text(facts.target.address))))
            downInfo.append(
                Sample(reason.adding(facts.target.labels, besides: ["member", "role", "reason", "address"]), .unsigned(1)))
        }
        if facts.isFlapping { flapping.append(Sample(labels, .unsigned(1))) }
        if let maintenance = facts.maintenance {
            maintenanceInfo.append(Sample(labels.adding("reason", maintenance.reason), .unsigned(1)))
            if let end = maintenance.end { maintenanceEnd.append(Sample(labels, seconds(end))) }
        }
        if let expiry = facts.certificateExpiry { certificateExpiry.append(Sample(labels, seconds(expiry))) }
        if let start = facts.incident { incident.append(Sample(labels, seconds(start))) }
        // Only the targets that an alert can be about. The prefix keeps the labels apart from those that Prometheus gives to the node.
        if facts.problem != nil || facts.isFlapping || facts.target.address.utf8.starts(with: "https://".utf8) {
            let prefixed = Labels(facts.target.labels.map { ("label_" + $0.name, $0.value) })
            ownLabels.append(Sample(labels.adding(prefixed), .unsigned(facts.target.labelsChecksum)))
        }
    }

    var families: [MetricFamily] {
        [
            MemberMetrics.up.family(up), MemberMetrics.state.family(state), MemberMetrics.stateSince.family(stateSince),
            MemberMetrics.transitions.family(transitions), MemberMetrics.downInfo.family(downInfo),
            MemberMetrics.flapping.family(flapping), MemberMetrics.maintenanceInfo.family(maintenanceInfo),
            MemberMetrics.maintenanceEnd.family(maintenanceEnd), TargetMetrics.certificateExpiry.family(certificateExpiry),
            TargetMetrics.incident.family(incident), TargetMetrics.labels.family(ownLabels),
        ]
    }
}

extension Target {
    /// 32 bits, which a sample holds exactly.
    fileprivate var labelsChecksum: UInt64 {
        var checksum = WordChecksum(purpose: 0x6c61_6265_6c73)
        for label in labels {
            checksum.add(Array(label.name.utf8))
            checksum.add(Array(label.value.utf8))
        }
        return checksum.value >> 32
    }
}

extension Labels {
    /// These labels and those of the list behind them. Of two with the same name, ours counts.
    fileprivate func adding(_ listed: [Target.Label], besides ours: [String]) -> Labels {
        adding(Labels(listed.compactMap { ours.contains($0.name) ? nil : ($0.name, $0.value) }))
    }
}
