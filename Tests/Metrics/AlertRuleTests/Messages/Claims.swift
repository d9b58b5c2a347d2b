import StatusDocuments
import Testing

/// Reads a chat message, and compares each claim with what has happened. A line that it cannot read is a failure.
struct Claims {
    private let night: Night
    private let firing: [Night.Server]
    /// The targets with a resolved alert, and no firing one.
    private let ended: [Night.Server]
    /// Whether the alerts lack the annotations that only the cluster has.
    private let isBare: Bool
    private let context: Comment
    /// The targets that the next lines are about.
    private var subjects: [Night.Server] = []
    private var (toldDown, toldEnded): (Int, Int) = (0, 0)

    private static let causes: [String: (words: String, advice: String)] = [
        "silent": ("the probe timed out", "Check the machine and the network, including a shared uplink of the probers."),
        "refused": ("connection refused", "Start the service."),
        "status 503": ("it responds with status 503", "The log of the service says why."),
        "no HTTP": ("its response is not HTTP", "Check the address in the list."),
    ]
    static let reasons: [String] = causes.keys.sorted()

    /// - Returns: the message.
    static func check(_ items: [ChatMessage.Item], in night: Night, isBare: Bool) throws -> ChatMessage {
        let message: ChatMessage = try ChatMessage(isBare ? items.map(\.bare) : items)
        var claims: Claims = Claims(items, night, isBare: isBare, context: "at \(night.now) s:\n\(message.words.joined(separator: "\n"))")
        let isMost: Bool = items.contains { $0.isFiring && $0.labels["member"] == nil }
        try claims.read(title: message.title, isAlone: items.count == 1)
        for line in message.words.dropFirst() { try claims.read(line) }
        #expect(claims.toldDown == (isMost ? 0 : claims.firing.count) && claims.toldEnded == claims.ended.count, claims.context)
        return message
    }

    private init(_ items: [ChatMessage.Item], _ night: Night, isBare: Bool, context: Comment) {
        func has(_ server: Night.Server, firing: Bool) -> Bool {
            items.contains { $0.labels["member"] == server.name && $0.isFiring == firing }
        }
        firing = night.servers.filter { has($0, firing: true) }
        ended = night.servers.filter { has($0, firing: false) && !has($0, firing: true) }
        (self.night, self.isBare, self.context) = (night, isBare, context)
    }

    private func expect(_ claim: Bool, sourceLocation: SourceLocation = #_sourceLocation) {
        #expect(claim, context, sourceLocation: sourceLocation)
    }

    private mutating func read(title: String, isAlone: Bool) throws {
        if let match = title.wholeMatch(of: #/(\d+) targets are down(?:: |, (\d+) of them in )(.*)/#) {
            expect(Int(match.1) == firing.count)
            if match.3.hasPrefix("t") { return expect(try listed(match.3, among: firing) == firing.count) }
            let labels: [Substring] = match.3.split(separator: ", ")
            expect(!isBare && labels.allSatisfy { isMostlyDown($0) })
            let explained: Int = firing.count { server in labels.contains { has(server, $0) } }
            expect(explained >= Int(match.2 ?? match.1) ?? .max && 2 * explained > firing.count)
        } else if let match = title.wholeMatch(of: #/(t\d\d) at \S+ is down: (.*)/#) {
            (subjects, toldDown) = (firing, 1)
            expect(firing.map(\.name) == [String(match.1)] && cause(of: firing[0])?.words == String(match.2))
        } else if let match = title.wholeMatch(of: #/(\d+) targets (recovered|are in maintenance, but still down|were removed)(?:: (.*))?/#)
        {
            let outcome: String = match.2 == "recovered" ? "Recovered" : match.2 == "were removed" ? "Removed" : "In maintenance"
            expect(firing.isEmpty && Int(match.1) == ended.count && ended.allSatisfy { fits($0, outcome) })
            if let label = match.3 { expect(ended.allSatisfy { has($0, label) }) }
        } else if let match = title.wholeMatch(of: #/(\d+) targets: ((?:\d+ (?:recovered|in maintenance|removed)(?:, )?)+)/#) {
            let parts = match.2.matches(of: #/(\d+) (\w)([^,]+)/#).map { (count: Int($0.1) ?? 0, outcome: $0.2.uppercased() + $0.3) }
            expect(firing.isEmpty && Int(match.1) == ended.count && parts.map(\.count).reduce(0, +) == ended.count)
            for part in parts { expect(ended.count { fits($0, part.outcome) } >= part.count) }
        } else if let match = title.wholeMatch(of: #/Resolved: the alerts of (\d+) targets(?:: (.*))?/#) {
            expect(firing.isEmpty && Int(match.1) == ended.count)
        } else if let match = title.wholeMatch(of: #/(\d+) of \d+ targets of cluster c are down/#) {
            expect(Int(match.1) == night.servers.count(where: \.isDown))
        } else {
            expect(firing.isEmpty && ended.count <= 1)
            if title.hasPrefix("Resolved: ") { toldEnded = ended.count } else { try read(title) }
            if !isAlone { toldEnded = 0 }
            subjects = ended
        }
    }

    private mutating func read(_ line: String) throws {
        if let match = line.wholeMatch(of: #/(t\d\d) at \S+ is down: (.*), since (.*)/#) {
            let server: Night.Server = try server(match.1, among: firing)
            (subjects, toldDown) = ([server], toldDown + 1)
            expect(server.isDown && cause(of: server)?.words == String(match.2) && isStart(match.3, of: server))
        } else if line.wholeMatch(of: #/(t\d\d, )+t\d\d( and \d+ more)?/#) != nil {
            let first: Night.Server = try server(line.prefix(3), among: firing)
            subjects = firing.filter { $0.reason == first.reason }
            toldDown += subjects.count
            expect(try listed(line[...], among: subjects) == subjects.count && subjects.allSatisfy(\.isDown))
        } else if let match = line.wholeMatch(of: #/Cause: (.*)/#) {
            expect(subjects.allSatisfy { cause(of: $0)?.words == String(match.1) })
        } else if let match = line.wholeMatch(of: #/Down since (.*)/#) {
            expect(subjects.allSatisfy { isStart(match.1, of: $0) })
        } else if let match = line.wholeMatch(of: #/The first is down since (.*), the last since (.*)/#) {
            let starts: [String] = subjects.map { Night.time($0.since) }
            expect(subjects.contains { isStart(match.1, of: $0) } && subjects.contains { isStart(match.2, of: $0) })
            expect(isBare || (starts.min() == String(match.1) && starts.max() == String(match.2)))
        } else if Self.causes.values.contains(where: { $0.advice == line }) {
            expect(subjects.allSatisfy { cause(of: $0)?.advice == line })
        } else if let match = line.wholeMatch(of: #/(All|More than half of the) (\d+) targets in (.*) are down\./#) {
            let members: [Night.Server] = night.servers.filter { $0.isListed && has($0, match.3) }
            expect(!isBare && Int(match.2) == members.count && isMostlyDown(match.3) && (match.1 != "All" || members.allSatisfy(\.isDown)))
        } else if let match = line.wholeMatch(of: #/(?:Shared l|L)abels: (.*)/#) {
            expect(match.1.split(separator: ", ").allSatisfy { label in firing.allSatisfy { has($0, label) } })
        } else if let match = line.wholeMatch(of: #/(\d+) of \d+ targets (?:is|are) still down/#) {
            expect(Int(match.1) ?? 0 > 0)
        } else if !["A common cause is likely", "First causes: ", "All targets are up"].contains(where: line.hasPrefix) {
            try read(ending: line)
        }
    }

    private mutating func read(ending line: String) throws {
        if let match = line.wholeMatch(of: #/(t\d\d) recovered after (.*?)(?:, at (.*))?/#) {
            let outages: [(start: Int, end: Int, reason: String)] = try server(match.1, among: ended).outages
            toldEnded += 1
            expect(outages.contains { span($0.end - $0.start) == match.2 && (match.3 == nil || match.3 == Night.time($0.end)[...]) })
        } else if let match = line.wholeMatch(of: #/(t\d\d) (is in maintenance, but still down|was removed from the targets)/#) {
            toldEnded += 1
            expect(fits(try server(match.1, among: ended), match.2.hasPrefix("is") ? "In maintenance" : "Removed"))
        } else if let match = line.wholeMatch(of: #/(Recovered|In maintenance|Removed|Resolved)(.*): (t\d\d.*)/#) {
            let fitting: [Night.Server] = ended.filter { fits($0, String(match.1)) }
            toldEnded += try listed(match.3, among: fitting)
            guard match.1 == "Recovered" else { return }
            let times = try #require(match.2.wholeMatch(of: #/ after (.*?)(?: to (.*))?, by (.*)/#), context)
            let outages: [(start: Int, end: Int, reason: String)] = fitting.flatMap(\.outages)
            expect([times.1, times.2 ?? times.1].allSatisfy { words in outages.contains { span($0.end - $0.start) == words } })
            expect(outages.contains { Night.time($0.end) == times.3 })
        } else if let match = line.wholeMatch(of: #/Went down at (.* UTC)(?:: (.*))?/#), let server = subjects.first {
            let starts: [(Int, String?)] = server.outages.map { ($0.start, $0.reason) } + [(server.since, server.reason)]
            expect(isBare || starts.contains { Night.time($0) == match.1 && Self.causes[$1 ?? ""]?.words[...] == match.2 })
        } else if let match = line.wholeMatch(of: #/Came back at (.*)/#), let server = subjects.first {
            expect(server.outages.contains { Night.time($0.end) == match.1 })
        } else {
            Issue.record("\(line) is no known claim, \(context)")
        }
    }

    /// An update can leave after the next change, so a recovery of the last minute counts.
    private func fits(_ server: Night.Server, _ outcome: String) -> Bool {
        switch outcome {
        case "Recovered": !isBare && server.outages.contains { $0.end >= night.now - 60 }
        case "In maintenance": !isBare && server.isInMaintenance
        case "Removed": !isBare && !server.isListed
        default: isBare
        }
    }

    /// Without the cluster's annotations, the start of a mass failure stands for those of its targets.
    private func isStart(_ time: Substring, of server: Night.Server) -> Bool {
        time == Night.time(server.since) || (isBare && night.wasMostDown && time == Night.time(server.incident ?? 0))
    }

    private func cause(of server: Night.Server) -> (words: String, advice: String)? { server.reason.flatMap { Self.causes[$0] } }

    private func span(_ seconds: Int) -> Substring { Words.span(seconds: Double(seconds))[...] }

    private func has(_ server: Night.Server, _ label: Substring) -> Bool { server.labels.contains { "\($0) \($1)" == label } }

    private func isMostlyDown(_ label: Substring) -> Bool {
        let members: [Night.Server] = night.servers.filter { $0.isListed && has($0, label) }
        return 2 * members.count(where: \.isDown) > members.count
    }

    private func server(_ name: Substring, among servers: [Night.Server]) throws -> Night.Server {
        try #require(servers.first { $0.name == name }, context)
    }

    /// How many targets a list such as `t01, t02 and 3 more` stands for.
    private func listed(_ text: Substring, among servers: [Night.Server]) throws -> Int {
        let names: [Night.Server] = try text.matches(of: #/t\d\d/#).map { try server($0.0, among: servers) }
        return names.count + (text.firstMatch(of: #/and (\d+) more/#).flatMap { Int($0.1) } ?? 0)
    }
}
