import ClusterHealth
import NodeReplica
import RaftCore
import ScenarioFiles
import WireFormat

extension Story {
    /// - Returns: whether there is such a command.
    mutating func carryOut(_ words: inout ScenarioWords) throws(ScenarioWords.ParseError) -> Bool {
        switch words.verb {
        case "run":
            let duration = try words.duration()
            try act { (simulator) throws(Violation) in try simulator.pass(duration) }
        case "kill", "power-off", "start", "stop", "freeze", "thaw", "wipe", "move", "restore", "copy":
            try change(words.verb, try machine(&words))
        case "cut":
            let (one, others) = (try machine(&words), try machines(&words))
            try act { (simulator) in
                let all = others.isEmpty ? simulator.machines.indices.filter { $0 != one } : others
                let fault = ActiveFault(kind: .isolate, pairs: simulator.pairs([one], all), slots: [one] + all)
                simulator.begin(fault, for: Simulator.forGood)
            }
        case "heal":
            try act { (simulator) throws(Violation) in
                for number in simulator.activeFaults.keys.sorted() { try simulator.endFault(number) }
                for slot in simulator.machines.indices where simulator.machines[slot].diskStalledUntil > simulator.now {
                    simulator.machines[slot].diskStalledUntil = simulator.now
                    simulator.heap.push(.written(slot: slot, boot: simulator.machines[slot].boot), at: simulator.now)
                }
            }
        case "disk": try disk(&words)
        case "backup": try act { (simulator) in simulator.copyStores() }
        case "wall-clock":
            let (slot, jump) = (try machine(&words), try words.duration())
            try act { (simulator) in
                simulator.machines[slot].clock.jumpWall(byMilliseconds: jump.wholeNanoseconds / RunPlan.millisecond)
            }
        case "scrape":
            let slot = try machine(&words)
            try act { (simulator) throws(Violation) in try simulator.scrapeInStory(slot) }
        case "ask": try ask(&words)
        case "servers": try servers(&words)
        case "source": try source(&words)
        default: return false
        }
        return true
    }

    // MARK: Machines

    private func machine(_ words: inout ScenarioWords) throws(ScenarioWords.ParseError) -> Int {
        let word = words.word()
        guard let slot = simulator?.machines.firstIndex(where: { $0.name == word }) else {
            throw ScenarioWords.ParseError("\(words.verb): there is no machine \(word ?? "without a name")")
        }
        return slot
    }

    private func machines(_ words: inout ScenarioWords) throws(ScenarioWords.ParseError) -> [Int] {
        var names = ScenarioWords(([words.verb] + words.words()).joined(separator: " "))
        var slots: [Int] = []
        while let name = names.word() {
            var single = ScenarioWords("\(words.verb) \(name)")
            slots.append(try machine(&single))
        }
        return slots
    }

    private mutating func change(_ verb: String, _ slot: Int) throws(ScenarioWords.ParseError) {
        try act { (simulator) throws(Violation) in
            switch verb {
            case "kill": try simulator.endProcess(slot, .crash)
            case "power-off": try simulator.endProcess(slot, .powerLoss, answersDials: false)
            case "start":
                let isNew = simulator.machines[slot].state == .outside
                isNew ? try simulator.startEmpty(slot) : try simulator.restart(slot)
            case "stop": try simulator.stop(slot)
            case "freeze": simulator.freeze(slot, .pause, for: Simulator.forGood)
            case "thaw": try simulator.thaw(slot, simulator.machines[slot].boot)
            case "move": simulator.machines[slot].address = "new-\(simulator.machines[slot].name):1"
            case "restore": try simulator.putBack(slot)
            case "copy": try simulator.troubleNeighbourhood(.clone, slot, for: Simulator.forGood)
            default: try simulator.replaceDisk(slot)
            }
        }
    }

    private mutating func disk(_ words: inout ScenarioWords) throws(ScenarioWords.ParseError) {
        let (slot, state) = (try machine(&words), words.word() ?? "")
        guard let kind = ["stalls": FaultKind.diskStall, "is-slow": .diskSlow, "is-full": .diskFull][state] else {
            throw ScenarioWords.ParseError("a disk stalls, is-slow or is-full, and not \(state)")
        }
        try act { (simulator) in
            if kind == .diskStall { simulator.machines[slot].diskStalledUntil = simulator.now + Simulator.forGood }
            simulator.begin(ActiveFault(kind: kind, slots: [slot]), for: Simulator.forGood)
        }
    }

    // MARK: The operator

    private mutating func ask(_ words: inout ScenarioWords) throws(ScenarioWords.ParseError) {
        let (asked, verb) = (try machine(&words), words.word() ?? "")
        if verb == "look-up" {
            let slot = try machine(&words)
            return try act { (simulator) throws(Violation) in
                let lookup = NodeLookup(name: simulator.machines[slot].name, address: simulator.machines[slot].address)
                simulator.lastTicket += 1
                try simulator.feed(.lookup(lookup, replacing: nil, ticket: simulator.lastTicket), to: asked)
            }
        }
        if verb == "transfer" {
            let target = try machines(&words).first.flatMap { simulator?.machines[$0].identity.id }
            return try act { (simulator) throws(Violation) in
                try simulator.askInStory(.transferLeadership(target), .transfer, at: asked)
            }
        }
        let slot = try machine(&words)
        let (name, address) = (words.option("as"), words.option("at"))
        guard let simulator, let change = try change(verb, simulator, slot, &words).map({ $0.calling(name, at: address) }) else {
            throw ScenarioWords.ParseError("ask \(verb): no such command")
        }
        try act { (simulator) throws(Violation) in
            if case .replace(let old, let new) = change { simulator.checkers.ledger.configurations.mayReplace(old, with: new.id) }
            try simulator.askInStory(.changeMembership(change), .change(change), at: asked)
        }
    }

    private func change(
        _ verb: String, _ simulator: Simulator, _ slot: Int, _ words: inout ScenarioWords
    ) throws(ScenarioWords.ParseError) -> MembershipChange? {
        // A machine whose disk was replaced still is a member by the identifier of its former store.
        let members = simulator.checkers.ledger.configurations.committed.members
        let id = members.first { $0.name == simulator.machines[slot].name }?.id ?? simulator.machines[slot].identity.id
        switch verb {
        case "add": return .add(simulator.member(slot))
        case "promote": return .promote(id)
        case "demote": return .demote(id)
        case "remove": return .remove(id)
        case "replace": return .replace(id, with: simulator.member(try machine(&words)))
        case "take-back": return .maintain(id, nil)
        case "put-aside":
            let time = simulator.checkers.stateMachineSafety.view(at: simulator.newestApplied)?.clusterTime?.milliseconds ?? 0
            let end = time + UInt64(try words.duration().wholeNanoseconds / RunPlan.millisecond)
            return .maintain(id, Membership.Maintenance(endMilliseconds: end, reason: words.words().joined(separator: " ")))
        default: return nil
        }
    }

    // MARK: Targets

    private mutating func servers(_ words: inout ScenarioWords) throws(ScenarioWords.ParseError) {
        let verb = words.word() ?? ""
        switch verb {
        case "watch", "file", "put-aside", "take-back":
            let slot = try machine(&words)
            let duration = verb == "put-aside" ? try words.duration() : nil
            let names = words.words()
            try act { (simulator) throws(Violation) in
                switch verb {
                case "watch": try simulator.applyList(simulator.targets.writeList(of: names), at: slot)
                case "file":
                    simulator.targets.files[slot] = simulator.targets.writeList(of: names)
                    try simulator.readFile(slot)
                default: try simulator.setServersAside(names, for: duration?.wholeNanoseconds, at: slot)
                }
            }
        case "hide", "show":
            let slot = try machine(&words)
            let servers = try known(words.words())
            try act { (simulator) in
                for server in servers {
                    simulator.targets.cuts[slot * simulator.targets.servers.count + server] = verb == "hide" ? 1 : 0
                }
            }
        case "die", "refuse", "break", "return":
            let lastWords: [String: TargetProblem] = ["refuse": .refused, "break": TargetProblem(status: 500)]
            let servers = try known(words.words())
            try act { (simulator) in
                for server in servers {
                    simulator.targets.servers[server].faults = verb == "return" ? 0 : 1
                    simulator.targets.servers[server].lastWords = lastWords[verb]
                }
            }
        default: throw ScenarioWords.ParseError("servers \(verb): no such command")
        }
    }

    private mutating func source(_ words: inout ScenarioWords) throws(ScenarioWords.ParseError) {
        let (name, verb) = (words.word() ?? "", words.word() ?? "")
        guard ["lists", "fails", "drop"].contains(verb) else { throw ScenarioWords.ParseError("source \(verb): no such command") }
        let (slot, names) = (try machine(&words), words.words())
        try act { (simulator) throws(Violation) in
            guard verb != "drop" else { return try simulator.dropSource(name, at: slot) }
            let found = verb == "lists" ? simulator.targets.targets(named: names) : nil
            try simulator.poll(name, finding: found, every: .seconds(10), at: slot)
        }
    }

    private func known(_ names: [String]) throws(ScenarioWords.ParseError) -> [Int] {
        var servers: [Int] = []
        for name in names {
            guard let server = simulator?.targets.servers.indices.first(where: { TargetWorld.name(of: $0) == name }) else {
                throw ScenarioWords.ParseError("there is no server \(name)")
            }
            servers.append(server)
        }
        return servers
    }
}

extension MembershipChange {
    /// The same change, with another name or address for the newcomer.
    fileprivate func calling(_ name: String?, at address: String?) -> MembershipChange {
        func renamed(_ member: Membership.Member) -> Membership.Member {
            Membership.Member(
                id: member.id, name: name ?? member.name, role: member.role, address: address ?? member.address, webURL: member.webURL)
        }
        switch self {
        case .add(let member): return .add(renamed(member))
        case .replace(let old, let member): return .replace(old, with: renamed(member))
        case .promote, .demote, .remove, .relocate, .maintain: return self
        }
    }
}
