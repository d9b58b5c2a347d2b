import RaftCore

/// An operator hears that a node leads only if that node has won a later term, or has acted as the leader since the command.
struct TransferOracle {
    private var transfers: [UInt64: Transfer] = [:]
    /// The latest term in which each node has led.
    private var terms: [NodeID: Term] = [:]

    private struct Transfer {
        /// Nil for any voter but `formerLeader`.
        let target: NodeID?
        /// These two are as the node that was asked knew them.
        let formerLeader: NodeID?
        let formerTerm: Term
        var hasTargetLed: Bool = false
    }

    mutating func asked(ticket: UInt64, target: NodeID?, of node: Machine.Standing) {
        transfers[ticket] = Transfer(target: target, formerLeader: node.leader, formerTerm: node.term)
    }

    /// A process takes a step as the leader of a term. A frozen one takes none.
    mutating func leads(_ id: NodeID, in term: Term) {
        terms[id] = term
        for (ticket, transfer) in transfers where transfer.target == id { transfers[ticket]?.hasTargetLed = true }
    }

    mutating func responded(ticket: UInt64, isDone: Bool, by id: NodeID) throws(Violation) {
        guard let transfer = transfers.removeValue(forKey: ticket), isDone, !transfer.hasTargetLed else { return }
        let winners: [NodeID] = terms.filter { $0.value > transfer.formerTerm }.map(\.key)
        if winners.contains(where: { transfer.target == nil ? $0 != transfer.formerLeader : $0 == transfer.target }) { return }
        throw Violation("request", "\(id) calls transfer \(ticket) done, and the wanted voter has not led since")
    }
}
