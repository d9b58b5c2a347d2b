package import Alerting
import ClusterHealth
import StatusDocuments

/// Records one event when an Alertmanager accepts an alert, and one when an Alertmanager accepts that alert's resolution. Posting the same
/// alert again, or to another Alertmanager, adds no event.
package struct AlertEvents: Sendable {
    /// The alerts that were accepted recently, keyed by the hash of their labels.
    private var known: [Int: Posted] = [:]
    /// The accepted alerts whose event is not recorded yet. The event waits until an Alertmanager next lists its alerts, because that list
    /// names each alert's receivers.
    private var unread: [Int: (alert: Alert, at: Int64)] = [:]
    /// The last recorded state of each firing alert, and the Alertmanager that reported it. Reports from the other Alertmanagers are
    /// ignored, because they learn of a silence at different times.
    private var states: [Int: (state: State, alertmanager: Int)] = [:]
    /// The routes from the Alertmanager configuration that was read last. All Alertmanagers are assumed to have these routes, because a
    /// finding reports it if their configurations differ.
    private var routing: Routing?
    private var waits: GroupWaits = GroupWaits()
    private var prunedAt: Int64 = 0

    private struct Posted {
        let isFiring: Bool
        var postedAt: Int64
        let groups: [Routing.Group]
    }

    private enum State: String {
        case active, silenced, inhibited, resolved

        init(_ listed: ListedAlert) { self = listed.isSilenced ? .silenced : listed.isSuppressed ? .inhibited : .active }
    }

    private static let readWaitMilliseconds: Int64 = 15_000
    /// How long an alert is remembered after it was last accepted. This is longer than the time between two posts of a firing alert, and
    /// longer than the usual period in which a resolved alert is posted again (`Outbox.resolvesLast`).
    private static let memoryMilliseconds: Int64 = 900_000

    package init() {}

    package mutating func events(after request: DeliveryRequest, _ outcome: DeliveryOutcome, at now: Int64) -> [RecordedEvent] {
        var events: [RecordedEvent] = []
        if case .post(let postings) = request.action, case .accepted = outcome {
            for posting in postings where posting.alert.name != .heartbeat {
                events += accepted(posting.alert, isFiring: posting.startsAt < posting.endsAt, at: now)
            }
        } else if case .listed(let alerts) = outcome, !known.isEmpty {
            events = alerts.flatMap { read($0, from: request.alertmanager, at: now) }
        } else if case .inspected(let inspection) = outcome {
            routing = inspection.routing ?? routing
        }
        if abs(now - prunedAt) > Self.memoryMilliseconds {
            known = known.filter { now - $0.value.postedAt < Self.memoryMilliseconds }
            prunedAt = now
            states = states.filter { [known] in known[$0.key] != nil }
            waits.keep(only: Set(known.values.flatMap(\.groups).map(\.key)))
        }
        return events + release(acceptedBefore: now - Self.readWaitMilliseconds)
    }

    /// Stops waiting to learn the receivers of the alerts that were accepted before `time`, and returns their events without receivers.
    package mutating func release(acceptedBefore time: Int64) -> [RecordedEvent] {
        unread.filter { $0.value.at < time }.flatMap { told($0.key, listed: nil) }
    }

    private mutating func accepted(_ alert: Alert, isFiring: Bool, at now: Int64) -> [RecordedEvent] {
        let identity: Int = Self.identity(alert)
        known[identity]?.postedAt = now
        guard known[identity]?.isFiring != isFiring else { return [] }
        let groups: [Routing.Group] = (isFiring ? routing?.groups(of: alert) : known[identity]?.groups) ?? []
        known[identity] = Posted(isFiring: isFiring, postedAt: now, groups: groups)
        states[identity] = nil
        guard isFiring else {
            let fate: String = waits.leave(groups, with: alert, at: now) ? "ended too soon to notify anybody, and was " : ""
            return told(identity, listed: nil) + [Self.event(alert, fate + RecordedEvent.alertResolved, .resolved, at: now)]
        }
        waits.join(groups, with: alert, at: now)
        unread[identity] = (alert, now)
        return []
    }

    private mutating func read(_ listed: ListedAlert, from alertmanager: Int, at now: Int64) -> [RecordedEvent] {
        let identity: Int = Self.identity(listed.alert)
        let state: State = State(listed)
        let former: (state: State, alertmanager: Int) = states[identity] ?? (.active, alertmanager)
        guard known[identity]?.isFiring == true, former.alertmanager == alertmanager else { return [] }
        states[identity] = (state, alertmanager)
        guard unread[identity] == nil, state != former.state else { return told(identity, listed: listed) }
        return [
            Self.event(listed.alert, state == .active ? "is no longer \(former.state.rawValue)" : "is \(state.rawValue)", state, at: now)
        ]
    }

    private mutating func told(_ identity: Int, listed: ListedAlert?) -> [RecordedEvent] {
        guard let (alert, time) = unread.removeValue(forKey: identity) else { return [] }
        let receivers: [String] = Set(listed?.receivers ?? []).sorted()
        let route: String = receivers.isEmpty ? "" : ", for the receiver\(receivers.count == 1 ? "" : "s") \(Words.list(receivers))"
        let state: State? = listed.map { State($0) }
        let fate: String = state.flatMap { $0 == .active ? nil : ", but \($0.rawValue)" } ?? route
        return [Self.event(alert, "accepted by Alertmanager" + fate, state, at: time)]
    }

    private static func event(_ alert: Alert, _ words: String, _ state: State?, at time: Int64) -> RecordedEvent {
        let name: String = alert.labels["alertname"]
        let member: String = alert.labels["member"]
        let id: String = String(UInt32(truncatingIfNeeded: identity(alert) >> 32), radix: 16)
        return RecordedEvent(
            .alert, of: member.isEmpty ? [] : [member], "alert \(name) \(words)",
            fields: ["alert": name, "alert_id": id, "state": state?.rawValue], at: time)
    }

    /// The hash of an alert's labels. It uses FNV-1a, because all nodes must compute the same value.
    private static func identity(_ alert: Alert) -> Int {
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for label in alert.labels {
            for byte in "\(label.name)=\(label.value)\0".utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        }
        return Int(truncatingIfNeeded: hash)
    }
}
