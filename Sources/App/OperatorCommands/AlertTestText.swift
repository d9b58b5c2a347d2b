import StatusDocuments

/// Formats the node's response to `alerts test`, and decides whether the test has passed.
struct AlertTestText {
    let document: AlertingDocument

    var hasPassed: Bool {
        let isUnsent: Bool =
            document.alertmanagers.contains { $0.testResult == .missing } && !document.alertmanagers.contains { $0.testResult == .sent }
        return !isUnsent && document.alertmanagers.allSatisfy { Self.failure(of: $0) == nil && $0.heartbeatReceivers != nil }
    }

    var lines: [String] {
        let rows: [[String]] = document.alertmanagers.map { one in
            let heartbeat: String = one.heartbeatReceivers?.joined(separator: ",") ?? (one.testReceivers == nil ? "-" : "missing")
            return [one.url, one.testReceivers?.joined(separator: ",") ?? "-", heartbeat, Self.failure(of: one) ?? Self.success(of: one)]
        }
        let head: [String] = ["ALERTMANAGER", "TEST GOES TO", "HEARTBEAT GOES TO", "RESULT"]
        let notes: [String] = notes.map(\.printable)
        return TextColumns.lines([head] + rows.map { $0.map(\.printable) }) + (notes.isEmpty ? [] : [""] + notes)
    }

    private var notes: [String] {
        let listing: [AlertingDocument.Alertmanager] = document.alertmanagers.filter { $0.testReceivers != nil }
        var notes: [String] = document.alertmanagers.compactMap { one in one.warning.map { "\(one.url): \($0)." } }
        notes += document.notes
        let waiting: [String] = listing.filter { $0.testResult == .missing }.map(\.url)
        if !waiting.isEmpty {
            notes.append(
                "No notification has left \(Words.list(waiting)) yet. Check the route's group_wait, group_interval and time intervals.")
        }
        if let missing = document.missingPeers { notes.append("Alertmanagers are no peers, so each sends every notification: " + missing) }
        if let shared = listing.compactMap(\.sharedIntegrations).first {
            notes.append(
                "The heartbeat uses \(Words.list(shared)) too, so this result may be a heartbeat's.")
        }
        let unread: [String] = listing.filter { $0.emptyReceivers == nil }.map(\.url)
        if !unread.isEmpty { notes.append("The configuration of \(Words.list(unread)) cannot be read, so its receivers may be empty.") }
        let unwatched: [String] = listing.filter { Self.areEmpty($0.heartbeatReceivers, in: $0) }.map(\.url)
        if !unwatched.isEmpty {
            notes.append(
                "The heartbeat's receiver is empty in \(Words.list(unwatched)). Without a dead man's switch, nobody is told when all nodes die."
            )
        }
        if listing.contains(where: { $0.heartbeatReceivers == nil }) {
            return notes + ["Where the heartbeat is missing, no leader posts: there is none, or it lacks the flag or a connection."]
        }
        return notes + (document.settingsDiffer ? ["The leader sends no alerts, or its alert settings differ from this node's."] : [])
    }

    private static func failure(of one: AlertingDocument.Alertmanager) -> String? {
        if let error = one.error { return error }
        if let receivers = one.testReceivers, areEmpty(receivers, in: one) {
            let names: String = Words.list(receivers)
            return "nobody is told: " + (receivers.count == 1 ? "the receiver \(names) is empty" : "the receivers \(names) are empty")
        }
        if one.isTestSuppressed == true { return "nobody is told: the alert is silenced or inhibited" }
        return one.failingReceivers.map {
            "the notification \(Words.list($0.map(\.words))) fails or hangs. If the receiver has refused it, Alertmanager's log says why"
        }
    }

    private static func success(of one: AlertingDocument.Alertmanager) -> String {
        one.testResult == .sent ? "accepted and sent" : one.testResult == .peer ? "accepted and left to a peer" : "accepted"
    }

    private static func areEmpty(_ receivers: [String]?, in one: AlertingDocument.Alertmanager) -> Bool {
        guard let receivers, let empty = one.emptyReceivers, !receivers.isEmpty else { return false }
        return receivers.allSatisfy(empty.contains)
    }
}
