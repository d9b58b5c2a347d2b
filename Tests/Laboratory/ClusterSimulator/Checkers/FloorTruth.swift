import ClusterHealth
import RaftCore

/// The floors of the stores that a round names are promises that the members have really given.
enum FloorTruth {
    /// - Parameter commit: the leader's commit index.
    static func proposed(_ round: HealthRound, by id: NodeID, commit: LogIndex, _ ledger: Ledger) throws(Violation) {
        let committed = max(ledger.committedIndex, commit.rawValue)
        for (member, floor) in round.floors where !ledger.configurations.lost.contains(member) {
            let number = Identity.number(of: member)
            guard number < ledger.disks.count else { continue }
            let disk = ledger.disks[number]
            guard floor.index.rawValue <= disk.lastIndex, floor.index.rawValue <= committed, floor.term <= disk.hardState.term
            else {
                throw Violation(
                    "store-floor",
                    "a round of \(id) says that \(member) holds \(floor.index) and knows term \(floor.term); its disk ends at "
                        + "\(disk.lastIndex) in term \(disk.hardState.term), and \(committed) are committed")
            }
        }
    }
}
