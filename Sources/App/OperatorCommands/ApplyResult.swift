import StatusDocuments

/// What `watch apply --json` prints.
struct ApplyResult: Encodable {
    /// Whether the active list was replaced, or in a dry run whether it would be.
    let hasChanges: Bool
    let isDryRun: Bool
    /// The differences from the active list, according to the node that was asked. Absent if that node could not compare the lists.
    let changes: TargetChangesDocument?
    /// The log index of the new list.
    let index: UInt64?

    enum CodingKeys: String, CodingKey {
        case changes, index
        case hasChanges = "has_changes"
        case isDryRun = "dry_run"
    }

    init(predicted changes: TargetChangesDocument) {
        self.changes = changes
        hasChanges = !changes.isEmpty
        isDryRun = true
        index = nil
    }

    init(_ done: OutcomeDocument) {
        changes = done.changes
        hasChanges = done.index != nil
        isDryRun = false
        index = done.index
    }
}

extension TargetChangesDocument {
    /// What a dry run prints.
    var lines: [String] {
        guard let names else { return [words] }
        let pairs: [Rename] = renames ?? []
        let lists: [(verb: String, names: [String])] = [
            ("add   ", Set(names.added).subtracting(pairs.map(\.to)).sorted()),
            ("remove", Set(names.removed).subtracting(pairs.map(\.from)).sorted()), ("change", names.changed),
            ("rename", pairs.map { "\($0.from) to \($0.to)" }),
        ]
        let lost: [String] = (losses ?? []).map { "the history of \($0.name.printable) ends, because no target continues it" }
        return [words] + lists.flatMap { list in list.names.map { "  \(list.verb)  \($0.printable)" } } + lost
    }

    /// The `warnings`, and one for each plan that loses its target.
    var allWarnings: [String] {
        let stranded: [String] = (losses ?? []).flatMap { loss in
            loss.plans.map { "the plan \"\($0.printable)\" is left without its target \(loss.name.printable)" }
        }
        return (warnings ?? []) + stranded
    }
}
