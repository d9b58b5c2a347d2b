import ClusterHealth
public import Exposition

/// Every metric this program has. Each is one `Metric` entry in one of the `*Metrics.swift` files.
///
/// `nodeFamilies` and `viewFamilies` turn a node's state into families. What is not known is left out: never NaN, never 0 for "don't
/// know". There is no registry: a family is built from the state at hand, so a removed member's series end at once.
public enum Catalog {
    /// All definitions, in the order of a scrape: first the view's metrics, which only the leader exports, then each node's own. Both parts
    /// begin with the families that people look for.
    public static let all: [MetricDefinition] =
        (committed + tracked).map(\.definition) + node.map(\.definition) + details.map(\.definition) + [responses.definition]

    private static let committed = states + view + targets + reports + decisions
    private static let node = [cluster, raft, storage, transport, host, prober, proberHealth, alerting, findings, program].flatMap { $0 }

    /// The families that every node exports, in the order of `all`. Families without series are included, but render as nothing.
    public static func nodeFamilies(_ facts: NodeFacts) -> [MetricFamily] {
        node.map { $0.family(facts) } + details.map { $0.family(facts.targetDetails[...]) } + [responseFamily(facts.targetHistograms[...])]
    }

    /// Makes each of the `nodeFamilies` that come from `NodeFacts.targetDetails`, for a part of the targets.
    public static let detailFamilies: [@Sendable (ArraySlice<TargetDetail>) -> MetricFamily] = details.map { metric in
        { metric.family($0) }
    }

    /// Makes the last of the `nodeFamilies`, for a part of `NodeFacts.targetHistograms`.
    public static func responseFamily(_ part: ArraySlice<TargetHistogram>) -> MetricFamily {
        responses.family(TargetHistograms(part: part))
    }

    /// All families that the leader adds after its leadership check, in the order of `all`. `committedFamilies` come first, each extended
    /// by its series from `targetFamilies`, and `trackedFamilies` follow.
    ///
    /// A scrape of thousands of targets is faster when the parts are rendered on their own.
    public static func viewFamilies(_ facts: ViewFacts) -> [MetricFamily] {
        let targets = TargetsState(facts).targets(in: facts)
        var due: DueLabels = DueLabels()
        var families = committedFamilies(facts, targets, &due)
        for more in targetFamilies(targets[...]) {
            for position in families.indices where families[position].name == more.name { families[position].points.append(more.points) }
        }
        return families + trackedFamilies(facts)
    }

    /// The families that change only when an entry is applied or a prober reports on targets. They exclude the per-target series.
    ///
    /// Linear in the number of members and targets, except for the sorting of members and the link matrix.
    /// - Parameters:
    ///   - targets: the result of `TargetsState.targets(in:)`.
    ///   - due: the one from the former view, which saves time, or a new one.
    public static func committedFamilies(_ facts: ViewFacts, _ targets: [TargetFacts], _ due: inout DueLabels) -> [MetricFamily] {
        var view = ScrapedView(facts, targets: targets)
        view.dueLabels = due.labels(facts)
        view.outages = due.scraped
        return committed.map { $0.family(view) }
    }

    /// The per-target series. The result always has the same families in the same order, even if some have no series.
    ///
    /// In a scrape, these series follow the members' series of the same families. Linear in the number of targets.
    public static func targetFamilies(_ targets: ArraySlice<TargetFacts>) -> [MetricFamily] {
        let metrics = committed.filter { $0.targets != nil }
        let appends = metrics.compactMap { $0.targets?.append }
        var samples: [[Sample]] = metrics.map { _ in [] }
        for position in samples.indices { samples[position].reserveCapacity(targets.count) }
        for facts in targets {
            let labels = Labels(("member", facts.target.name), ("role", "target"))
            for position in appends.indices { appends[position](facts, labels, &samples[position]) }
        }
        return zip(metrics, samples).map { $0.family(ofTargets: $1) }
    }

    /// The families from the leader's own tracking, which changes with every heartbeat.
    public static func trackedFamilies(_ facts: ViewFacts) -> [MetricFamily] {
        let view = ScrapedView(facts, targets: [])
        return tracked.map { $0.family(view) }
    }

    /// All definitions as two Markdown tables with headings, for `docs/metrics.md`: the leader's, and those of every node. Ends in a line
    /// feed. Linear in the number of definitions.
    ///
    /// Labels that only targets have are in brackets.
    public static func markdownTables() -> String {
        let head: String = "\n\n| metric | type | labels | description |\n| --- | --- | --- | --- |\n"
        var ofLeader: String = "### From the leader" + head
        var ofEveryNode: String = "### From every node" + head
        for definition in all {
            let labels = (definition.labels.map { "`\($0)`" } + definition.targetLabels.map { "(`\($0)`)" }).joined(separator: " ")
            let row: String = "| `\(definition.name)` | \(definition.type.rawValue) | \(labels) | \(escaped(definition.help)) |\n"
            // `quorum_raft_failure_tolerance` has the scope `.everyNode` because it needs no leadership check, but only a leader has it.
            if definition.scope == .confirmedLeader || definition.help.hasSuffix("leader only") {
                ofLeader += row
            } else {
                ofEveryNode += row
            }
        }
        return ofLeader + "\n" + ofEveryNode
    }

    /// Escapes vertical bars, which would end the Markdown table's cell.
    private static func escaped(_ help: String) -> String {
        help.split(separator: "|", omittingEmptySubsequences: false).joined(separator: "\\|")
    }
}
