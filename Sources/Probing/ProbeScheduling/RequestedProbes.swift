import ClusterHealth

/// The view's requests for probes, and how far one prober has fulfilled each.
///
/// A probe fulfils the request that the prober knew when the probe began. So no clocks are compared, and a prober whose view lags cannot
/// pass an older result off as a newer one.
struct RequestedProbes: Sendable {
    /// The requests, ascending by target.
    private var items: [Item] = []

    private struct Item: Sendable {
        var request: WantedProbe
        /// The time of the request that was current when the latest probe began.
        var begun: ClusterTime?
        var fulfilled: ClusterTime?
    }

    var count: Int { items.count }

    /// The fulfilled requests, for `TargetReport.responses`.
    var responses: [WantedProbe] {
        items.compactMap { item in item.fulfilled.map { WantedProbe(target: item.request.target, askedAt: $0) } }
    }

    /// Replaces the requests. A target that is requested again keeps its earlier response, because another target's page may still be
    /// waiting for that response.
    mutating func replace(with requests: [WantedProbe]) {
        items = requests.map { request in
            var item: Item = index(of: request.target).map { items[$0] } ?? Item(request: request)
            if item.request.askedAt < request.askedAt { item.request = request }
            return item
        }
    }

    func isOpen(for target: TargetID) -> Bool { index(of: target).map { items[$0].fulfilled != items[$0].request.askedAt } ?? false }

    mutating func beginProbe(of target: TargetID) {
        if let index = index(of: target) { items[index].begun = items[index].request.askedAt }
    }

    /// Records that the target's latest probe has a result that needs no confirmation.
    ///
    /// - Returns: whether the probe fulfils a request that was still open.
    mutating func settle(_ target: TargetID) -> Bool {
        guard let index = index(of: target), items[index].fulfilled != items[index].begun else { return false }
        items[index].fulfilled = items[index].begun
        return true
    }

    private func index(of target: TargetID) -> Int? { items.isEmpty ? nil : items.position(of: target, by: \.request.target) }
}
