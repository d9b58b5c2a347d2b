import RaftCore

/// The committed entries and snapshots on their way into the view. They are applied in order, so all wait while a `Job` applies the first.
struct ApplyQueue: Sendable {
    private var waiting: ArraySlice<Committed> = []
    /// Whether a job is applying the first item.
    private(set) var awaitsJob: Bool = false
    /// The last entry that the view contains.
    private(set) var applied: LogPosition
    /// The entries applied since the state was last published, or since a leader's snapshot if that came later.
    private var unpublished: [LogEntry] = []

    init(after position: LogPosition = LogPosition(index: .zero, term: .zero)) { applied = position }

    mutating func add(_ ready: Ready) {
        if let snapshot = ready.snapshot { waiting.append(.snapshot(snapshot)) }
        for entry in ready.committed { waiting.append(.entry(entry)) }
    }

    /// The item to apply now. Nil if there is none, or while a job runs.
    var next: Committed? { awaitsJob ? nil : waiting.first }

    mutating func beginJob() { awaitsJob = true }

    mutating func endJob() {
        invariant(awaitsJob, "a job has applied what nobody waits for")
        awaitsJob = false
    }

    /// Removes and returns the first item, which has been applied with this result, and advances `applied`.
    mutating func finish(_ result: Committed.Result) -> Committed? {
        guard let first = waiting.popFirst() else { return nil }
        // Release the buffer, because even an empty slice would keep the applied entries in memory.
        if waiting.isEmpty { waiting = [] }
        switch first {
        case .entry(let entry):
            invariant(entry.index == applied.index.next, "entry \(entry.index) applied behind \(applied.index)")
            applied = LogPosition(index: entry.index, term: entry.term)
            unpublished.append(entry)
        case .snapshot(let snapshot):
            guard case .restored = result else { break }
            invariant(snapshot.position.index > applied.index, "snapshot \(snapshot.position) restored over \(applied.index)")
            applied = snapshot.position
            unpublished = []
        }
        return first
    }

    /// Removes and returns the entries for the next `ReplicaSnapshot.appliedEntries`.
    mutating func takeUnpublished() -> [LogEntry] { exchange(&unpublished, with: []) }
}
