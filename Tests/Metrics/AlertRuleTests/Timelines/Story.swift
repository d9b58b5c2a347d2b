import Findings
import Testing

/// A timeline as text. `Tests/Metrics/RuleStories/README.md` has the format.
struct Story {
    private(set) var timeline: Timeline
    private(set) var interval: Int = 15
    /// While the Prometheus that evaluates the rules does not run.
    private(set) var absence: Range<Int>?
    /// Each is the words of a line.
    private var expectations: [[String]] = []

    init(_ text: String) throws {
        let lines: [[String]] = text.split(separator: "\n").filter { !$0.hasPrefix("#") }.map { $0.split(separator: " ").map(String.init) }
        timeline = Timeline("story", "", minutes: lines.first { $0.first == "minutes" }.flatMap { Int($0[1]) } ?? 10)
        for words in lines {
            let rest: [String] = Array(words.dropFirst())
            switch words.first {
            case "minutes": break
            case "scrape": interval = try #require(Int(rest[0]))
            case "away": absence = try #require(Int(rest[0]))..<(try #require(Int(rest[1])))
            case "cluster": timeline.worlds.append(World(voters: rest, id: "\(timeline.worlds.count)"))
            case "at":
                let change: @Sendable (inout World) -> Void = try Self.change(rest[1], Array(rest.dropFirst(2)))
                timeline.at(try #require(Int(rest[0])), world: timeline.worlds.count - 1, change)
            case "starts", "firing", "count": expectations.append(words)
            default: Issue.record("no such line: \(words)")
            }
        }
    }

    /// As `promql_expr_test` has them.
    func checks() throws -> [String] {
        let firing: String = #"ALERTS{alertstate="firing",alertname!="QuorumWatchdog"}"#
        let step: Int = Timeline.evaluationSeconds([timeline])
        return try expectations.flatMap { words -> [String] in
            if words[0] == "starts" {
                let starts: String = "count_over_time((\(firing) unless \(firing) offset \(step)s)[\(timeline.minutes)m:\(step)s])"
                return Self.check(starts, at: timeline.minutes * 60, alerts: words.dropFirst())
            }
            let seconds: Int = try #require(Int(words[1]))
            guard words[0] == "count" else { return Self.check(firing, at: seconds, alerts: words.dropFirst(2)) }
            let query: String = "count(\(words.dropFirst(3).joined(separator: " "))) or vector(0)"
            return ["      - {expr: '\(query)', eval_time: \(seconds)s, exp_samples: [{labels: '{}', value: \(words[2])}]}"]
        }
    }

    /// - Parameter alerts: such as `ServerDown/db`.
    private static func check(_ query: String, at seconds: Int, alerts: ArraySlice<String>) -> [String] {
        let samples: [String] = Set(alerts).sorted().map { alert in
            let parts: [Substring] = alert.split(separator: "/")
            let member: String = parts.count > 1 ? #",member="\#(parts[1])""# : ""
            return #"{labels: '{alertname="Quorum\#(parts[0])"\#(member)}', value: \#(alerts.count { $0 == alert })}"#
        }
        let all: String = samples.joined(separator: ", ")
        return ["      - {expr: 'sum by (alertname, member) (\(query))', eval_time: \(seconds)s, exp_samples: [\(all)]}"]
    }

    private static func change(_ verb: String, _ words: [String]) throws -> @Sendable (inout World) -> Void {
        let first: String = words.first ?? ""
        let number: Int = words.last.flatMap { Int($0) } ?? 0
        let pairs: [String: String] = Dictionary(
            words.map { $0.split(separator: "=").map(String.init) }.filter { $0.count == 2 }.map { ($0[0], $0[1]) }
        ) { $1 }
        let findings: [Finding] = words.compactMap { key in
            let parts: [String] = key.split(separator: ":", maxSplits: 1).map(String.init)
            return FindingKind(rawValue: parts[0]).map { Finding($0, of: parts.dropFirst().first ?? "") }
        }
        let changes: [String: @Sendable (inout World) -> Void] = [
            "up": { $0.servers.set(.up, words) },
            "down": {
                $0.servers.set(World.State(name: "down", up: 0, reason: pairs["reason"] ?? "refused"), words.filter { !$0.contains("=") })
            },
            "unknown": { $0.servers.set(.unknown, words) },
            "maintenance": { $0.servers.set(.maintenance(up: 0), words) },
            "labels": { $0.servers.labels[first] = pairs },
            "title": { $0.servers.titles[first] = words.last },
            "warnings": { $0.servers.warnings[first] = Array(words.dropFirst()) },
            "flapping": { $0.servers.flapping = Set(words) },
            "blind": { $0.servers.isBlind = first == "yes" },
            "findings": { $0.findings = World.Findings(shown: findings, due: findings) },
            "shown-findings": { $0.findings = World.Findings(shown: findings) },
            "member-up": { $0.set(.up, first) },
            "member-down": { $0.set(.down, first) },
            "kill": { for name in words { $0.kill(name) } },
            "revive": { for name in words { $0.revive(name) } },
            "elect": { $0.elect(first, term: number) },
            "no-leader": { $0.loseLeader() },
            "metric": { $0.change { $0.further[first] = number } },
            "history": { $0.keepsDetails = true },
            "lacks": { $0.lacks = Set(words) },
            "id": { $0.id = first },
            "cluster-time": { $0.clusterAhead = number },
            "index": { $0.indexAhead = number },
            "job": { $0.job = first },
            "cluster-label": { $0.cluster = words.first },
            "node-labels": { $0.nodeLabels = words },
            "shared-labels": { $0.sharedLabels = pairs },
            "colliding-labels": { $0.sharedLabels = World.collidingLabels.filter { !words.contains($0.key) } },
            "honor-labels": { $0.honorsLabels = true },
            "replicas": { $0.replicaLabel = words.first },
            "federated": { $0.marksStaleness = false },
            "samples": { $0.storesSamples = first == "yes" },
            "in-parts": { $0.decisionDelay = number },
            "discovered": { $0.change { $0.isTarget = words.contains($0.name) } },
        ]
        return try #require(changes[verb], "no such change: \(verb)")
    }
}
