import StatusDocuments

/// The targets as the leader's metrics show them.
struct DemoServersPicture: Equatable {
    /// The number of targets in each state.
    private(set) var counts: [String: Int] = [:]
    /// The targets that are down.
    private(set) var down: [Down] = []
    /// The warnings about targets, such as `slow-search is slow`.
    private var warnings: [String] = []
    /// The number of targets that are unknown because their probers are missing.
    private var withoutProbers: Int = 0

    /// A target that is down.
    struct Down: Equatable {
        let name: String
        let rack: String
        /// Why the target is down, such as `refused`.
        let reason: String
    }

    /// Extracts the targets' states from a scrape.
    ///
    /// - Parameter metrics: the response to `/metrics`.
    /// - Returns: nil if the response has no target counts, which only the leader exports.
    init?(metrics: [UInt8]) {
        for line in metrics.split(separator: 0x0A) {
            if line.starts(with: "quorum_targets{".utf8) {
                let sample = SampleLine(line)
                counts[sample["state"]] = sample.value
            } else if line.starts(with: "quorum_member_down_info{".utf8) {
                let sample = SampleLine(line)
                guard sample["role"] == "target" else { continue }
                down.append(Down(name: sample["member"], rack: sample["rack"], reason: sample["reason"]))
            } else if line.starts(with: "quorum_target_warning{".utf8) {
                let sample: SampleLine = SampleLine(line)
                warnings.append("\(sample["member"]) is \(WarningDocument.words(sample["kind"]))")
            } else if line.starts(with: "quorum_targets_without_probers{".utf8) {
                let sample: SampleLine = SampleLine(line)
                withoutProbers += sample.value
                warnings.insert("\(sample["titles"]) has too few probers", at: 0)
            }
        }
        if counts.isEmpty { return nil }
    }

    /// Whether the state of every target is known, apart from the targets whose probers are missing.
    var isKnown: Bool { counts["unknown", default: 0] == withoutProbers }

    /// A one-line summary, such as `200 targets: 180 up, 20 down (rack r7: refused)`.
    var line: String {
        let states: [String] = ["up", "down", "maintenance", "unknown"].compactMap { (state: String) -> String? in
            guard let count = counts[state], count != 0 else { return nil }
            return "\(count) \(state)\(state == "down" ? causes : "")"
        }
        let total: Int = counts.values.reduce(0, +)
        let notes: String = warnings.prefix(3).map { "; \($0)" }.joined()
        return "\(total) targets: \(states.joined(separator: ", "))\(notes)"
    }

    /// The severity of `line`, as a level of `HeadlineDocument`.
    var level: String { down.isEmpty ? isKnown ? warnings.isEmpty ? "ok" : "warning" : "unknown" : "critical" }

    /// The racks and single targets that are down, grouped by reason.
    private var causes: String {
        guard !down.isEmpty else { return "" }
        var reasons: [String] = []
        for server in down where !reasons.contains(server.reason) { reasons.append(server.reason) }
        return " (" + reasons.map { "\(places(down: $0)): \($0)" }.joined(separator: "; ") + ")"
    }

    private func places(down reason: String) -> String {
        let servers = down.filter { $0.reason == reason }
        let racks = DemoServers.racks.filter { rack in servers.count { $0.rack == rack } == DemoServers.serversPerRack }
        let single = servers.filter { !racks.contains($0.rack) }.map(\.name)
        if racks.count == DemoServers.racks.count { return "all racks" }
        let places = racks + single
        let kind = racks.isEmpty ? "" : racks.count == 1 ? "rack " : "racks "
        return kind + places.prefix(5).joined(separator: ", ") + (places.count > 5 ? " and \(places.count - 5) more" : "")
    }
}

/// A line of Prometheus's text format, such as `name{label="value"} 1`. The labels that the demo reads have no quotes in their values.
private struct SampleLine {
    private let text: String

    init(_ line: ArraySlice<UInt8>) { text = String(decoding: line, as: UTF8.self) }

    var value: Int { text.split(separator: " ").last.flatMap { Double($0) }.map { Int($0) } ?? 0 }

    /// A label's value; empty when there is none.
    subscript(_ label: String) -> String {
        for start in ["{", ","] {
            guard let found = text.firstRange(of: "\(start)\(label)=\"") else { continue }
            return String(text[found.upperBound...].prefix { $0 != "\"" })
        }
        return ""
    }
}
