import ClusterHealth
import EventRecord
import RaftCore

/// Each node's events have each outage once, with its true times, also on a node that was absent or has restarted.
struct RecordChecks {
    enum Premise: CaseIterable {
        case caughtUpByEntries, caughtUpBySnapshot, appliedAgain
    }

    private struct Node {
        var story = ViewStory(node: "n", toldThrough: nil)
        /// How many entries it has applied.
        var applied = 0
        var isReplaying = false
        /// The time up to which its events were compared, and those that it had at that time.
        var compared: (through: Int64, lines: [String]) = (0, [])
    }

    private(set) var violations: [String] = []
    private(set) var reached: Set<Premise> = []
    private var nodes = [Node(), Node(), Node()]
    /// The views after the entries that the log still has.
    private var log: [ClusterHealthView] = []
    private var compacted = 0

    private static let keptEntries = 90

    mutating func append(_ view: ClusterHealthView) {
        log.append(view)
        if log.count > Self.keptEntries { (log, compacted) = (Array(log.dropFirst(30)), compacted + 30) }
    }

    /// It applies its log again.
    mutating func restart(_ node: Int) {
        guard nodes[node].applied > compacted + 1 else { return }
        nodes[node].story = ViewStory(node: "n", toldThrough: nodes[node].story.toldThrough)
        (nodes[node].applied, nodes[node].isReplaying) = (compacted, true)
        reached.insert(.appliedAgain)
    }

    mutating func catchUp(_ present: [Int], truth: [String: [StoryChecks.TrueOutage]]) {
        let (end, now) = (compacted + log.count, (log.last?.wallTime?.milliseconds ?? 0) - DeliverySimulation.epoch)
        for number in present {
            var node = nodes[number]
            let needsSnapshot = node.applied < compacted
            let events = ((needsSnapshot ? end - 1 : node.applied)..<end).flatMap {
                node.story.events(at: LogIndex(UInt64($0 + 1)), log[$0 - compacted], isReplay: node.isReplaying)
            }
            let told = events.flatMap(Self.lines).sorted()
            let happened = Self.lines(of: truth, since: node.compared.through).filter { !node.compared.lines.contains($0) }.sorted()
            if !happened.isEmpty, now - node.compared.through > 2_000 {
                reached.insert(needsSnapshot ? .caughtUpBySnapshot : .caughtUpByEntries)
            }
            let isRight = needsSnapshot ? told.isEmpty && (node.isReplaying || events.contains { $0.kind == .gap }) : told == happened
            if !isRight { violations.append("at \(now / 1_000) s: node \(number) records \(told), and the world has had \(happened)") }
            (node.applied, node.isReplaying, node.compared) = (end, false, (now, Self.lines(of: truth, since: now)))
            nodes[number] = node
        }
    }

    /// A failure in maintenance is no outage.
    private static func lines(of event: RecordedEvent) -> [String] {
        let at = event.at - DeliverySimulation.epoch
        if event.kind == .down, event.fields["maintenance"] == nil { return event.subjects.map { "\($0.prefix(2)) down at \(at)" } }
        guard event.kind == .up, let seconds = event.fields["seconds"] else { return [] }
        return event.subjects.map { "\($0.prefix(2)) up at \(at) after \(seconds)" }
    }

    private static func lines(of truth: [String: [StoryChecks.TrueOutage]], since time: Int64) -> [String] {
        var lines: [String] = []
        for (name, outages) in truth {
            for outage in outages.reversed() {
                guard outage.end ?? time >= time else { break }
                if outage.start >= time { lines.append("\(name) down at \(outage.start)") }
                if let end = outage.end { lines.append("\(name) up at \(end) after \((outage.length + 500) / 1_000)") }
            }
        }
        return lines
    }
}
