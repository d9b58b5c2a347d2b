import StatusDocuments

/// What `watch apply --json` prints.
struct ApplyResult: Encodable {
    /// Whether the active list was replaced, or in a dry run whether it would be.
    let hasChanges: Bool
    let isDryRun: Bool
    /// The differences from the active list, according to the node that was asked.
    let changes: TargetChangesDocument
    /// The log index of the new list.
    let index: UInt64?

    enum CodingKeys: String, CodingKey {
        case changes, index
        case hasChanges = "has_changes"
        case isDryRun = "dry_run"
    }

    /// Combines the predicted changes with the outcome of applying the list.
    ///
    /// - Parameter done: the leader's response; nil for a dry run.
    init(_ changes: TargetChangesDocument, done: OutcomeDocument?) {
        (self.changes, isDryRun, index) = (changes, done == nil, done?.index)
        hasChanges = done.map { $0.index != nil } ?? !changes.isEmpty
    }

    var dryRunLines: [String] {
        guard let names = changes.names else { return [changes.words] }
        let lists: [(verb: String, names: [String])] = [("add   ", names.added), ("remove", names.removed), ("change", names.changed)]
        return [changes.words] + lists.flatMap { list in list.names.map { "  \(list.verb)  \($0.printable)" } }
    }
}
