/// Another node that this node must wait for before it can work as part of a cluster, and the reason for the wait.
public struct WaitingDocument: Codable, Equatable, Sendable {
    /// The awaited node's name, or its address while the name is not known.
    public var member: String
    /// The `host:port` at which the node is dialled.
    public var address: String
    /// Why the wait continues, in plain words such as `connection refused`.
    public var reason: String
    /// The reason in machine-readable form: `pending`, `unreachable` or `name_taken`. With `pending`, the wait may end by itself. With
    /// `name_taken`, the cluster already has another node with this node's name.
    public var state: String?
    /// What to do, in sentences, if an address or the clock is the likely cause.
    public var advice: String?

    enum CodingKeys: String, CodingKey { case member, address, reason, state, advice }

    public init(member: String, address: String, reason: String, state: String? = nil) {
        self.member = member
        self.address = address
        self.reason = reason
        self.state = state
    }
}
