import OperatorCommands
import StatusDocuments

/// Shows the output of `quorum-exporter events` for a rack or a target that has recovered.
struct DemoTimelines {
    /// The outages whose timeline is still to be shown, by rack. Each has the affected targets, and a time before their first failed probe.
    private var outages: [String: (names: Set<String>, since: Timestamp)] = [:]

    private static let leadMilliseconds: Int64 = 10_000

    /// Returns the timeline of a rack or target that has recovered. A call fetches at most one, so that the screen keeps updating.
    mutating func lines(after picture: DemoPicture) -> [String] {
        guard let servers = picture.servers, servers.isKnown,
            let leader = picture.nodes.first(where: { $0.member.name == picture.leader })?.member
        else { return [] }
        let start: Timestamp = Timestamp(milliseconds: SystemCalls.wallMilliseconds() - Self.leadMilliseconds)
        for server in servers.down { outages[server.rack, default: ([], start)].names.insert(server.name) }
        guard let rack = outages.keys.sorted().first(where: { rack in !servers.down.contains { $0.rack == rack } }),
            let (names, since) = outages.removeValue(forKey: rack)
        else { return [] }
        let single: String? = names.count == 1 ? names.first : nil
        let flag: String = single.map { "--target \($0)" } ?? "--label rack=\(rack)"
        let query: String = single.map { "target=\($0)" } ?? "label=rack:\(rack)"
        let request: HTTPRequest = HTTPRequest(endpoint: .loopback(port: leader.webPort), path: "/api/v1/timeline?\(query)&since=\(since)")
        let outcome: HTTPOutcome = HTTPFetch.all([request], within: 3) { StopSignals.count > 0 }[0]
        guard let timeline = DocumentReader.document(TimelineDocument.self, outcome) else { return [] }
        return ["$ quorum-exporter events \(flag) --url \(leader.url)"] + TimelineText.lines(timeline).map { "    \($0)" }
    }
}
