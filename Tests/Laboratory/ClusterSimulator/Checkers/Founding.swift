import RaftCore

/// A cluster is founded of all its initial members and once: of a majority of them, two wiped disks out of three would found a second one.
enum Founding {
    /// - Parameter isReplaced: whether the founding node is connected with another incarnation of a founder.
    static func check(
        _ bootstrapMembers: [Membership.Member], against initial: Membership, by id: NodeID, _ ledger: Ledger,
        isReplaced: (Membership.Member) -> Bool
    ) throws(Violation) {
        // One that was wiped before the founding is another incarnation by now.
        let missing = initial.members.filter { member in !bootstrapMembers.contains { $0.name == member.name } }
        guard missing.isEmpty, bootstrapMembers.count == initial.members.count else {
            throw Violation("founding", "\(id) founds a cluster without \(missing.map(\.name)), with \(bootstrapMembers.map(\.name))")
        }
        if let old = bootstrapMembers.first(where: isReplaced) {
            throw Violation("founding", "\(id) founds a cluster with \(old.id) as \(old.name), whose successor has answered")
        }
        guard ledger.committed.isEmpty else {
            throw Violation("founding", "\(id) founds a cluster where one has committed \(ledger.committed.count) entries")
        }
    }
}
