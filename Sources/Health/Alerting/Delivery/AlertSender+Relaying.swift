import ClusterHealth

extension AlertSender {
    private static let doubt: String = "This may be over: the node that repeats it has lost contact with the leader.\n"

    /// Adapts an alert for posting by this node. Its links are redirected to this node, because a former leader may have made the alert,
    /// and that machine may be down.
    ///
    /// - Parameter isStandIn: whether this node has no view, and only keeps a former leader's alerts firing.
    func relaying(_ alert: Alert, isStandIn: Bool) -> Alert {
        let description: String = alert.annotations["description"]
        let isDoubtful: Bool = isStandIn && alert.name != .noLeader
        guard isDoubtful != description.hasPrefix(Self.doubt) else { return withOwnLinks(alert) }
        let reworded: String = isDoubtful ? Self.doubt + description : String(description.dropFirst(Self.doubt.count))
        return withOwnLinks(alert.setting(["description": reworded]))
    }

    /// Points the alert's links at this node. The runbook link shows which URL to replace: that of the node that made the alert.
    private func withOwnLinks(_ alert: Alert) -> Alert {
        let runbook: String = alert.annotations["runbook_url"]
        guard let end = runbook.lastIndex(of: "/"), case let maker = runbook[..<end], maker != url else { return alert }
        func own(_ link: String) -> String { link.hasPrefix(maker + "/") ? url + link.dropFirst(maker.count) : link }
        return alert.setting(["runbook_url": own(runbook), "page_url": own(alert.annotations["page_url"])])
    }
}
