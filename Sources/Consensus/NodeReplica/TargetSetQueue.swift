import ClusterHealth

/// The queue of requests to change the target set that have not gone into a round yet, oldest first.
struct TargetSetQueue: Equatable, Sendable {
    private var waiting: [Item] = []
    private var job: JobState = .none
    /// Whether the last round carried one of these requests. If so, verdicts have priority over requests in the next round.
    var hadTurn = false

    struct Item: Equatable, Sendable {
        let ticket: UInt64
        let command: TargetSetCommand
        /// For a `TargetSetCommand.end`, the maintenance that the command ends. It is set when the leader puts the command into a round.
        var ending: MaintenanceEnding?
    }

    private enum JobState: Equatable, Sendable {
        case none
        case running(isOutdated: Bool)
        case finished(TargetSetDraft)
    }

    /// The maximum number of waiting requests. It is small because each request can hold a long target list.
    static let maximum = 16

    var first: Item? { waiting.first }

    /// Appends a request. Returns false if the queue is full.
    mutating func add(_ queued: Item) -> Bool {
        guard waiting.count < TargetSetQueue.maximum else { return false }
        waiting.append(queued)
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

    // MARK: The job for the first request

    var isDrafting: Bool { job != .none }

    mutating func beginDrafting() { job = .running(isOutdated: false) }

    mutating func drafted(_ draft: TargetSetDraft) { job = job == .running(isOutdated: false) ? .finished(draft) : .none }

    /// Removes and returns the draft that a job has made for the first request. Nil if no job has finished.
    mutating func takeDraft() -> TargetSetDraft? {
        guard case .finished(let draft) = job else { return nil }
        job = .none
        return draft
    }

    /// Discards the `TargetSetDraft` that a job has computed, or is computing, for the first request. Call it when that request, the
    /// targets or the members have changed. New verdicts do not invalidate a draft.
    mutating func discardDraft() {
        switch job {
        case .running: job = .running(isOutdated: true)
        case .none, .finished: job = .none
        }
    }
}
