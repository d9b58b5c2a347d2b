import StatusDocuments

/// Describes the changes from one `DemoPicture` to the next.
struct DemoEvents {
    private var leader: String?
    /// Each member's last known state. The states are kept while there is no view, so that a change during an election is reported too.
    private var states: [String: String] = [:]

    /// Returns one line for each change of the leader, or of a member's state in the view.
    mutating func changes(to now: DemoPicture) -> [String] {
        (leaderChange(now) + now.nodes.compactMap { stateChange($0.member.name, now) }).map(\.printable)
    }

    private mutating func leaderChange(_ now: DemoPicture) -> [String] {
        defer { leader = now.leader }
        switch (leader, now.leader) {
        case (let old, let new?) where old != new: return ["\(new) leads"]
        case (let old?, nil): return ["\(old) no longer leads"]
        default: return []
        }
    }

    private mutating func stateChange(_ name: String, _ now: DemoPicture) -> String? {
        guard let state = now.state(of: name), state.state != states[name] ?? "unknown" else { return nil }
        // A member's first state is reported only if it is not "up".
        guard states.updateValue(state.state, forKey: name) != nil || state.state != "up" else { return nil }
        return "\(name) is \(state.state)" + (state.downReason.map { " (\($0))" } ?? "")
    }
}
