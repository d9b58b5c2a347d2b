import StatusDocuments

/// What changed between two pictures, in words.
enum DemoEvents {
    /// One line a change: who leads, and each member's state in the view.
    static func changes(from before: DemoPicture?, to now: DemoPicture) -> [String] {
        (leaderChange(before, now) + now.nodes.compactMap { stateChange($0.member.name, before, now) }).map(\.printable)
    }

    private static func leaderChange(_ before: DemoPicture?, _ now: DemoPicture) -> [String] {
        switch (before?.leader, now.leader) {
        case (let old, let new?) where old != new: return ["\(new) leads"]
        case (let old?, nil): return ["\(old) no longer leads"]
        default: return []
        }
    }

    private static func stateChange(_ name: String, _ before: DemoPicture?, _ now: DemoPicture) -> String? {
        guard let state = now.state(of: name), state.state != before?.state(of: name)?.state else { return nil }
        // The first reports of a new cluster, and the first view after an election, are no news unless something is wrong.
        let former = before?.state(of: name)?.state
        guard (former != nil && former != "unknown") || !["up", "unknown"].contains(state.state) else { return nil }
        return "\(name) is \(state.state)" + (state.downReason.map { " (\($0))" } ?? "")
    }
}
