@testable import RaftCore

// What a seed draws, and what a run counts.

extension Chaos {
    /// Rates are chances in a thousand. Many are zero, so that some runs never see a kind of fault, and others hardly anything else.
    struct Plan {
        let voters, learners, outsiders, moves: Int
        /// For each message.
        let drop, duplicate, reorder: Int
        /// For each move.
        let propose, read, compact, change, transfer, replay, crash, blackout, restart, cut, hold, stall, repair, rumour, haste: Int
        /// For each move, that stores go back.
        let restore: Int
        /// For each election, change of members and first commit of a term.
        let ambush: Int
        let configuration: RaftConfiguration

        init(_ random: inout RandomSource) {
            func draw(_ values: Int...) -> Int { values[Int(random.number(below: UInt64(values.count)))] }
            voters = draw(1, 2, 3, 3, 3, 3, 4, 5, 5)
            learners = draw(0, 0, 1, 2)
            outsiders = draw(0, 1, 2)
            moves = draw(300, 1_000, 1_000, 3_000)
            drop = draw(0, 0, 20, 200)
            duplicate = draw(0, 0, 10, 100)
            reorder = draw(0, 50, 500)
            propose = draw(5, 30, 80)
            read = draw(0, 5, 30)
            compact = draw(0, 20, 100)
            change = draw(0, 0, 10, 60)
            transfer = draw(0, 0, 3, 20)
            replay = draw(0, 0, 20, 150)
            crash = draw(0, 0, 3, 15)
            blackout = draw(0, 0, 0, 2)
            restart = draw(20, 200)
            cut = draw(0, 3, 15)
            hold = draw(0, 0, 10)
            stall = draw(0, 5, 20)
            repair = draw(5, 15, 40)
            rumour = draw(0, 5, 30)
            haste = draw(0, 5, 50)
            restore = draw(0, 0, 3, 15)
            ambush = draw(0, 200, 700)
            configuration = raftConfiguration {
                $0.appendEntries = draw(1, 3, 1_024)
                $0.inflightMessages = draw(1, 3, 64)
                $0.inflightBytes = draw(50, 8 << 20)
                $0.tailEntries = draw(0, 0, 1, 4)
                $0.snapshotChunkBytes = draw(12, 24, 64)
                $0.snapshotChunksInFlight = draw(1, 4)
            }
        }
    }

    enum Event: Int, CaseIterable {
        case inputs, elections, commits, reads, truncations, compactions, installedSnapshots, changesOfMembers, transfers
        case crashes, lostWrites, cuts, drops, duplicates, replays, restores, powerCuts, healings, healingsBesideLeader, exits
    }

    /// What happened, so that runs which do nothing are noticed.
    struct Counts: CustomStringConvertible {
        private var numbers = Event.allCases.map { _ in 0 }

        subscript(event: Event) -> Int {
            get { numbers[event.rawValue] }
            set { numbers[event.rawValue] = newValue }
        }

        var missing: [Event] { Event.allCases.filter { self[$0] == 0 } }
        var description: String { Event.allCases.map { "\($0) \(self[$0])" }.joined(separator: ", ") }

        static func += (all: inout Counts, more: Counts) { all.numbers = zip(all.numbers, more.numbers).map(+) }
    }
}
