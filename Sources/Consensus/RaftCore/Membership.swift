/// A Raft configuration: the cluster's nodes and their roles. One log entry holds a whole configuration.
///
/// Source: thesis ch. 4.
public struct Membership: Equatable, Sendable {
    public let clusterID: ClusterID
    /// The members, sorted by ID. IDs and names are unique.
    public let members: [Member]
    /// The encoded fields that a later version wrote and this version does not know, usually none. They are kept so that every node stores
    /// the same bytes.
    public let extra: [UInt8]

    /// A node of the cluster.
    public struct Member: Equatable, Sendable {
        public let id: NodeID
        /// The name that the operator gave the member. It is the value of the metric label `member`.
        public let name: String
        public let role: Role
        /// The `host:port` at which the other members dial this member.
        public let address: String
        /// The external URL of the member's web port, such as `http://a.example:10310`.
        public let webURL: String
        /// Set when an operator has put the member in maintenance. It can still be set after the maintenance has expired.
        public let maintenance: Maintenance?
        /// The encoded fields of this member that a later version wrote, kept like `Membership.extra`.
        public let extra: [UInt8]

        public init(
            id: NodeID, name: String, role: Role, address: String, webURL: String, maintenance: Maintenance? = nil, extra: [UInt8] = []
        ) {
            self.id = id
            self.name = name
            self.role = role
            self.address = address
            self.webURL = webURL
            self.maintenance = maintenance
            self.extra = extra
        }
    }

    /// A maintenance that an operator has declared for a member.
    public struct Maintenance: Equatable, Sendable {
        /// When the maintenance ends, in milliseconds of cluster time.
        public let endMilliseconds: UInt64
        /// Why the member is in maintenance: one line of at most `maximumReasonBytes` UTF-8 bytes.
        public let reason: String

        /// The maximum length of `reason`. It keeps the text short enough for a message or a table.
        public static let maximumReasonBytes = 200

        public init(endMilliseconds: UInt64, reason: String) {
            self.endMilliseconds = endMilliseconds
            self.reason = reason
        }
    }

    /// What a node may do.
    public enum Role: UInt8, Equatable, Sendable, CaseIterable {
        /// Votes and counts towards a quorum.
        case voter = 1
        /// Receives the log, but does not count in an election or towards a quorum (thesis §4.2.1).
        case learner = 2
    }

    /// - Parameter members: the members, in any order. If several have the same ID or name, only the first is kept.
    public init(clusterID: ClusterID, members: [Member], extra: [UInt8] = []) {
        self.clusterID = clusterID
        self.extra = extra
        var kept: [Member] = []
        for member in members where !kept.contains(where: { $0.id == member.id || $0.name == member.name }) { kept.append(member) }
        self.members = kept.sorted { $0.id < $1.id }
    }

    /// The voters' identifiers, ascending.
    public var voters: [NodeID] {
        // This runs for every input, so a plain loop avoids building a temporary array of members.
        var voters: [NodeID] = []
        voters.reserveCapacity(members.count)
        for member in members where member.role == .voter { voters.append(member.id) }
        return voters
    }

    /// The member with this ID, or nil if there is none.
    public func member(_ id: NodeID) -> Member? { members.first { $0.id == id } }
}
