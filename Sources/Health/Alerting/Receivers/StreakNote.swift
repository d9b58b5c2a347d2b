import RaftCore

/// A counter's streak of failures, as a line of an annotation of the heartbeat.
///
/// A rolling restart clears the memory of each node and the counters of each Alertmanager. But some Alertmanager always lists the
/// heartbeat, so a starting node learns from the heartbeat how long a receiver has been failing.
struct StreakNote: Equatable, Sendable {
    /// The Alertmanager's position among the sorted URLs. They are sorted because nodes may list them in different orders.
    let alertmanager: Int
    let key: NotificationCounters.Key
    /// How many seconds before the heartbeat the first and the last failure were.
    let firstAge: UInt32
    let lastAge: UInt32

    private static let maximumCount: Int = 32

    static func text(of notes: [StreakNote]) -> String {
        let lines: [String] = notes.map { "\($0.alertmanager) \($0.firstAge) \($0.lastAge) \($0.key.integration) \($0.key.receiver ?? "")" }
        return lines.filter { !$0.contains(where: \.isNewline) }.prefix(maximumCount).joined(separator: "\n")
    }

    /// Parses the notes in an annotation, and skips malformed lines.
    static func all(in text: String) -> [StreakNote] {
        text.split(separator: "\n").prefix(maximumCount).compactMap { line in
            let words: [String] = line.split(separator: " ", maxSplits: 4, omittingEmptySubsequences: false).map(String.init)
            guard words.count == 5, let position = UInt8(words[0]), let first = UInt32(words[1]), let last = UInt32(words[2]), last <= first
            else { return nil }
            let key: NotificationCounters.Key = NotificationCounters.Key(integration: words[3], receiver: words[4].isEmpty ? nil : words[4])
            return StreakNote(alertmanager: Int(position), key: key, firstAge: first, lastAge: last)
        }
    }
}
