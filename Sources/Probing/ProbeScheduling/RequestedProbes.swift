import ClusterHealth

/// The view's requests for probes, and how far one prober has answered each.
///
/// A probe answers the request that the prober knew when the probe began. So no clocks are compared, and a prober whose view lags cannot
/// pass an older result off as a newer one.
struct RequestedProbes: Sendable {
    /// The requests, ascending by target.
    private var items: [Item] = []

    private struct Item: Sendable {
        var request: WantedProbe
        /// The time of the request that was current when the latest probe began.
        var begun: ClusterTime?
        var answered: ClusterTime?
    }

    var count: Int { items.count }

    /// The answered requests, for `TargetReport.answers`.
    var answers: [WantedProbe] {
        items.compactMap { item in item.answered.map { WantedProbe(target: item.request.target, askedAt: $0) } }
    }

    /// Replaces the requests. A target that is requested again keeps its earlier answer, because another target's page may still be waiting
    /// for that answer.
    mutating func replace(with requests: [WantedProbe]) {
        items = requests.map { request in
            var item: Item = index(of: request.target).map { items[$0] } ?? Item(request: request)
            if item.request.askedAt < request.askedAt { item.request = request }
            return item
        }
    }

    func isOpen(for target: TargetID) -> Bool { index(of: target).map { items[$0].answered != items[$0].request.askedAt } ?? false }

    mutating func beginProbe(of target: TargetID) {
        if let index = index(of: target) { items[index].begun = items[index].request.askedAt }
    }

    /// Records that the target's latest probe has a result that needs no confirmation.
    ///
    /// - Returns: whether the probe answers a request that was not answered before.
    mutating func settle(_ target: TargetID) -> Bool {
        guard let index = index(of: target), items[index].answered != items[index].begun else { return false }
        items[index].answered = items[index].begun
        return true
    }

    private func index(of target: TargetID) -> Int? { items.isEmpty ? nil : items.position(of: target, by: \.request.target) }
}
