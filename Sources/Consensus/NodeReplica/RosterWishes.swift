import ClusterHealth

/// Wishes to change the roster that have not gone into a round yet, in the order in which they came.
struct RosterWishes: Equatable, Sendable {
    private var waiting: [Wish] = []
    private var job: JobState = .none
    /// The last round went to a wish, so that verdicts come first in the next one.
    var hadTurn = false

    struct Wish: Equatable, Sendable {
        let ticket: UInt64
        let command: RosterCommand
        /// Of `RosterCommand.end`, once it has its turn.
        var ending: MaintenanceEnding?
    }

    private enum JobState: Equatable, Sendable {
        case none
        case running(isOutdated: Bool)
        case finished(RosterDraft)
    }

    /// Lists are long, so that few may wait.
    static let maximum = 16

    var first: Wish? { waiting.first }

    /// - Returns: false when too many wait already.
    mutating func add(_ wish: Wish) -> Bool {
        guard waiting.count < RosterWishes.maximum else { return false }
        waiting.append(wish)
        return true
    }

    mutating func removeFirst() {
        discardDraft()
        waiting.removeFirst()
    }

    mutating func abandon(_ ticket: UInt64) {
        if first?.ticket == ticket { discardDraft() }
        waiting.removeAll { $0.ticket == ticket }
    }

    mutating func takeAll() -> [UInt64] {
        defer { waiting = [] }
        discardDraft()
        return waiting.map(\.ticket)
    }

    // MARK: The job for the first wish

    var isDrafting: Bool { job != .none }

    mutating func beginDrafting() { job = .running(isOutdated: false) }

    mutating func drafted(_ draft: RosterDraft) { job = job == .running(isOutdated: false) ? .finished(draft) : .none }

    /// Nil unless a job has finished for the first wish.
    mutating func takeDraft() -> RosterDraft? {
        guard case .finished(let draft) = job else { return nil }
        job = .none
        return draft
    }

    /// The first wish, the targets or the members have changed. Verdicts do not count, because no draft depends on them.
    mutating func discardDraft() {
        switch job {
        case .running: job = .running(isOutdated: true)
        case .none, .finished: job = .none
        }
    }
}
