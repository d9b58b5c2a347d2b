/// Which of an Alertmanager's receivers page, and which feed a dead man's switch.
public struct ReceiverRoles: Equatable, Sendable {
    public let all: [Routing.Receiver]
    /// The names of the "default pagers": the receivers to which Alertmanager routes `QuorumPagesFailing`.
    let paging: [String]
    /// The names of the receivers that get the page about a listed target or a member.
    let owners: [String]
    let switches: [String]
    /// The longest `group_wait` of the default pagers, and the longest `group_interval` of any page.
    let pageWait: Duration
    let pageInterval: Duration
    /// The index of a faulty inhibit rule: one that lets a target's page mute the alerts about unrelated targets.
    var mutingRule: Int?

    public init(all: [Routing.Receiver], paging: [String], owners: [String], switches: [String], pageWait: Duration, pageInterval: Duration)
    {
        self.all = all
        self.paging = paging
        self.owners = owners
        self.switches = switches
        self.pageWait = pageWait
        self.pageInterval = pageInterval
    }

    /// The counter keys of the named receivers, one for each integration of each receiver.
    func keys(of names: [String]) -> [NotificationCounters.Key] {
        all.filter { names.contains($0.name) }.flatMap { receiver in
            receiver.integrations.map { NotificationCounters.Key(integration: $0, receiver: receiver.name) }
        }
    }

    /// By how much the counter `key` rises when one alert is sent to the receivers `names`.
    func itemCount(of names: [String], countedBy key: NotificationCounters.Key) -> Int {
        receivers(of: key).filter { names.contains($0.name) }.flatMap(\.items).count { $0 == key.integration }
    }

    func receivers(of key: NotificationCounters.Key) -> [Routing.Receiver] { all.filter { $0.isCounted(by: key) } }

    func mayPage(_ key: NotificationCounters.Key) -> Bool {
        receivers(of: key).contains { paging.contains($0.name) || owners.contains($0.name) }
    }

    /// Whether every notification of a counter ends as a success or a failure, so that an unfinished one must still be in flight.
    func finishesAll(_ key: NotificationCounters.Key) -> Bool {
        !receivers(of: key).contains { $0.skippingResolves.contains(key.integration) }
    }

    /// Whether a single URL or address is behind a counter.
    func hasOneDestination(_ key: NotificationCounters.Key) -> Bool {
        receivers(of: key).flatMap(\.items).count { $0 == key.integration } == 1
    }

    /// Whether a counter includes both heartbeats and notifications to people.
    func isShared(_ key: NotificationCounters.Key) -> Bool {
        let users: [String] = receivers(of: key).map(\.name)
        return users.contains(where: switches.contains) && users.contains { !switches.contains($0) || paging.contains($0) }
    }
}
