import NodeReplica

/// The tasks that wait for a response from the `Node`, each identified by a ticket.
struct Askers {
    private var waiting: [UInt64: Asker] = [:]
    private var lastTicket: UInt64 = 0
    /// Whether the node has stopped, and so handles no more requests.
    private(set) var isClosed = false

    var isEmpty: Bool { waiting.isEmpty }

    enum Asker {
        case leadershipCheck(CheckedContinuation<LeadershipCheckOutcome, Never>)
        case command(CheckedContinuation<OperatorOutcome, Never>)
        case lookup(CheckedContinuation<NodeLookup.Outcome, Never>)
        case stop(CheckedContinuation<Void, Never>)
    }

    enum Response {
        case leadershipCheck(LeadershipCheckOutcome)
        case command(OperatorOutcome)
        case lookup(NodeLookup.Outcome)
        case stopped
        /// The node stopped before it could respond.
        case none
    }

    mutating func add(_ asker: Asker) -> UInt64 {
        lastTicket += 1
        waiting[lastTicket] = asker
        return lastTicket
    }

    /// Resumes the task with this ticket, unless it has been resumed already.
    mutating func respond(_ ticket: UInt64, _ response: Response) {
        guard let asker = waiting.removeValue(forKey: ticket) else { return }
        switch (asker, response) {
        case (.leadershipCheck(let continuation), .leadershipCheck(let outcome)): continuation.resume(returning: outcome)
        case (.leadershipCheck(let continuation), _): continuation.resume(returning: .failed(.leadershipLost))
        case (.command(let continuation), .command(let outcome)): continuation.resume(returning: outcome)
        case (.command(let continuation), _): continuation.resume(returning: .unknown(OperatorWords.leaderLost))
        case (.lookup(let continuation), .lookup(let outcome)): continuation.resume(returning: outcome)
        case (.lookup(let continuation), _): continuation.resume(returning: .nothing("this node is stopping"))
        case (.stop(let continuation), _): continuation.resume()
        }
    }

    mutating func respondToStops() {
        for (ticket, asker) in waiting {
            if case .stop = asker { respond(ticket, .stopped) }
        }
    }

    mutating func respondToAll() { for ticket in waiting.keys.sorted() { respond(ticket, .none) } }

    mutating func close() {
        isClosed = true
        respondToAll()
    }
}
