import RaftCore

extension RecoveredState {
    /// The last configuration in the log, committed or not.
    var membership: Membership? {
        for entry in entries.reversed() {
            if case .membership(let membership) = entry.content { return membership }
        }
        return snapshot?.membership
    }
}
