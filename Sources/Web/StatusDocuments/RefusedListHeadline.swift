extension HeadlineDocument {
    /// Adds that the node's own target list is refused. An outage stays in the title.
    func with(listErrors errors: [String], of node: String) -> HeadlineDocument {
        guard let first = errors.first else { return self }
        let refused = "The target list of \(node) is refused."
        let cause = first + (first.hasSuffix("?") ? "" : ".") + (errors.count > 1 ? " The log has more errors." : "")
        guard level == "warning" || level == "critical" else {
            return HeadlineDocument(
                level: "warning", title: refused, detail: "\(cause) \(line)", concerns: concerns, runbook: "QuorumWatchListRefused")
        }
        var joined = self
        joined.detail = [detail, refused, cause].compactMap { $0 }.joined(separator: " ")
        return joined
    }
}
