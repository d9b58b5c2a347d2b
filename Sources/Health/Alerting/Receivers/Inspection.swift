/// What an Alertmanager says about itself. A proxy may hide any part.
public struct Inspection: Equatable, Sendable {
    public let counters: Result<NotificationCounters, DeliveryFailure>
    public let roles: ReceiverRoles?
    /// The Alertmanager's peers. Nil if they could not be read, or if it is set up without peers.
    public let gossip: Gossip?
    /// Alertmanager's version, such as `0.25.0`.
    public var version: String?
    public var routing: Routing?

    public init(counters: Result<NotificationCounters, DeliveryFailure>, roles: ReceiverRoles? = nil, gossip: Gossip? = nil) {
        self.counters = counters
        self.roles = roles
        self.gossip = gossip
    }
}

/// An Alertmanager's name and its peers, with which it shares silences and the notification log.
public struct Gossip: Equatable, Sendable {
    private let name: String
    private let peers: [String]

    public init(name: String, peers: [String]) {
        self.name = name
        self.peers = peers
    }

    /// The same Alertmanager without its peers.
    var alone: Gossip { Gossip(name: name, peers: []) }

    public func reaches(_ other: Gossip?) -> Bool { other.map { peers.contains($0.name) } ?? false }

    /// The positions of the clustered Alertmanagers that are not among this one's peers. They do not share its notification log, so they
    /// repeat its notifications.
    func missing(among all: [Gossip?]) -> [Int] { all.indices.filter { all[$0].map { $0.name != name && !reaches($0) } ?? false } }
}
