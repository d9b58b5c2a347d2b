package import RaftCore

/// Holds each message back until the write that it depends on is durable. One batch of writes is in flight to the store at a time, and the
/// writes that accumulate meanwhile form the next batch.
package struct WriteGate: Equatable, Sendable {
    private var gathered: [StorageWrite] = []
    private var inFlight: StorageBatch?

    package init() {}

    var isIdle: Bool { inFlight == nil && gathered.isEmpty }

    /// Takes the core's next write.
    package mutating func add(_ write: StorageWrite) {
        invariant((gathered.last?.number ?? inFlight?.number).map { $0 < write.number } ?? true, "write \(write.number) out of order")
        gathered.append(write)
    }

    /// The next step, if one can be taken now.
    package mutating func next() -> Step? {
        guard inFlight == nil, let last = gathered.last else { return nil }
        let batch = StorageBatch(number: last.number, writes: gathered)
        gathered = []
        // An empty write exists only to hold its messages back until all earlier writes are durable. They are durable by now, so a batch of
        // only empty writes need not go to the store.
        if batch.writes.allSatisfy({ $0.hardState == nil && $0.snapshot == nil && $0.entries.isEmpty }) { return .durable(batch) }
        inFlight = batch
        return .store(batch)
    }

    /// Returns the batch in flight, now that the store has confirmed it. Nil if `number` is not that batch's, which is a bug in the caller.
    package mutating func confirmed(_ number: WriteNumber) -> StorageBatch? {
        guard let batch = inFlight, batch.number == number else { return nil }
        inFlight = nil
        return batch
    }

    package enum Step: Equatable {
        /// The caller must write the batch to the store.
        case store(StorageBatch)
        /// The batch has nothing to store, so its messages may be sent at once.
        case durable(StorageBatch)
    }
}
