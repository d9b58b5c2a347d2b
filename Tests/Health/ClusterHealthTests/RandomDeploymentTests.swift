import RaftCore
import Testing

@testable import ClusterHealth

/// Versions of a list reach the members late or never, members stop, and their commands arrive late, twice or never. The oracle knows only
/// what each member's files have said, and what the active list is.
@Suite struct RandomDeploymentTests {
    /// The characters of a list by their target's name.
    private typealias Names = [String: Character]

    private struct Run {
        var site: Deployment
        var random: RandomSource
        var versions: [String] = ["abc"]
        /// The version in each member's files, and the contents that each member has read.
        var deployed: [Int]
        var read: [[String]]
        var inFlight: [(member: Int, file: String, edit: ListEdit)] = []
        var unused = Array("defghijklmnopqrs")
        var hotfixes = Array("uvwxy")
        var story: [String] = []
        /// The names that an operator's rollback has removed.
        var rolledBack: Set<String> = []
        /// Whether somebody else has changed the list since each member's last look.
        var hasMissedChange: [Bool]
        /// Whether each member's files are still an edit that it has found at a start, after such a change.
        var isLate: [Bool]

        init(seed: UInt64) throws {
            random = RandomSource(seed: seed)
            let members = seed % 4 == 0 ? 5 : 3
            site = try Deployment(members: members)
            deployed = Array(repeating: 0, count: members)
            read = Array(repeating: ["abc"], count: members)
            hasMissedChange = Array(repeating: false, count: members)
            isLate = hasMissedChange
        }

        mutating func number(below bound: Int) -> Int { Int(random.number(below: UInt64(bound))) }

        func names(_ text: String) -> Names { Names(uniqueKeysWithValues: text.map { ($0.lowercased(), $0) }) }

        mutating func writeVersion() {
            var text = Array(versions[versions.count - 1])
            let position = number(below: max(1, text.count))
            switch text.isEmpty ? 0 : number(below: 6) {
            case 0, 1: if unused.count > 1 { text.append(unused.removeFirst()) }
            case 2: text.remove(at: position)
            case 3: text[position] = Character(text[position].isUppercase ? text[position].lowercased() : text[position].uppercased())
            case 4: text = text.map { ["a": "1", "b": "2", "1": "a"][$0] ?? $0 }
            default: text = Array(versions[number(below: versions.count)])
            }
            versions.append(Deployment.text(Deployment.list(String(text)).targets))
        }

        mutating func deploy(_ version: Int, to member: Int) {
            deployed[member] = version
            site.machines[member].file = FileReading(Deployment.list(versions[version]))
            story.append("\(member) gets \(versions[version])")
        }

        mutating func look(_ member: Int) {
            guard site.machines[member].isRunning else { return }
            let file = versions[deployed[member]]
            if read[member].last != file {
                read[member].append(file)
                let isReported = site.cluster.view.targetSet.files[site.cluster.voters[member]] == Deployment.list(file).digest
                isLate[member] = site.machines[member].decision == nil && hasMissedChange[member] && !isReported
            }
            hasMissedChange[member] = false
            if let edit = site.decide(member) { inFlight.append((member, file, edit)) }
        }

        /// Lets the leader take a command, and checks each target that leaves, changes or comes.
        mutating func deliver(_ command: (member: Int, file: String, edit: ListEdit)) throws {
            let before = site.active
            try site.send(command.edit)
            guard site.active != before else { return }
            story.append("\(command.member) makes \(site.active)")
            for member in read.indices { hasMissedChange[member] = member != command.member }
            let (old, new, file) = (names(before), names(site.active), names(command.file))
            let own = read[command.member]
            let isShared = read.indices.contains { $0 != command.member && read[$0].contains(command.file) }
            for (name, target) in old where new[name] != target {
                try #require(!isLate[command.member], "an edit found at a start has decided about \(name): \(story)")
                try #require(new[name] == file[name], "\(name) is not as the file has it: \(story)")
                try #require(own.contains { names($0)[name] != file[name] }, "no edit has touched \(name): \(story)")
                try #require(own.contains(before) || isShared, "one old copy has decided about \(name): \(story)")
            }
            for (name, target) in new where old[name] == nil { try #require(file[name] == target, "\(name) is invented: \(story)") }
        }

        mutating func settle() throws {
            for _ in 0..<20 {
                for member in read.indices { look(member) }
                if inFlight.isEmpty { return }
                while let command = inFlight.popLast() { try deliver(command) }
            }
            Issue.record("the members keep sending: \(story)")
        }

        /// A running member's target is monitored if no version has dropped it, whatever the other members have.
        func checkNewTargets() throws {
            let active = names(site.active)
            let history = versions.map(names)
            for member in read.indices where site.machines[member].isRunning {
                for name in history[deployed[member]].keys where !"12".contains(name) && !rolledBack.contains(name) {
                    let wasDropped = history.drop { $0[name] == nil }.contains { $0[name] == nil }
                    try #require(wasDropped || active[name] != nil, "\(name) is not monitored: \(story)")
                }
            }
        }

        mutating func apply(_ text: String) {
            let before = site.active
            rolledBack.formUnion(names(before).keys.filter { names(text)[$0] == nil })
            site.cluster.pass(seconds: 1)
            site.cluster.put(Deployment.list(text), from: "m1")
            if site.active != before { hasMissedChange = read.map { _ in true } }
            story.append("an operator makes \(site.active)")
        }

        /// A new version reaches all machines, and an operator goes back to the list from before.
        mutating func rollBack() throws {
            let before = site.active
            writeVersion()
            for member in read.indices { deploy(versions.count - 1, to: member) }
            try settle()
            apply(before)
        }

        mutating func step(withHotfixes: Bool, withRollbacks: Bool) throws {
            let member = number(below: read.count)
            switch number(below: 12) {
            case 0, 1: writeVersion()
            case 2, 3, 4:
                deploy(deployed[member] + number(below: versions.count - deployed[member]), to: member)
                look(member)
            case 5: look(member)
            case 6, 7:
                guard !inFlight.isEmpty else { return }
                let position = number(below: inFlight.count)
                let fate = number(below: 4)
                if fate != 0 { try deliver(inFlight[position]) }
                if fate != 1 { inFlight.remove(at: position) }
            case 8:
                let runs = site.machines[member].isRunning
                if runs { try site.stop(member) } else { site.machines[member].isRunning = true }
                story.append("\(member) \(runs ? "stops" : "starts")")
            case 9 where withHotfixes && !hotfixes.isEmpty:
                let text = site.active + [hotfixes.removeFirst()]
                apply(text)
            case 10 where withRollbacks: try rollBack()
            default:
                try settle()
                try checkNewTargets()
            }
        }
    }

    @Test(arguments: 0..<5) func `a new target is monitored, and one leaves only by an edit`(batch: UInt64) throws {
        for seed in batch * 40..<batch * 40 + 40 {
            var run = try Run(seed: seed)
            for _ in 0..<50 { try run.step(withHotfixes: seed % 2 == 0, withRollbacks: batch >= 3) }
            let hasDeadMember = seed % 3 == 0
            if hasDeadMember { try run.site.stop(0) }
            let survivors = run.read.indices.dropFirst(hasDeadMember ? 1 : 0)
            for member in survivors { run.site.machines[member].isRunning = true }
            try run.settle()
            run.versions.append(run.versions[run.versions.count - 1] + "t")
            for member in survivors {
                run.deploy(run.versions.count - 1, to: member)
                if run.number(below: 2) == 0 { try run.settle() }
            }
            try run.settle()
            let wanted = run.names(run.versions[run.versions.count - 1] + "uvwxy".filter { !run.hotfixes.contains($0) })
            let active = run.names(run.site.active)
            // What only the dead member has read stays, because no edit of the others has removed it. So does what a rollback restores.
            let isRight = hasDeadMember || batch >= 3 ? wanted.keys.allSatisfy { active[$0] != nil } : active == wanted
            try #require(isRight, "seed \(seed) ends with \(run.site.active): \(run.story)")
            #expect(run.site.held.allSatisfy { $0.isEmpty }, "seed \(seed): \(run.story)")
        }
    }
}
