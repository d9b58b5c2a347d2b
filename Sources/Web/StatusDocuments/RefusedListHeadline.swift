extension HeadlineDocument {
    /// Adds that the node's own target list is refused.
    func with(listErrors errors: [String], of node: String) -> HeadlineDocument {
        refusing("The target list of \(node)", errors, runbook: "QuorumWatchListRefused")
    }

    /// Adds that a file is refused, if it has errors.
    func refusing(_ file: String, _ errors: [String], runbook: String) -> HeadlineDocument {
        guard let first = errors.first else { return self }
        let cause = first + (first.hasSuffix("?") ? "" : ".") + (errors.count > 1 ? " The log has more errors." : "")
        return warning("\(file) is refused.", cause: cause, runbook: runbook)
    }
}
