import ClusterHealth

extension AlertSender {
    private static let doubt: String = "This may be over: the node that repeats it has lost contact with the leader.\n"

    /// An alert as this node posts it. A former leader may have made it, and links to that leader's machine may be dead.
    ///
    /// - Parameter isStandIn: whether this node renews it without a view.
    func relaying(_ alert: Alert, isStandIn: Bool) -> Alert {
        let description: String = alert.annotations["description"]
        let isDoubtful: Bool = isStandIn && alert.name != .noLeader
        guard isDoubtful != description.hasPrefix(Self.doubt) else { return withOwnLinks(alert) }
        let reworded: String = isDoubtful ? Self.doubt + description : String(description.dropFirst(Self.doubt.count))
        return withOwnLinks(alert.setting(["description": reworded]))
    }

    /// The link to the runbook shows where the URL of the alert's maker ends.
    private func withOwnLinks(_ alert: Alert) -> Alert {
        let runbook: String = alert.annotations["runbook_url"]
        guard let end = runbook.lastIndex(of: "/"), case let maker = runbook[..<end], maker != url else { return alert }
        func own(_ link: String) -> String { link.hasPrefix(maker + "/") ? url + link.dropFirst(maker.count) : link }
        return alert.setting(["runbook_url": own(runbook), "page_url": own(alert.annotations["page_url"])])
    }
}
