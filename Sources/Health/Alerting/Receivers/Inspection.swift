/// What an Alertmanager says about itself. A proxy may hide any part.
public struct Inspection: Equatable, Sendable {
    public let counters: Result<NotificationCounters, DeliveryFailure>
    public let roles: ReceiverRoles?
    /// Also nil when it is set up without peers.
    public let gossip: Gossip?
    /// Such as `0.25.0`.
    public var version: String?
    public var routing: Routing?

    public init(counters: Result<NotificationCounters, DeliveryFailure>, roles: ReceiverRoles? = nil, gossip: Gossip? = nil) {
        (self.counters, self.roles, self.gossip) = (counters, roles, gossip)
    }
}

/// An Alertmanager's place among its peers, which share silences and the log of notifications.
public struct Gossip: Equatable, Sendable {
    private let name: String
    private let peers: [String]

    public init(name: String, peers: [String]) { (self.name, self.peers) = (name, peers) }

    /// The same Alertmanager without its peers.
    var alone: Gossip { Gossip(name: name, peers: []) }

    public func reaches(_ other: Gossip?) -> Bool { other.map { peers.contains($0.name) } ?? false }

    /// The positions of those that want peers, and are not among this one's. Each of them notifies again.
    func missing(among all: [Gossip?]) -> [Int] { all.indices.filter { all[$0].map { $0.name != name && !reaches($0) } ?? false } }
}
