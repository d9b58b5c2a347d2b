import Foundation
import RaftCore

@testable import ClusterHealth

/// Members with target files, whose `FileMemory` decides and whose leader carries that out.
///
/// A list is written with one character for each target. A capital letter is the small one's target with another label, and the digits
/// from 1 on are the targets from `a` on under another name.
struct Deployment {
    var cluster: TargetSetFixture
    var machines: [Machine]
    var maximumTargets: Int = TargetList.maximumTargets

    struct Machine {
        var file: FileReading?
        var memory: FileMemory = FileMemory()
        var isRunning: Bool = true
        var decision: FileMemory.Decision?
        var decided: (file: FileReading, situation: FileSituation)?
    }

    /// All members have read `files`, which is the active list.
    init(_ files: String = "abc", members: Int = 3, withFiles: Int = .max) throws {
        cluster = TargetSetFixture(voters: members, list: Self.list(files))
        machines = (0..<members).map { Machine(file: $0 < withFiles ? FileReading(Self.list(files)) : nil) }
        try settle()
    }

    static func list(_ text: String) -> TargetList {
        TargetList(
            text.map { letter in
                let host = letter.wholeNumberValue.map { String(Array("abcdefghi")[$0 - 1]) } ?? letter.lowercased()
                return TargetSetFixture.target(letter.lowercased(), rack: letter.isUppercase ? "R" : "r", address: host + ":80")
            })
    }

    static func text(_ targets: [Target]) -> String {
        targets.sorted { $0.name < $1.name }.map { $0.labels.last?.value == "R" ? $0.name.uppercased() : $0.name }.joined()
    }

    var active: String { Self.text(cluster.view.targetSet.listedTargets) }

    /// What each member holds, such as `-a ~b +c`.
    var held: [String] {
        machines.map { machine in
            guard let held = machine.decision?.held else { return "" }
            return (held.removed.map { "-" + $0 } + held.changed.map { "~" + $0 } + held.added.map { "+" + $0 }).joined(separator: " ")
        }
    }

    /// Gives the members this content, one after the other.
    mutating func write(_ text: String, to members: Int...) throws { try write(FileReading(Self.list(text)), to: members) }

    mutating func write(_ reading: FileReading, to members: [Int]) throws {
        for member in members {
            machines[member].file = reading
            try settle()
        }
    }

    mutating func apply(_ text: String) throws {
        cluster.pass(seconds: 1)
        cluster.put(Self.list(text), from: "m1")
        try settle()
    }

    mutating func importTargets(_ text: String) {
        var change = TargetSetChange()
        change.added = Self.list(text).targets
        cluster.apply(TargetSetRound(change: change))
        change = TargetSetChange()
        change.listings = text.map { TargetSetChange.Listed(target: cluster.id(String($0)), listing: TargetListing(sources: 1)) }
        cluster.apply(TargetSetRound(change: change))
    }

    mutating func stop(_ member: Int) throws {
        machines[member].isRunning = false
        machines[member].decision = nil
        machines[member].memory = try JSONDecoder().decode(FileMemory.self, from: JSONEncoder().encode(machines[member].memory))
    }

    mutating func start(_ member: Int) throws {
        machines[member].isRunning = true
        try settle()
    }

    /// Lets the running members decide and send, until none has anything to send.
    mutating func settle() throws {
        for _ in 0..<10 {
            var isQuiet = true
            for member in machines.indices {
                guard let edit = decide(member) else { continue }
                isQuiet = false
                try send(edit)
            }
            if isQuiet { return }
        }
        throw TargetSetRefusal.tooMany
    }

    mutating func decide(_ member: Int) -> ListEdit? {
        guard machines[member].isRunning, let file = machines[member].file else { return nil }
        var view = cluster.view
        for (id, machine) in zip(cluster.voters, machines) {
            var sample = HealthSample(measuredAt: WallTime(milliseconds: 1), version: "")
            sample.setup.hasTargetFiles = machine.file != nil
            view.rows[id]?.sample = sample
            view.rows[id]?.isUp = machine.isRunning
            view.rows[id]?.reachableSince = nil
        }
        var situation = FileSituation(of: cluster.voters[member], in: view)
        situation.maximumTargets = maximumTargets
        if let decision = machines[member].decision, let decided = machines[member].decided, decided == (file, situation) {
            return decision.edit
        }
        machines[member].decided = (file, situation)
        let decision = machines[member].memory.decide(about: file, situation, view.targetSet)
        machines[member].decision = decision
        return decision.edit
    }

    mutating func send(_ edit: ListEdit) throws {
        cluster.pass(seconds: 1)
        try cluster.change(.edit(edit))
    }
}
