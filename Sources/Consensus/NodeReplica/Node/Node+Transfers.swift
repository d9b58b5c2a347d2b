import RaftCore
import WireFormat

// An operator's transfer of leadership goes to the leader like any command. A `LeadershipTransfer` then works out the outcome, from the
// leader's reply and from each state that this node publishes.

extension Node {
    mutating func beginTransfer(to target: NodeID?, ticket: UInt64, within budget: Duration) {
        guard transfers.count < Commands.maximumRequests else {
            return emit(.respondToCommand(ticket: ticket, .unavailable(OperatorWords.tooMany)))
        }
        transfers.append(LeadershipTransfer(ticket: ticket, to: target, from: published, deadline: now + budget))
        begin(.transferLeadership(target), for: .transfer(ticket: ticket), within: budget)
        followTransfers()
    }

    /// Passes the former leader's reply to the `LeadershipTransfer` with this ticket. A reply is ignored if the operator already has the
    /// outcome.
    mutating func transferGotResponse(_ ticket: UInt64, _ reply: OperatorOutcome) {
        guard let position = transfers.firstIndex(where: { $0.ticket == ticket }) else { return }
        transfers[position].reply = reply
        followTransfers()
    }

    /// Responds to each transfer whose outcome is now known, and sets the timer for the others.
    mutating func followTransfers() {
        guard !transfers.isEmpty else { return }
        for var transfer in exchange(&transfers, with: []) {
            if let outcome = transfer.outcome(in: published, at: now) {
                emit(.respondToCommand(ticket: transfer.ticket, outcome))
            } else {
                transfers.append(transfer)
            }
        }
        if let next = transfers.map(\.deadline).min() { timers.set(.transfers, at: next) } else { timers.cancel(.transfers) }
    }
}
