import Alerting
import ClusterHealth
import EventRecord
import StatusDocuments

/// Tells once that an alert or its resolve was accepted, however often it is renewed, and at however many Alertmanagers.
struct AlertEvents {
    /// By the hash of an alert's labels.
    private var known: [Int: (isFiring: Bool, postedAt: Int64)] = [:]
    /// Accepted alerts whose event waits for the next read, which names their receivers.
    private var unread: [Int: (alert: Alert, at: Int64)] = [:]
    private var prunedAt: Int64 = 0

    private static let readWaitMilliseconds: Int64 = 15_000
    /// Longer than the time between two renewals, and than a resolve is repeated.
    private static let memoryMilliseconds: Int64 = 900_000

    mutating func events(after action: DeliveryRequest.Action, _ outcome: DeliveryOutcome, at now: Int64) -> [RecordedEvent] {
        var events: [RecordedEvent] = []
        if case .post(let postings) = action, case .accepted = outcome {
            for posting in postings where posting.alert.name != .heartbeat {
                events += accepted(posting.alert, isFiring: posting.startsAt < posting.endsAt, at: now)
            }
        } else if case .listed(let alerts) = outcome, !unread.isEmpty {
            events = alerts.flatMap { told(Self.identity($0.alert), listed: $0) }
        }
        if abs(now - prunedAt) > Self.memoryMilliseconds {
            (known, prunedAt) = (known.filter { now - $0.value.postedAt < Self.memoryMilliseconds }, now)
        }
        return events + release(acceptedBefore: now - Self.readWaitMilliseconds)
    }

    /// Stops waiting for the receivers of these alerts.
    mutating func release(acceptedBefore time: Int64) -> [RecordedEvent] {
        unread.filter { $0.value.at < time }.flatMap { told($0.key, listed: nil) }
    }

    private mutating func accepted(_ alert: Alert, isFiring: Bool, at now: Int64) -> [RecordedEvent] {
        let identity: Int = Self.identity(alert)
        guard known.updateValue((isFiring, now), forKey: identity)?.isFiring != isFiring else { return [] }
        guard isFiring else { return told(identity, listed: nil) + [Self.event(alert, "resolved at Alertmanager", at: now)] }
        unread[identity] = (alert, now)
        return []
    }

    private mutating func told(_ identity: Int, listed: ListedAlert?) -> [RecordedEvent] {
        guard let (alert, time) = unread.removeValue(forKey: identity) else { return [] }
        let receivers: [String] = Set(listed?.receivers ?? []).sorted()
        let route: String = receivers.isEmpty ? "" : ", for the receiver\(receivers.count == 1 ? "" : "s") \(Words.list(receivers))"
        return [Self.event(alert, "accepted by Alertmanager" + route, at: time)]
    }

    private static func event(_ alert: Alert, _ words: String, at time: Int64) -> RecordedEvent {
        let (name, member): (String, String) = (alert.labels["alertname"], alert.labels["member"])
        return RecordedEvent(.alert, of: member.isEmpty ? [] : [member], "alert \(name) \(words)", fields: ["alert": name], at: time)
    }

    private static func identity(_ alert: Alert) -> Int { alert.labels.flatMap { [$0.name, $0.value] }.hashValue }
}
