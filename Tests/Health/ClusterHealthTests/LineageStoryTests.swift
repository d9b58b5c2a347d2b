import RaftCore
import Testing

@testable import ClusterHealth

/// Random edits of a file, or of one to three servers. The story knows which entry is which, and the leader sees only lists.
@Suite struct LineageStoryTests {
    @Test(arguments: 1...120 as ClosedRange<UInt64>) func eachEntryOfAFileKeepsWhatIsItsOwn(seed: UInt64) throws {
        var story = Story(seed: seed, servers: "")
        for _ in 0..<10 { try story.edit() }
        // Two edits at once can be ambiguous, so only the pages are checked after them.
        if seed.isMultiple(of: 4) { try story.editTwice() } else { story.checkPlans() }
        story.checkPages()
    }

    @Test(arguments: 1...60 as ClosedRange<UInt64>) func eachImportedEntryKeepsWhatIsItsOwn(seed: UInt64) throws {
        var story = Story(seed: seed, servers: String("abc".prefix(Int(seed % 3) + 1)))
        for _ in 0..<7 { try story.edit() }
        story.checkPlans()
        story.checkPages()
    }
}

private struct Story {
    private var leader = PlanningLeader()
    private var random: RandomSource
    /// Empty for a file.
    private let servers: [Character]
    private var entries: [Entry] = []
    /// What each server lists.
    private var deployed: [Character: [Entry]] = [:]
    private var count = 0
    private var log: [String] = []

    private struct Entry {
        /// Also the reason of its maintenance and its plan.
        let id: String
        var module: String
        /// No two entries ever have the same team, so a name that returns belongs to another owner.
        var team: String
        let servers: [Character]
        var name: String?
        var historyStart: Int64?
        var isMaintained = false
        var isPlanned = false
    }

    private static let planStart: Int64 = 10_000

    init(seed: UInt64, servers: String) {
        random = RandomSource(seed: seed)
        self.servers = Array(servers)
    }

    mutating func edit() throws {
        let before = entries
        change()
        if servers.count > 1, number(below: 4) == 0 {
            log.append("rolled back")
            try deploy(to: [servers[number(below: servers.count)]], isSettled: false)
            entries = before
        }
        try deploy(to: servers.map { ($0, number(below: 100)) }.sorted { $0.1 < $1.1 }.map(\.0))
        checkEntries()
        guard !entries.isEmpty else { return }
        let index = number(below: entries.count)
        guard let name = entries[index].name else { return }
        if number(below: 2) == 0 {
            entries[index].isMaintained = true
            try leader.take(.maintain([name], Membership.Maintenance(endMilliseconds: 9_000_000, reason: entries[index].id)))
        } else {
            entries[index].isPlanned = true
            try leader.plan(name, reason: entries[index].id, from: Self.planStart)
        }
    }

    mutating func editTwice() throws {
        change()
        change()
        try deploy(to: [])
    }

    mutating func checkPlans() {
        leader.reach(Double(Self.planStart + 1))
        for entry in entries { #expect(entry.name.flatMap { leader.reasons[$0] } == (entry.isPlanned ? entry.id : nil), "\(log)") }
    }

    /// After all maintenance, the address goes down.
    mutating func checkPages() {
        leader.reach(Double(2 * Self.planStart))
        for minute in UInt64(0)..<5 {
            let time = ClusterTime(milliseconds: leader.time.milliseconds + minute * 60_000)
            let wall = WallTime(milliseconds: leader.wall.milliseconds + Int64(minute) * 60_000)
            let rows = leader.view.targetSet.rows
            var round = HealthRound(clusterTime: time, wallTime: wall, ruleVersion: 0, settings: VerdictSettings())
            var outages = OutageRound(after: leader.view, holds: PageHolds(), reports: [], at: time)
            outages.responded = OpenOutages(undecided: leader.view).targets.filter(\.details.awaitsProbes).map { rows[$0.position].id }
            round.outages = outages
            let verdicts = rows.map { TargetVerdict(target: $0.id, problem: .refused, probers: 7) }
            if minute == 0 { round.targetSet = TargetSetRound(fit: 7, verdicts: verdicts) }
            _ = leader.view.apply(round)
        }
        let paged = OpenOutages(undecided: leader.view).targets.compactMap(\.details.page?.subject).filter { $0.address == "db" }
        #expect(paged.compactMap { $0.label("team") }.sorted() == entries.map(\.team).sorted(), "\(log)")
    }

    private mutating func number(below limit: Int) -> Int { Int(random.number(below: UInt64(limit))) }

    private mutating func change() {
        count += 1
        let index = number(below: max(1, entries.count))
        switch entries.isEmpty ? 0 : number(below: servers.isEmpty ? 6 : 5) {
        case 0, 1:
            let own = servers.count > 1 && number(below: 2) == 0 ? [servers[number(below: servers.count)]] : servers
            let module = servers.isEmpty ? ["icmp", "ssh"][number(below: 2)] : "icmp"
            let position = number(below: entries.count + 1)
            entries.insert(Entry(id: "entry\(count)", module: module, team: "team\(count)", servers: own), at: position)
        case 2: entries.remove(at: index)
        case 3:
            let moved = entries.remove(at: index)
            entries.insert(moved, at: 0)
        case 4: entries[index].team = "team\(count)"
        default: entries[index].module = "module\(count)"
        }
        log.append(entries.map { "\($0.id) \($0.module) \($0.team) \(String($0.servers))" }.joined(separator: ", "))
    }

    /// - Parameter isSettled: whether enough polls follow to remove what no server lists.
    private mutating func deploy(to some: [Character], isSettled: Bool = true) throws {
        leader.reach(Double(leader.wall.milliseconds) / 1_000 + 1)
        guard !servers.isEmpty else { return try leader.take(.apply(file, at: "a")) }
        for server in some {
            deployed[server] = entries.filter { $0.servers.contains(server) }
            for _ in 0..<1 + number(below: 2) { try pollAll() }
        }
        if isSettled { for _ in 0..<3 { try pollAll() } }
    }

    private mutating func pollAll() throws {
        for server in servers {
            let listed = deployed[server] ?? []
            // Each entry's job lists another address too, because the targets of a job that vanishes stay for ten minutes.
            let polled =
                listed.enumerated().map { PolledEntry(address: "db", team: $1.team, job: $1.id, minutes: $0 + 1) }
                + (0...count).map { PolledEntry(address: "own\($0)", team: "own", job: "entry\($0)", minutes: 1) }
            try leader.poll(entries: polled, at: server)
            let teams = zip(leader.view.targetSet.rows, leader.view.targetSet.targets).filter { !$0.0.isMissing }.map { $0.1.label("team") }
            #expect(listed.allSatisfy { teams.contains($0.team) }, "\(log)")
        }
    }

    /// The names that the manual describes.
    private var file: TargetList {
        TargetList(
            entries.enumerated().map { index, entry in
                let isRepeated = entries[..<index].contains { $0.module == entry.module }
                let name = "db" + (entry.module == entries[0].module ? "" : "#" + entry.module) + (isRepeated ? "#" + entry.team : "")
                var target = Target(name: name, address: "db", labels: [Target.Label(name: "team", value: entry.team)])
                target.module = entry.module
                return target
            })
    }

    private mutating func checkEntries() {
        let targets = leader.view.targetSet.targets.filter { $0.address == "db" }
        #expect(targets.count == entries.count, "\(log)")
        let others = entries.compactMap(\.historyStart)
        for (index, entry) in entries.enumerated() {
            guard let name = targets.first(where: { $0.label("team") == entry.team })?.name else {
                Issue.record("\(entry.id) has no target: \(log)")
                continue
            }
            let start = leader.historyStart(of: name)
            // A new entry may get the history that its name had, but none of an entry that is still there.
            #expect(entry.historyStart.map { $0 == start } ?? !others.contains { $0 == start }, "\(entry.id): \(log)")
            #expect(leader.reasons[name] == (entry.isMaintained ? entry.id : nil), "\(entry.id): \(log)")
            if !servers.isEmpty, let former = entry.name {
                #expect(name == (former == "db#icmp" ? former : "db#icmp#" + entry.team), "\(entry.id): \(log)")
            }
            entries[index].name = name
            entries[index].historyStart = start
        }
    }
}
