import ClusterHealth
import Diagnostics
import MetricCatalog
import NodeReplica
import RaftCore
import StatusDocuments
import WatchList

extension NodeDriver {
    /// Describes the Prometheus servers from which the cluster imports targets. Servers that this node polls but the cluster has refused
    /// are included, with the refusal as their error. A key in a URL is masked here, and not in the stored name.
    ///
    /// - Parameter polled: the Prometheus servers that this node polls.
    func sources(polled: [String]) -> [TargetSourceDocument] {
        let targetSet = snapshot.view.targetSet
        let known = targetSet.sources.map { source in
            let error = source.failure.map { node.latestFailure(ofSource: source.name) ?? $0 }
            var document = TargetSourceDocument(name: source.name.published, error: error.map(Redaction.text))
            (document.listed, document.missing) = targetSet.count(of: source)
            document.skipped = Int(source.skipped)
            document.since = Timestamp(milliseconds: source.since.milliseconds)
            return document
        }
        guard let refusal = node.sourceRefusal else { return known }
        let refused: [String] = polled.map(\.published).filter { name in !known.contains { $0.name == name } }
        return known + refused.map { TargetSourceDocument(name: $0, error: Redaction.text(refusal)) }
    }
}

extension TargetSourceDocument {
    var facts: SourceFacts { SourceFacts(name: name, isStale: isStale, listed: listed, missing: missing, skipped: skipped) }
}
