/// A node that another one waits for before the cluster can do its work.
public struct WaitingDocument: Codable, Equatable, Sendable {
    /// The awaited node's name, or its address while the name is not known.
    public var member: String
    /// The `host:port` at which the node is dialled.
    public var address: String
    /// Why the wait continues, in plain words such as `connection refused`.
    public var reason: String
    /// The reason in machine-readable form. It is `pending` if the wait may end by itself, `unreachable`, or `name_taken` if the cluster
    /// has another node with this node's name. Absent before 0.5.0.
    public var state: String?
    /// What to do, in sentences, if an address is the likely cause.
    public var advice: String?

    enum CodingKeys: String, CodingKey { case member, address, reason, state, advice }

    public init(member: String, address: String, reason: String, state: String? = nil) {
        self.member = member
        self.address = address
        self.reason = reason
        self.state = state
    }
}
